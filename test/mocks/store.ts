import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** A resource of the mock cloud. */
export interface StoredResource {
  type: string;
  name: string;
  /** Inputs in plain values, as the program gave them. */
  inputs: Record<string, unknown>;
  /** All properties, with secrets wrapped. */
  properties: Record<string, unknown>;
}

/** A resource is created, updated or deleted. */
export interface Change {
  type: string;
  name: string;
  /** Undefined for a deletion. */
  inputs?: Record<string, unknown>;
}

/** A fault to inject into an operation on a resource. */
export interface Fault {
  operation: "create" | "update" | "delete";
  /** Makes the operation fail with this message. */
  fail?: string;
  /** Makes the operation take this long. */
  delayMs?: number;
  /** Makes the operation wait until the resource with this id is deleted. */
  afterDeletionOf?: string;
}

/** A mock cloud with one file for each resource, so that it persists between CLI runs. */
export class Store {
  private readonly resources: string;
  private readonly faultsFile: string;

  constructor(folder: string) {
    this.resources = join(folder, "resources");
    this.faultsFile = join(folder, "faults.json");
    mkdirSync(this.resources, { recursive: true });
  }

  /** Undefined if the resource does not exist. */
  read(id: string): StoredResource | undefined {
    const file = this.file(id);
    return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as StoredResource) : undefined;
  }

  /** Atomic, because a mock provider may be killed at any time. */
  write(id: string, kept: StoredResource): void {
    writeFileSync(`${this.file(id)}.new`, JSON.stringify(kept));
    renameSync(`${this.file(id)}.new`, this.file(id));
  }

  remove(id: string): void {
    rmSync(this.file(id), { force: true });
  }

  /** All resources, by id. */
  all(): Map<string, StoredResource> {
    const ids = readdirSync(this.resources)
      .flatMap((file) => /^(.*)\.json$/.exec(file)?.[1] ?? [])
      .map(decodeURIComponent);
    return new Map(
      ids.flatMap((id) => {
        const kept = this.read(id);
        return kept ? [[id, kept]] : [];
      }),
    );
  }

  /** Replaces the faults, by name of the resource. */
  setFaults(faults: Readonly<Record<string, Fault>>): void {
    writeFileSync(this.faultsFile, JSON.stringify(faults));
  }

  fault(name: string, operation: Fault["operation"]): Fault | undefined {
    if (!existsSync(this.faultsFile)) return undefined;
    const fault = (JSON.parse(readFileSync(this.faultsFile, "utf8")) as Record<string, Fault>)[name];
    return fault?.operation === operation ? fault : undefined;
  }

  private file(id: string): string {
    return join(this.resources, `${encodeURIComponent(id)}.json`);
  }
}
