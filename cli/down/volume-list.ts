import { MesosOperator } from "@drover/lib/mesos/operator";
import { withDeadline } from "@drover/lib/poll";
import { withMarathon } from "@drover/lib/remote/marathon";
import type { ReportedVolume, VolumeReport } from "@drover/lib/volume-report";
import { describeVolume, readVolumeInventory, type VolumeInventory } from "@drover/lib/volumes/persistent-inventory";
import { RunningCluster } from "../cluster/cluster";
import { coreTargets } from "../cluster/ssh-targets";
import type { Outputs } from "../pulumi/state";

/** The volumes that a running cluster reports, or why it does not. */
export interface FoundVolumes {
  block: readonly ReportedVolume[] | Error;
  persistent: VolumeInventory | Error;
}

/** A broken cluster must not hold up its own removal. */
const timeoutMs = 15_000;

async function resultOrError<T>(query: () => Promise<T>): Promise<T | Error> {
  const timeout = new Error(`no response within ${timeoutMs / 1000} s`);
  return withDeadline(query(), timeoutMs, timeout).catch((error: Error) => error);
}

/** Asks the volume driver, Mesos and Marathon. Never throws. */
export async function findVolumes(stack: string, outputs: Outputs): Promise<FoundVolumes> {
  if (!outputs.ssh || !outputs.machines) {
    const incomplete = new Error("the cluster is only partly created");
    return { block: incomplete, persistent: incomplete };
  }
  const [block, persistent] = await Promise.all([
    resultOrError(async () => {
      const cluster = new RunningCluster(stack, outputs, timeoutMs);
      const report = await cluster.request<VolumeReport>("frontDoor", "/api/volumes").finally(() => cluster.close());
      return report.volumes;
    }),
    resultOrError(async () => {
      const core = coreTargets(stack, outputs);
      return withMarathon(core, ({ marathon, link }) =>
        readVolumeInventory(new MesosOperator(link.dial, core, 0), marathon),
      );
    }),
  ]);
  return { block, persistent };
}

const firstLine = ({ message }: Error): string => message.split("\n")[0] ?? "";

function blockLines(block: FoundVolumes["block"], declared: readonly string[]): string[] {
  if (block instanceof Error) return [`cannot list the block volumes that tasks created: ${firstLine(block)}`];
  return block.map(
    ({ name, sizeGb }) =>
      `block volume ${name} (${sizeGb} GB, ${declared.includes(name) ? "declared" : "created by a task"})`,
  );
}

function persistentLines(persistent: FoundVolumes["persistent"]): string[] {
  if (persistent instanceof Error) {
    return [`cannot list the persistent volumes, which are lost with their slaves: ${firstLine(persistent)}`];
  }
  const { volumes, marathonError } = persistent;
  return [
    ...volumes.map((volume) => `persistent volume ${describeVolume(volume)}, lost with its slave`),
    ...(marathonError ? [`cannot list the persistent volumes of unreachable slaves: ${firstLine(marathonError)}`] : []),
  ];
}

/** A line for each volume, and for each kind that could not be listed. @param declared names of block volumes */
export function volumeList({ block, persistent }: FoundVolumes, declared: readonly string[]): string[] {
  const lines = [...blockLines(block, declared), ...persistentLines(persistent)];
  return lines.length > 0 ? ["volumes in the cluster:", ...lines.map((line) => `  ${line}`)] : [];
}
