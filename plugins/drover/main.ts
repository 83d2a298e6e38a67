import { exitWithEngine } from "@drover/lib/pulumi/exit-with-engine";
import { speedUpStructs } from "@drover/lib/pulumi/fast-structs";
import { Struct, Value } from "google-protobuf/google/protobuf/struct_pb";
import { EngineLog } from "../../operations/plugin-server";
import { appImage } from "./resources/app-image";
import { blockVolume } from "./resources/block-volume";
import { certificate } from "./resources/certificate";
import { chronosJob } from "./resources/chronos-job";
import { clusterReady } from "./resources/cluster-ready";
import { coreHandOver, coreSettled, coreSize } from "./resources/core-size";
import { glusterVolume } from "./resources/gluster-volume";
import { holdable } from "./resources/held";
import { identity } from "./resources/identity";
import { machinesTidy } from "./resources/machine-config";
import { marathonApp, marathonGroup } from "./resources/marathon-workload";
import { ownMachine } from "./resources/own-machine";
import { coreVersion, retired, rollingUpdate, rotationDone } from "./resources/records";
import { rollingResources } from "./resources/rolling";
import { zooKeeperRights } from "./resources/zookeeper-rights";
import { type CheckDataArgs, checkData } from "./server/check-data";
import { Explainer } from "./server/explainer";
import { type AnyHandler, type Implementation, serve } from "./server/serve";

const handlers: Record<string, AnyHandler> = {
  "drover:index:Identity": identity,
  "drover:index:RotationDone": rotationDone,
  "drover:index:Certificate": certificate,
  "drover:index:OwnMachine": ownMachine,
  "drover:index:CoreSize": coreSize,
  "drover:index:CoreVersion": coreVersion,
  "drover:index:CoreHandOver": coreHandOver,
  "drover:index:CoreSettled": coreSettled,
  "drover:index:RollingUpdate": rollingUpdate,
  "drover:index:ClusterReady": clusterReady,
  "drover:index:ZooKeeperRights": zooKeeperRights,
  "drover:index:MarathonApp": holdable(marathonApp),
  "drover:index:MarathonGroup": holdable(marathonGroup),
  "drover:index:AppImage": appImage,
  "drover:index:ChronosJob": holdable(chronosJob),
  "drover:index:BlockVolume": blockVolume,
  "drover:index:GlusterVolume": glusterVolume,
  "drover:index:MachinesTidy": machinesTidy,
  ...Object.fromEntries(
    ["InstalledService", "MachineFiles", "MachineReady", "MachineTrust", "ServiceFiles"].map((type) => [
      `drover:index:${type}`,
      retired,
    ]),
  ),
};

const engine = process.argv.slice(2).find((word) => !word.startsWith("-")) ?? "";
const explainer = new Explainer(new EngineLog(engine));

function implement(): Implementation {
  const guards = rollingResources();
  return {
    handlers: { ...guards.handlers, ...handlers },
    functions: { ...guards.functions, "drover:index:checkData": (args) => checkData(args as CheckDataArgs, explainer) },
  };
}

speedUpStructs({ Struct, Value });
exitWithEngine();
// Exiting would interrupt every operation under way. Pulumi shows what a provider writes to standard error.
process.on("uncaughtException", (error) => process.stderr.write(`${error.stack}\n`));
// Pulumi reads the provider's port from the first line of its output.
serve(implement, engine, explainer).then((port) => process.stdout.write(`${port}\n`));
