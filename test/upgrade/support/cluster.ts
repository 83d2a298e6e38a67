import { stringify } from "yaml";
import type { Outputs } from "../../../cli/pulumi/state";
import { docker, dockerObjectsOf } from "../../cluster/support/engine";
import { PublicEndpoint } from "../../cluster/support/public-endpoint";
import { Checkout, removeDockerObjects } from "./checkout";
import type { Release } from "./releases";

/** The environment of the upgrade tests. It exists only in their temporary checkouts. */
export const stack = "upgrade";

export const environmentFile = `stacks/Pulumi.${stack}.yaml`;

const commonSettings = {
  cloud: "docker",
  domain: `${stack}.drover.localhost`,
  network: { subnet: "10.98.0.0/24" },
  frontDoor: { httpPort: 9180, httpsPort: 9181 },
  limits: { zookeeper: { memoryMb: 256 } },
  blockVolumes: { postgis: { sizeGb: 1 } },
  readyTimeoutSeconds: "900",
};

/** A cluster that starts on a release, in a checkout of its own. */
export class UpgradeCluster {
  private lastOutputs: Outputs | undefined;

  private constructor(
    readonly release: Release,
    readonly checkout: Checkout,
  ) {}

  /** Prepares the checkout; {@link up} creates the cluster. */
  static async prepare(release: Release): Promise<UpgradeCluster> {
    const existing = await dockerObjectsOf(stack);
    if (existing.length > 0) {
      throw new Error(
        `a cluster named ${stack} already exists: ${existing.join(", ")}. Wait for the test that uses it, or remove these objects.`,
      );
    }
    return new UpgradeCluster(release, await Checkout.temporary(release.commit));
  }

  /** Writes the environment file. */
  async configure(settings: Readonly<Record<string, unknown>>): Promise<void> {
    const all = Object.entries({ ...commonSettings, ...this.release.settings, ...settings });
    const config = Object.fromEntries(all.map(([key, value]) => [`drover:${key}`, value]));
    await this.checkout.write(environmentFile, stringify({ config }));
  }

  /** Runs `up` with the code that is in the checkout now. @returns what it printed */
  async up(): Promise<string> {
    const printed = await this.checkout.npm("up", [stack], { showsProgress: true });
    await this.readOutputs();
    return printed;
  }

  async readOutputs(): Promise<void> {
    const json = await this.checkout.pulumi("stack", "output", "--json", "--show-secrets", "--stack", stack);
    this.lastOutputs = JSON.parse(json) as Outputs;
  }

  /** The stack's outputs after the last {@link up}. */
  get outputs(): Outputs {
    if (!this.lastOutputs) throw new Error(`the cluster ${stack} is not up`);
    return this.lastOutputs;
  }

  /** In the state folder, which an upgrade keeps. */
  get backupFolder(): string {
    return this.checkout.path(".drover", "backup");
  }

  get endpoint(): PublicEndpoint {
    return new PublicEndpoint(this.outputs);
  }

  /** Runs a shell script as root on a machine, given by name or address. */
  on(machine: string, script: string): Promise<string> {
    const hostname = this.outputs.machines.find(({ address }) => address === machine)?.hostname ?? machine;
    return docker("exec", `drover-${stack}-${hostname}`, "sh", "-ec", script);
  }

  /** Removes the cluster and the checkout without Drover's help, so that it works after a failed upgrade too. */
  async remove(): Promise<void> {
    await removeDockerObjects(`drover.stack=${stack}`);
    await this.checkout.remove();
  }
}
