import * as pulumi from "@pulumi/pulumi";
import type { RollingPlan } from "../../../operations/drain/rolling-update";
import type { Ensemble } from "../../../operations/quorum/hand-over";
import type { AppImageInputs } from "../resources/app-image";
import type { BlockVolumeInputs } from "../resources/block-volume";
import type { CertificateInputs, CertificateOutputs } from "../resources/certificate";
import type { ChronosJobInputs } from "../resources/chronos-job";
import type { ClusterReadyInputs, ClusterReadyOutputs } from "../resources/cluster-ready";
import type { CoreSettledInputs, CoreSizeInputs, CoreSizeOutputs } from "../resources/core-size";
import type { CoreVersionInputs, CoreVersionOutputs } from "../resources/core-version";
import type { DrainInputs } from "../resources/drain";
import type { GateInputs } from "../resources/gate";
import type { GlusterVolumeInputs } from "../resources/gluster-volume";
import type { IdentityInputs, IdentityOutputs } from "../resources/identity";
import type { MachineFilesInputs } from "../resources/machine-files";
import type { MachineReadyInputs } from "../resources/machine-ready";
import type { MachineTrustInputs } from "../resources/machine-trust";
import type { MarathonWorkloadInputs } from "../resources/marathon-workload";
import type { OwnMachineInputs, OwnMachineOutputs } from "../resources/own-machine";
import type { PoolGuardInputs } from "../resources/pool-guard";
import type { QuorumGuardInputs } from "../resources/quorum-guard";
import type { RotationDoneInputs } from "../resources/rotation-done";
import type { ServiceFilesInputs } from "../resources/service-files";
import type { ZooKeeperRightsInputs } from "../resources/zookeeper-rights";
import { childName } from "./names";

/** Every property may be an output. */
type Args<Inputs> = { [Key in keyof Inputs]: pulumi.Input<Inputs[Key]> };

/** A resource of the drover provider, named after its cluster. */
class ClusterResource extends pulumi.CustomResource {
  /** @param outputs the SDK fills in only declared outputs @param secrets the inputs and outputs to encrypt */
  constructor(
    type: string,
    name: string,
    args: object,
    opts: pulumi.CustomResourceOptions = {},
    outputs: string[] = [],
    secrets: string[] = [],
  ) {
    const props = { ...args, ...Object.fromEntries(outputs.map((output) => [output, undefined])) };
    super(`drover:index:${type}`, childName(opts, name), props, { ...opts, additionalSecretOutputs: secrets });
  }
}

/** The cluster's certificate authority, certificate, SSH key and password. */
export class Identity extends ClusterResource {
  /** The authority that signs now. Who checks certificates needs {@link authorities}. */
  declare readonly caCertificate: pulumi.Output<IdentityOutputs["caCertificate"]>;
  /** Secret. */
  declare readonly caKey: pulumi.Output<IdentityOutputs["caKey"]>;
  declare readonly serverCertificate: pulumi.Output<IdentityOutputs["serverCertificate"]>;
  /** Secret. */
  declare readonly serverKey: pulumi.Output<IdentityOutputs["serverKey"]>;
  declare readonly authorities: pulumi.Output<IdentityOutputs["authorities"]>;
  declare readonly authorizedKeys: pulumi.Output<IdentityOutputs["authorizedKeys"]>;
  /** Secret. */
  declare readonly sshPrivateKey: pulumi.Output<IdentityOutputs["sshPrivateKey"]>;
  declare readonly username: pulumi.Output<IdentityOutputs["username"]>;
  /** Secret. */
  declare readonly password: pulumi.Output<IdentityOutputs["password"]>;
  /** Secret. */
  declare readonly formerPassword: pulumi.Output<IdentityOutputs["formerPassword"]>;
  /** Secret. The first is in use, all are accepted. */
  declare readonly seeds: pulumi.Output<IdentityOutputs["seeds"]>;
  /** Secret. */
  declare readonly generations: pulumi.Output<IdentityOutputs["generations"]>;

