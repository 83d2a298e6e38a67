import * as pulumi from "@pulumi/pulumi";
import type { ConfigPart } from "../../../templates/machine/config";
import type { RollingPlan } from "../drain/drain-queue";
import type { Ensemble } from "../quorum/hand-over";
import type { AppImageInputs } from "../resources/app-image";
import type { BlockVolumeInputs } from "../resources/block-volume";
import type { CertificateInputs, CertificateOutputs } from "../resources/certificate";
import type { ChronosJobInputs } from "../resources/chronos-job";
import type { ClusterReadyInputs, ClusterReadyOutputs } from "../resources/cluster-ready";
import type { CoreSettledInputs, CoreSizeInputs, CoreSizeOutputs } from "../resources/core-size";
import type { DrainInputs } from "../resources/drain";
import type { GateInputs } from "../resources/gate";
import type { GlusterVolumeInputs } from "../resources/gluster-volume";
import type { IdentityInputs, IdentityOutputs } from "../resources/identity";
import type { ConfigOutputs, MachineConfigInputs, PoolConfigInputs, TidyInputs } from "../resources/machine-config";
import type { MarathonWorkloadInputs } from "../resources/marathon-workload";
import type { OwnMachineInputs, OwnMachineOutputs } from "../resources/own-machine";
import type { PoolGuardInputs } from "../resources/pool-guard";
import type { QuorumGuardInputs } from "../resources/quorum-guard";
import type { CoreVersionInputs, CoreVersionOutputs, RotationDoneInputs } from "../resources/records";
import type { ZooKeeperRightsInputs } from "../resources/zookeeper-rights";
import { childName } from "./names";

/** Every property may be an output. */
type Args<Inputs> = { [Key in keyof Inputs]: pulumi.Input<Inputs[Key]> };

type ResourceClass<Inputs> = new (
  name: string,
  args: Args<Inputs>,
  opts?: pulumi.CustomResourceOptions,
) => pulumi.CustomResource;

/**
 * The base class of a resource of the drover provider, which is named after its cluster.
 * @param secrets the inputs and outputs to encrypt
 * @param outputs the SDK resolves only declared outputs
 */
function resource<Inputs>(type: string, secrets: string[] = [], outputs: string[] = []): ResourceClass<Inputs> {
  return class extends pulumi.CustomResource {
    constructor(name: string, args: Args<Inputs>, opts: pulumi.CustomResourceOptions = {}) {
      const props = { ...args, ...Object.fromEntries(outputs.map((output) => [output, undefined])) };
      super(`drover:index:${type}`, childName(opts, name), props, { ...opts, additionalSecretOutputs: secrets });
    }
  };
}

const secretOutputs = ["caKey", "serverKey", "sshPrivateKey", "password", "formerPassword", "seeds", "generations"];
const certificates = ["caCertificate", "serverCertificate", "serverNotAfter", "authorities"];
const identityOutputs = [...secretOutputs, ...certificates, "authorizedKeys", "username"];

/** The cluster's certificate authority, certificate, SSH key and password. */
export class Identity extends resource<IdentityInputs>("Identity", secretOutputs, identityOutputs) {
  /** The current signing CA. To verify certificates, use {@link authorities}. */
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
}

/** Records the rotation step that all its dependencies have applied. */
export class RotationDone extends resource<RotationDoneInputs>("RotationDone") {}

/** A certificate for internal TLS, signed by the cluster's CA. */
export class Certificate extends resource<CertificateInputs>("Certificate", ["key"], ["certificate", "key"]) {
  declare readonly certificate: pulumi.Output<CertificateOutputs["certificate"]>;
  /** Secret. */
  declare readonly key: pulumi.Output<CertificateOutputs["key"]>;
}

/** An existing server, set up over SSH. */
export class OwnMachine extends resource<OwnMachineInputs>("OwnMachine", ["login"], ["instance"]) {
  declare readonly instance: pulumi.Output<OwnMachineOutputs["instance"]>;
}

/** Parts are inputs one by one, so that a secret or unknown one does not hide the others from previews and policies. */
type WithParts<Inputs> = Omit<Inputs, "parts"> & { parts: readonly pulumi.Input<ConfigPart>[] };

