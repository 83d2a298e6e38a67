import * as pulumi from "@pulumi/pulumi";
import { OwnMachine } from "../../../plugins/drover/sdk/resources";
import { cloudFacts } from "../../../stacks/clouds";
import type { Environment, PlannedMachine } from "../../../stacks/environment";
import { refused } from "../../../stacks/refused";
import { firewall } from "../../../templates/firewall/firewall";
import { loadBalancerPolicy } from "../../../templates/haproxy/settings";
import type { Cloud, FrontDoor, Slaves } from "../../cloud";
import { builtImages } from "../../images";
import type { LocalSetUp } from "../../local-setup";
import type { CoreMachine } from "../../machines/machine";
import type { MachineParts } from "../../machines/parts";
import { rollingUpdate } from "../../machines/slave-drain";
import type { UserData } from "../../machines/user-data";
import { Problems } from "../settings";
import { ownLogin } from "./login";

export interface MachinesCloudArgs {
  environment: Environment;
  local: LocalSetUp;
}

const { ports } = loadBalancerPolicy;

/** Machines that somebody has made before: they are set up, and left as they were when the cluster goes. */
export class MachinesCloud extends pulumi.ComponentResource implements Cloud {
  static readonly check = check;
  readonly resolvers: readonly string[];
  readonly plansSlaves = true;
  readonly coreFixedBy =
    "the firewalls of own slaves let only the present core machines reach their agents. Put drover:core back; for another core, make a new environment, and move there by `drover backup` and `drover restore`";

  private readonly environment: Environment;
  private readonly local: LocalSetUp;

  constructor(name: string, { environment, local }: MachinesCloudArgs, opts?: pulumi.ComponentResourceOptions) {
    super("drover:clouds:MachinesCloud", name, {}, opts);
    this.environment = environment;
    this.local = local;
    this.resolvers = environment.dns.forwarders ?? [];
  }

  /** There need not be a registry: images are copied over SSH. */
  publish(local: LocalSetUp): LocalSetUp {
    return local;
  }

  /** Machines are reached directly. */
  bastion(): undefined {
    return undefined;
  }

  coreMachines(userData: UserData): CoreMachine[] {
    const [fallbackResolver = ""] = this.resolvers;
    const parts = pulumi.output({ ...this.parts([ports.http, ports.https]), fallbackResolver });
    return this.environment.core.map((planned) => {
      // It holds data, and is set up anew only when that is asked for: `pulumi up --target-replace`.
      const resource = this.machine(planned, userData.core(planned, parts), {
        protect: this.environment.purpose === "production",
      });
      return { ...planned, instance: resource.instance, resource };
    });
  }

  /** No machine stands before the core machines: names lead to all of them, or to one. */
  frontDoor([first]: readonly CoreMachine[]): FrontDoor {
    if (!first) throw new Error("there is no core machine");
    return { address: first.address, httpPort: ports.http, httpsPort: ports.https, instance: first.instance };
  }

  blockVolume(): void {
    throw new Error("own machines have no block storage");
  }

  slaves(userData: UserData): Slaves {
    const parts = pulumi.output(this.parts([]));
    const order = rollingUpdate(this.environment, { parent: this });
    const machines = this.environment.slaves.map((planned) => {
      const { instance } = this.machine(
        planned,
        userData.slave(planned, parts),
        { dependsOn: order },
        userData.recipe(planned, parts),
      );
      return { ...planned, instance };
    });
    return { machines, number: machines.length, instances: machines.map(({ instance }) => instance) };
  }

  private machine(
    planned: PlannedMachine,
    userData: pulumi.Output<string>,
    opts: pulumi.CustomResourceOptions,
    recipe?: pulumi.Output<string>,
  ): OwnMachine {
    const { environment } = this;
    const built = builtImages(environment, this.local);
    return new OwnMachine(
      planned.hostname,
      {
        login: pulumi.secret(ownLogin(environment, planned)),
        userData,
        recipe,
        images: userData.apply((text) => built.filter((image) => text.includes(image))),
        keepsData: environment.purpose === "production",
        bootLog: cloudFacts(environment).bootLog(environment.name, planned.hostname),
        timeoutSeconds: environment.readyTimeoutSeconds,
      },
      { parent: this, deleteBeforeReplace: true, ignoreChanges: ["userData"], ...opts },
    );
  }

  /** What a cloud has around its machines. @param open ports for the networks of the users */
  private parts(open: readonly number[]): MachineParts {
    const { subnet, access } = this.environment;
    return firewall({ inside: subnet.cidr, open, from: access.webFrom });
  }
}

/** What own machines ask of an environment, all at once. */
function check(environment: Environment): void {
  const { pools, dns, registry, frontDoor, aptMirror } = environment;
  const problems = new Problems(environment);
  problems.unless(
    (dns.forwarders?.length ?? 0) > 0,
    refused("dns.forwarders", undefined, "it must name resolvers that the machines can ask"),
  );
  problems.unless(
    frontDoor.httpPort === ports.http && frontDoor.httpsPort === ports.https,
    refused("frontDoor", frontDoor, `it must be: { httpPort: ${ports.http}, httpsPort: ${ports.https} }`),
  );
  problems.unless(
    registry === undefined,
    refused("registry", registry?.server, "leave it out: images are copied to own machines over SSH"),
  );
  problems.unless(
    aptMirror === undefined,
    refused("aptMirror", aptMirror, "leave it out: own machines get packages where their owner has said"),
  );
  for (const { name, size, spot } of pools) {
    problems.unless(
      size === undefined && !spot,
      `drover:pools.${name}: own machines have no size, and are no spot ones`,
    );
  }
  problems.throw();
}
