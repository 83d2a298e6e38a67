import type { Amount, TaskUsage } from "@drover/lib/mesos/usage";
import type { ComponentChildren } from "preact";
import { count, formatMb } from "../components/format";
import { inGb, LoadBar } from "../components/load";
import { useUsage } from "./usage";

/** The usage of a task. For a pod's container, it is that of the whole instance. */
export function useTaskUsage(agentId: string, taskId: string): TaskUsage | undefined {
  return useUsage(agentId)?.tasks.find(({ taskIds }) => taskIds.includes(taskId));
}

/** CPU time against the hard limit. Without one, a task may use more than it requested. */
function CpuUse({ amount: { used, requested, limit } }: { amount: Amount }) {
  if (used === undefined) return <>–</>;
  if (limit !== undefined) return <LoadBar load={{ used, total: limit }} unit="CPUs" what="CPU use" />;
  return (
    <>
      {count(used, "CPU")} <span class="hint">({requested} requested, no limit)</span>
    </>
  );
}

function MemoryUse({ amount: { used, requested, limit } }: { amount: Amount }) {
  if (used === undefined) return <>–</>;
  if (limit !== undefined) return <SizeBar usedMb={used} limitMb={limit} what="Memory use" />;
  return (
    <>
      {formatMb(used)} <span class="hint">({formatMb(requested)} requested, no limit)</span>
    </>
  );
}

function SizeBar({ usedMb, limitMb, what }: { usedMb: number; limitMb: number; what: string }) {
  const load = { used: usedMb, total: limitMb };
  return limitMb < 1024 ? (
    <LoadBar load={load} unit="MB" what={what} />
  ) : (
    <LoadBar load={inGb(load)} unit="GB" what={what} />
  );
}

/** A table cell with a task's memory and CPU use. @param isPart whether the row is one container of a pod */
export function UsageCell({ agentId, taskId, isPart }: { agentId: string; taskId: string; isPart?: boolean }) {
  const usage = useTaskUsage(agentId, taskId);
  if (!usage) return <td>–</td>;
  return (
    <td>
      <MemoryUse amount={usage.memoryMb} />{" "}
      <small>
        <CpuUse amount={usage.cpus} />
      </small>{" "}
      {isPart && <small>by the whole instance</small>}
    </td>
  );
}

/** The facts for a task's page. */
export function usageFacts(usage: TaskUsage | undefined): Record<string, ComponentChildren> {
  if (!usage) return {};
  const whose = usage.taskIds.length > 1 ? " by the whole instance" : "";
  const disks = usage.disks.map(({ volume, usedMb, limitMb }) => {
    const label = volume ? `Volume ${volume}` : `Disk used${whose}`;
    return [label, usedMb !== undefined && <SizeBar key={label} usedMb={usedMb} limitMb={limitMb} what={label} />];
  });
  return {
    [`CPUs used${whose}`]: <CpuUse amount={usage.cpus} />,
    [`Memory used${whose}`]: <MemoryUse amount={usage.memoryMb} />,
    ...Object.fromEntries(disks),
    "Processes and threads": usage.processes,
  };
}

/** What all tasks of a slave use, against what it offers. */
export function SlaveUse({ agentId, name, of }: { agentId: string; name: string; of: "cpus" | "memoryMb" }) {
  const usage = useUsage(agentId);
  const { used, total = 0 } = usage?.[of] ?? {};
  if (used === undefined) return <span title={usage?.error}>{usage?.error ? "no response" : "–"}</span>;
  return of === "cpus" ? (
    <LoadBar load={{ used, total }} unit="CPUs" what={`CPU use of ${name}`} />
  ) : (
    <LoadBar load={inGb({ used, total })} unit="GB" what={`Memory use of ${name}`} />
  );
}