const configOutputs = ["serial", "behind"];

/** Everything on a machine that can change while it runs. It is applied in place, behind a health gate. */
export class MachineConfig extends resource<WithParts<MachineConfigInputs>>("MachineConfig", [], configOutputs) {
  declare readonly serial: pulumi.Output<ConfigOutputs["serial"]>;
  declare readonly behind: pulumi.Output<ConfigOutputs["behind"]>;
}

/** The same for all members of a scale set. New members fetch it from the core machines. */
export class PoolConfig extends resource<WithParts<PoolConfigInputs>>("PoolConfig", [], configOutputs) {
  declare readonly serial: pulumi.Output<ConfigOutputs["serial"]>;
  declare readonly behind: pulumi.Output<ConfigOutputs["behind"]>;
}

/** Removes what the machines' earlier configurations needed. */
export class MachinesTidy extends resource<TidyInputs>("MachinesTidy") {}

/** A health gate: it holds a change back until the previously changed member is healthy. */
export class Gate extends resource<GateInputs>("Gate") {}

/** Drains a slave before it is deleted. */
export class Drain extends resource<DrainInputs>("Drain") {}

/** Keeps a scale set with persistent volumes from being deleted or replaced without permission. */
export class PoolGuard extends resource<PoolGuardInputs>("PoolGuard") {}

/** Lets a core machine be replaced only while the others are healthy without it. */
export class QuorumGuard extends resource<QuorumGuardInputs>("QuorumGuard") {}

/** Guards a core machine until its QuorumGuard exists again. */
export class EarlyGuard extends resource<QuorumGuardInputs>("EarlyGuard") {}

/** The wanted core machines. It rejects an unsafe resize. */
export class CoreSize extends resource<CoreSizeInputs>("CoreSize", [], ["resizes"]) {
  declare readonly resizes: pulumi.Output<CoreSizeOutputs["resizes"]>;
}

/** Counts the upgrades of ZooKeeper and the masters. */
export class CoreVersion extends resource<CoreVersionInputs>("CoreVersion", [], ["upgrades"]) {
  declare readonly upgrades: pulumi.Output<CoreVersionOutputs["upgrades"]>;
}

/** Moves ZooKeeper's and the masters' data to a resized core. */
export class CoreHandOver extends resource<Ensemble>("CoreHandOver") {}

/** Waits until ZooKeeper and the masters are healthy after a resize. */
export class CoreSettled extends resource<CoreSettledInputs>("CoreSettled") {}

/** Records how many slaves are recreated at a time, and in which order. */
export class RollingUpdate extends resource<RollingPlan>("RollingUpdate") {}

/** Waits until the whole cluster responds. */
export class ClusterReady extends resource<ClusterReadyInputs>("ClusterReady", [], ["waitedSeconds"]) {
  declare readonly waitedSeconds: pulumi.Output<ClusterReadyOutputs["waitedSeconds"]>;
}

/** Sets the ACLs of all ZooKeeper nodes. */
export class ZooKeeperRights extends resource<ZooKeeperRightsInputs>("ZooKeeperRights", ["owners"]) {}

const secretInputs = ["secrets", "secretsKey"];

/** An app on the cluster's Marathon. */
export class MarathonApp extends resource<MarathonWorkloadInputs>("MarathonApp", secretInputs) {}

/** A group on the cluster's Marathon. */
export class MarathonGroup extends resource<MarathonWorkloadInputs>("MarathonGroup", secretInputs) {}

/** A local image, pushed to the cluster's registry. */
export class AppImage extends resource<AppImageInputs>("AppImage", ["password"]) {}

/** A job on the cluster's Chronos. */
export class ChronosJob extends resource<ChronosJobInputs>("ChronosJob", secretInputs) {}

/** A declared block volume. It can grow, but not change otherwise. */
export class BlockVolume extends resource<BlockVolumeInputs>("BlockVolume") {}

/** The shared volume. It completes when all bricks are up and healed. */
export class GlusterVolume extends resource<GlusterVolumeInputs>("GlusterVolume") {}