  constructor(name: string, args: Args<IdentityInputs>, opts?: pulumi.CustomResourceOptions) {
    const secret = ["caKey", "serverKey", "sshPrivateKey", "password", "formerPassword", "seeds", "generations"];
    const open = ["caCertificate", "serverCertificate", "serverNotAfter", "authorities", "authorizedKeys", "username"];
    super("Identity", name, args, opts, [...secret, ...open], secret);
  }
}

/** The SSH keys and authorities that a running machine trusts. */
export class MachineTrust extends ClusterResource {
  constructor(name: string, args: Args<MachineTrustInputs>, opts?: pulumi.CustomResourceOptions) {
    super("MachineTrust", name, args, opts);
  }
}

/** Notes in the state which step of a rotation has reached all that it depends on. */
export class RotationDone extends ClusterResource {
  constructor(name: string, args: Args<RotationDoneInputs>, opts?: pulumi.CustomResourceOptions) {
    super("RotationDone", name, args, opts);
  }
}

/** A certificate of the cluster's authority, by which its members know each other. */
export class Certificate extends ClusterResource {
  declare readonly certificate: pulumi.Output<CertificateOutputs["certificate"]>;
  /** Secret. */
  declare readonly key: pulumi.Output<CertificateOutputs["key"]>;

  constructor(name: string, args: Args<CertificateInputs>, opts?: pulumi.CustomResourceOptions) {
    super("Certificate", name, args, opts, ["certificate", "key"], ["key"]);
  }
}

/** A machine that was there before the cluster; there when it is set up. */
export class OwnMachine extends ClusterResource {
  declare readonly instance: pulumi.Output<OwnMachineOutputs["instance"]>;

  constructor(name: string, args: Args<OwnMachineInputs>, opts?: pulumi.CustomResourceOptions) {
    super("OwnMachine", name, args, opts, ["instance"], ["login"]);
  }
}

/** There when a machine takes connections and has its images. */
export class MachineReady extends ClusterResource {
  constructor(name: string, args: Args<MachineReadyInputs>, opts?: pulumi.CustomResourceOptions) {
    super("MachineReady", name, args, opts);
  }
}

/** Secrets that a machine's service reads: brought over SSH, and so in no user data. */
export class MachineFiles extends ClusterResource {
  constructor(name: string, args: Args<MachineFilesInputs>, opts?: pulumi.CustomResourceOptions) {
    super("MachineFiles", name, args, opts);
  }
}

/** The files and folders that a core service mounts, on its machine. */
export class ServiceFiles extends ClusterResource {
  constructor(name: string, args: Args<ServiceFilesInputs>, opts?: pulumi.CustomResourceOptions) {
    super("ServiceFiles", name, args, opts);
  }
}

/** Holds a change back until the member that was changed before is healthy again. */
export class Gate extends ClusterResource {
  constructor(name: string, args: Args<GateInputs>, opts?: pulumi.CustomResourceOptions) {
    super("Gate", name, args, opts);
  }
}

/** Stands before a slave's machine: when the slave goes, its tasks go elsewhere first. */
export class Drain extends ClusterResource {
  constructor(name: string, args: Args<DrainInputs>, opts?: pulumi.CustomResourceOptions) {
    super("Drain", name, args, opts);
  }
}

/** Keeps a scale set with persistent volumes from being deleted or replaced without permission. */
export class PoolGuard extends ClusterResource {
  constructor(name: string, args: Args<PoolGuardInputs>, opts?: pulumi.CustomResourceOptions) {
    super("PoolGuard", name, args, opts);
  }
}

/** Stands before a core machine: it is made again only while the others are healthy without it. */
export class QuorumGuard extends ClusterResource {
  constructor(name: string, args: Args<QuorumGuardInputs>, opts?: pulumi.CustomResourceOptions) {
    super("QuorumGuard", name, args, opts);
  }
}

/** Stands in for a QuorumGuard that is not back yet. */
export class EarlyGuard extends ClusterResource {
  constructor(name: string, args: Args<QuorumGuardInputs>, opts?: pulumi.CustomResourceOptions) {
    super("EarlyGuard", name, args, opts);
  }
}

/** Which core machines there are to be; refuses a change that is not safe. */
export class CoreSize extends ClusterResource {
  declare readonly resizes: pulumi.Output<CoreSizeOutputs["resizes"]>;

