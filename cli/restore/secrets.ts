import { mapSealed, seal, unseal } from "@drover/lib/sealed-secret";

/** Moves secrets from the key of a backup to the key of a cluster. Either may have none. */
export class Resealer {
  private readonly keys: readonly string[];

  constructor(
    backupKey: string | undefined,
    private readonly clusterKey: string | undefined,
  ) {
    this.keys = [backupKey, clusterKey].filter((key) => key !== undefined);
  }

  /** Gives equal secrets equal text, whichever key sealed them. The result is for comparing only. */
  comparable<T>(definition: T): T {
    return mapSealed(definition, (sealed) => {
      const value = this.open(sealed);
      return value === undefined ? sealed : seal("comparison", value);
    });
  }

  /** Seals a definition's secrets with the cluster's key. @throws Error if the cluster could not open one of them */
  reseal<T>(definition: T): T {
    return mapSealed(definition, (sealed) => {
      if (this.clusterKey === undefined) throw new Error("it has a secret, and this cluster cannot open secrets");
      const value = this.open(sealed);
      if (value === undefined) throw new Error("neither the backup nor this cluster has the key to one of its secrets");
      return seal(this.clusterKey, value);
    });
  }

  private open(sealed: string): string | undefined {
    return this.keys.map((key) => unseal(key, sealed)).find((value) => value !== undefined);
  }
}
