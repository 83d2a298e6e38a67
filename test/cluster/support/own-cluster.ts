import { rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { stringify } from "yaml";
import { configFile, outputs, pulumi, stackExists } from "../../../cli/pulumi/stack";
import { readBuildRecord } from "../../../components/build-record";
import { seedScript } from "../../../components/clouds/docker/seed-script";
import { buildDebian12Machine } from "../../../images/machine/test/debian-12";
import { Machines, owner } from "../../../plugins/drover/test/machines";
import { slaveName } from "../../../stacks/addresses";
import { npm } from "./cli";
import { docker } from "./engine";
import { PublicEndpoint } from "./public-endpoint";

/** A cluster on servers that Drover did not create. */
export class ExistingServersCluster {
  readonly stack = "selftest-own";

  constructor(
    readonly machines: Machines,
    /** Host names, indexed by machine number. */
    readonly hostnames: readonly string[],
    /** Each machine's contents before Drover. */
    readonly before: readonly string[],
  ) {}

  /**
   * Boots the machines and writes their environment. The first slave runs Debian 12.
   * @param ownersScripts what the owner has done to some machines, by their number
   */
  static async boot(
    core: number,
    slaves: number,
    ownersScripts: Record<number, string> = {},
  ): Promise<ExistingServersCluster> {
    const machines = await Machines.make("cluster");
    const coreNames = Array.from({ length: core }, (_, i) => `ops1${i}0`);
    const hostnames = [...coreNames, ...Array.from({ length: slaves }, (_, i) => slaveName(i))];
    await Promise.all(hostnames.flatMap((_, n) => (n === core ? [] : machines.bootOwned(n))));
    machines.image = await buildDebian12Machine();
    await machines.bootOwned(core);
    for (const [number, script] of Object.entries(ownersScripts)) await machines.run(Number(number), script);
    const before = await Promise.all(hostnames.map((_, number) => machines.everythingOn(number)));
    const cluster = new ExistingServersCluster(machines, hostnames, before);
    cluster.configure();
    return cluster;
  }

  /** Writes the environment file. @param changes replace top-level settings */
  configure(changes: object = {}): void {
    const { machines, hostnames, stack } = this;
    const core = hostnames.filter((name) => name.startsWith("ops"));
    const settings = {
      cloud: "machines",
      internalAuth: "true",
      domain: `${stack}.drover.localhost`,
      slaves: String(hostnames.length - core.length),
      core: Object.fromEntries(core.map((name, i) => [name, { id: i + 1 }])),
      network: { subnet: machines.subnet },
      ownMachines: {
        addresses: Object.fromEntries(hostnames.map((name, number) => [name, machines.address(number)])),
        user: owner,
        key: machines.keyFile,
      },
      // Docker's embedded DNS server: the machines are containers.
      dns: { forwarders: ["127.0.0.11"] },
      frontDoor: { httpPort: 80, httpsPort: 443 },
      limits: { zookeeper: { memoryMb: 256 } },
      slave: { cpus: 2, memoryMb: 1024, diskMb: 4000 },
      ...changes,
    };
    const keys = Object.entries(settings).map(([key, value]) => [`drover:${key}`, value]);
    writeFileSync(configFile(stack), stringify({ config: Object.fromEntries(keys) }));
  }

  /** Seeds a machine from the host's image store. Copying the images over SSH takes about a minute. */
  async seedImages(number: number): Promise<void> {
    const { store, images } = readBuildRecord();
    const format = '{{range .Mounts}}{{if eq .Destination "/var/lib/docker"}}{{.Name}} {{.Source}}{{end}}{{end}}';
    const mount = await docker("inspect", "--format", format, this.machines.name(number));
    const [name = "", source = ""] = mount.trim().split(" ");
    await docker(
      ...["run", "--rm", "--network=none", "--volume", `${dirname(dirname(source))}:/volumes`, images.machine ?? ""],
      ...["sh", "-c", seedScript, "seed", store, name],
    );
  }

  async frontDoor(): Promise<PublicEndpoint> {
    return new PublicEndpoint(await outputs(this.stack));
  }

  /** Like `remove`, but does not uninstall Drover from the machines first, which takes most of a minute. */
  async discard(): Promise<void> {
    try {
      if (await stackExists(this.stack)) {
        await pulumi(["stack", "rm", "--force", "--yes", "--preserve-config", this.stack]);
      }
    } finally {
      await this.remove();
    }
  }

  /** Removes the cluster and its machines, whatever their state. */
  async remove(): Promise<void> {
    try {
      await npm("down", [this.stack, "--yes"], { timeoutSeconds: 900 });
    } finally {
      rmSync(configFile(this.stack), { force: true });
      await this.machines.remove();
    }
  }
}