  constructor(name: string, args: Args<CoreSizeInputs>, opts?: pulumi.CustomResourceOptions) {
    super("CoreSize", name, args, opts, ["resizes"]);
  }
}

/** Counts the upgrades of ZooKeeper and the masters. */
export class CoreVersion extends ClusterResource {
  declare readonly upgrades: pulumi.Output<CoreVersionOutputs["upgrades"]>;

  constructor(name: string, args: Args<CoreVersionInputs>, opts?: pulumi.CustomResourceOptions) {
    super("CoreVersion", name, args, opts, ["upgrades"]);
  }
}

/** Brings what ZooKeeper and the masters know to a core of another size. */
export class CoreHandOver extends ClusterResource {
  constructor(name: string, args: Args<Ensemble>, opts?: pulumi.CustomResourceOptions) {
    super("CoreHandOver", name, args, opts);
  }
}

/** There when ZooKeeper and the masters are healthy after a hand-over. */
export class CoreSettled extends ClusterResource {
  constructor(name: string, args: Args<CoreSettledInputs>, opts?: pulumi.CustomResourceOptions) {
    super("CoreSettled", name, args, opts);
  }
}

/** Records how many slaves are recreated at a time, and in which order. */
export class RollingUpdate extends ClusterResource {
  constructor(name: string, args: Args<RollingPlan>, opts?: pulumi.CustomResourceOptions) {
    super("RollingUpdate", name, args, opts);
  }
}

/** There when the whole cluster answers. */
export class ClusterReady extends ClusterResource {
  declare readonly waitedSeconds: pulumi.Output<ClusterReadyOutputs["waitedSeconds"]>;

  constructor(name: string, args: Args<ClusterReadyInputs>, opts?: pulumi.CustomResourceOptions) {
    super("ClusterReady", name, args, opts, ["waitedSeconds"]);
  }
}

/** There when every node of ZooKeeper is its owners' alone. */
export class ZooKeeperRights extends ClusterResource {
  constructor(name: string, args: Args<ZooKeeperRightsInputs>, opts?: pulumi.CustomResourceOptions) {
    super("ZooKeeperRights", name, args, opts, [], ["owners"]);
  }
}

const secretInputs = ["secrets", "secretsKey"];

/** An app on the cluster's own Marathon; there when its instances are healthy. */
export class MarathonApp extends ClusterResource {
  constructor(name: string, args: Args<MarathonWorkloadInputs>, opts?: pulumi.CustomResourceOptions) {
    super("MarathonApp", name, args, opts, [], secretInputs);
  }
}

/** A group on the cluster's own Marathon; there when the instances of all its apps are healthy. */
export class MarathonGroup extends ClusterResource {
  constructor(name: string, args: Args<MarathonWorkloadInputs>, opts?: pulumi.CustomResourceOptions) {
    super("MarathonGroup", name, args, opts, [], secretInputs);
  }
}

/** An image of this computer in the cluster's registry, where slaves get it. */
export class AppImage extends ClusterResource {
  constructor(name: string, args: Args<AppImageInputs>, opts?: pulumi.CustomResourceOptions) {
    super("AppImage", name, args, opts, [], ["password"]);
  }
}

/** A job on the cluster's Chronos. */
export class ChronosJob extends ClusterResource {
  constructor(name: string, args: Args<ChronosJobInputs>, opts?: pulumi.CustomResourceOptions) {
    super("ChronosJob", name, args, opts, [], secretInputs);
  }
}

/** A block volume that an environment declares: it can grow, and nothing else of it can change. */
export class BlockVolume extends ClusterResource {
  constructor(name: string, args: Args<BlockVolumeInputs>, opts?: pulumi.CustomResourceOptions) {
    super("BlockVolume", name, args, opts);
  }
}

/** There when the volume is whole: all servers in the pool, all bricks up, nothing left to heal. */
export class GlusterVolume extends ClusterResource {
  constructor(name: string, args: Args<GlusterVolumeInputs>, opts?: pulumi.CustomResourceOptions) {
    super("GlusterVolume", name, args, opts);
  }
}
