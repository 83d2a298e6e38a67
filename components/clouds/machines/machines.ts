import * as pulumi from "@pulumi/pulumi";
import { leavePart } from "../../../plugins/drover/own-machine/scripts";
import { OwnMachine } from "../../../plugins/drover/sdk/resources";
import { cloudFacts } from "../../../stacks/clouds";
import type { Environment, PlannedMachine } from "../../../stacks/environment";
import { invalidSetting } from "../../../stacks/invalid-setting";
import { dockerMtu } from "../../../templates/cloud-init/docker-mtu";
import { firewall } from "../../../templates/firewall/firewall";
import { loadBalancerPolicy } from "../../../templates/haproxy/settings";
import { bypassResolved } from "../../../templates/machine/resolver";
import type { BuildRecord } from "../../build-record";
import type { Cloud, PublicEndpoint, Slaves } from "../../cloud";
import type { CloudParts, CoreMachine } from "../../machines/machine";
import { rollingUpdate } from "../../machines/slave-drain";
import type { UserData } from "../../machines/user-data";
import { Problems } from "../settings";
import { ownLogin } from "./login";

export interface MachinesCloudArgs {
  environment: Environment;
}

const { ports } = loadBalancerPolicy;

/** Existing servers. They are set up over SSH, and restored when the cluster is deleted. */
export class MachinesCloud extends pulumi.ComponentResource implements Cloud {
  static readonly check = check;
  readonly resolvers: readonly string[];
  readonly plansSlaves = true;
  readonly coreFixedBy =
    "the slaves' firewalls admit only the current core machines. Restore drover:core. To resize the core, create a new environment and move there with `drover backup` and `drover restore`";

  private readonly environment: Environment;

  constructor(name: string, { environment }: MachinesCloudArgs, opts?: pulumi.ComponentResourceOptions) {
    super("drover:clouds:MachinesCloud", name, {}, opts);
    this.environment = environment;
    this.resolvers = environment.dns.forwarders ?? [];
  }

  /** Nothing to push: images are copied over SSH. */
  publish(build: BuildRecord): BuildRecord {
    return build;
  }

  /** Machines are reached directly. */
  bastion(): undefined {
    return undefined;
  }

  coreMachines(userData: UserData): CoreMachine[] {
    const [fallbackResolver = ""] = this.resolvers;
    const added = { ...this.parts([ports.http, ports.https]), fallbackResolver };
    return this.environment.core.map((planned) => {
      const resource = this.machine(planned, userData, {
        protect: this.environment.purpose === "production",
      });
      return { ...planned, added, instance: resource.instance, resource };
    });
  }

  /** There is no load balancer. DNS points at the core machines directly. */
  createLoadBalancer([first]: readonly CoreMachine[]): PublicEndpoint {
    if (!first) throw new Error("there is no core machine");
    return { address: first.address, httpPort: ports.http, httpsPort: ports.https, instance: first.instance };
  }

  blockVolume(): void {
    throw new Error("existing servers have no block storage");
  }

  slaves(userData: UserData): Slaves {
    const added = this.parts([]);
    const order = rollingUpdate(this.environment, { parent: this });
    const machines = this.environment.slaves.map((planned) => {
      const { instance } = this.machine(planned, userData, { dependsOn: order });
      return { ...planned, added, instance };
    });
    return { machines, number: machines.length, instances: machines.map(({ instance }) => instance) };
  }

  private machine(planned: PlannedMachine, userData: UserData, opts: pulumi.CustomResourceOptions): OwnMachine {
    const { environment } = this;
    return new OwnMachine(
      planned.hostname,
      {
        login: pulumi.secret(ownLogin(environment, planned)),
        userData: userData.of(planned.hostname),
        keepsData: environment.purpose === "production",
        bootLog: cloudFacts(environment).bootLog(environment.name, planned.hostname),
      },
      { parent: this, deleteBeforeReplace: true, ignoreChanges: ["userData"], ...opts },
    );
  }

  /** Docker's MTU, the resolver, and a host firewall instead of security groups. `open` lists the ports for the users' networks. */
  private parts(open: readonly number[]): CloudParts {
    const { subnet, access } = this.environment;
    return {
      isExisting: true,
      parts: [dockerMtu, bypassResolved, firewall({ inside: subnet.cidr, open, from: access.webFrom }), leavePart()],
    };
  }
}

/** Reports all settings that existing servers cannot work with. */
function check(environment: Environment): void {
  const { pools, dns, registry, frontDoor, aptMirror } = environment;
  const problems = new Problems(environment);
  problems.unless(
    (dns.forwarders?.length ?? 0) > 0,
    invalidSetting("dns.forwarders", undefined, "list DNS resolvers that the machines can reach"),
  );
  problems.unless(
    frontDoor.httpPort === ports.http && frontDoor.httpsPort === ports.https,
    invalidSetting("frontDoor", frontDoor, `it must be { httpPort: ${ports.http}, httpsPort: ${ports.https} }`),
  );
  problems.unless(
    registry === undefined,
    invalidSetting("registry", registry?.server, "remove it: images are copied to existing servers over SSH"),
  );
  problems.unless(
    aptMirror === undefined,
    invalidSetting("aptMirror", aptMirror, "remove it: existing servers keep their own package sources"),
  );
  for (const { name, size, spot } of pools) {
    problems.unless(
      size === undefined && !spot,
      `drover:pools.${name}: existing servers support neither size nor spot`,
    );
  }
  problems.throw();
}
