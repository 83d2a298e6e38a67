import type { SlaveRow } from "../../live/rows";
import { describeState, hasEnded } from "../../live/task-states";
import type { TaskRow } from "../../tasks/task-row";
import { Outcome } from "../components/action";
import { Since, When } from "../components/ago";
import { Badge } from "../components/badge";
import { useFetch, useTicks } from "../components/fetch";
import { formatResources } from "../components/format";
import { IfCanWrite } from "../components/if-can-write";
import { inGb, LoadBar } from "../components/load";
import { Empty, Facts, PageHeader, Section } from "../components/page-parts";
import { SearchableTable } from "../components/searchable-table";
import { slaveProblem } from "../home/problems";
import { useTable } from "../live";
import { OutputRow } from "../logs/output-row";
import { History } from "../monitoring/history";
import { Owner, TaskLink } from "../tasks/task-parts";
import { SlaveUse, UsageCell } from "../usage/usage-parts";
import { DrainControls, DrainLog, useDrain } from "./drain";
import { slaveStatus } from "./status";

const everyMs = 5_000;

/** A crashing app leaves hundreds of ended tasks. */
const shownEndedTasks = 15;

/** One slave: its usage, allocations, attributes and tasks. */
export function SlavePage({ name }: { name: string }) {
  const slaves = useTable("slaves");
  // Mesos lists a recreated machine's old agent for a while, too.
  const agents = [...(slaves ?? [])].filter(([, slave]) => slave.name === name);
  const [id, slave] = agents.find(([, { state }]) => state !== "silent") ?? agents[0] ?? [];
  const drain = useDrain();
  return (
    <>
      <PageHeader title={name} status={slave && <Badge {...slaveStatus(slave)} />}>
        <IfCanWrite>{id && slave && <DrainControls id={id} slave={slave} drain={drain} />}</IfCanWrite>
      </PageHeader>
      <Outcome action={drain.action} />
      <DrainLog progress={drain.progress} />
      {id && slave ? (
        <SlaveDetails key={id} id={id} slave={slave} />
      ) : (
        <>
          <Empty>{slaves ? "No slave with this name is registered with Mesos." : "Waiting for Mesos…"}</Empty>
          {slaves && <History of={`machine/${encodeURIComponent(name)}`} />}
        </>
      )}
    </>
  );
}

function SlaveDetails({ id, slave }: { id: string; slave: SlaveRow }) {
  const { state, since, address, zone, mesosVersion, attributes, cpus, memMb, diskMb } = slave;
  const version = `${slave.tasks} ${useTicks(everyMs)}`;
  const { value: tasks, error } = useFetch<TaskRow[]>(`slaves/${encodeURIComponent(id)}/tasks`, version, 1_000);
  return (
    <>
      {state !== "active" && (
        <p class={`notice tone-${slaveStatus(slave).tone}`}>
          {slaveProblem(slave)} {since && <Since time={since} />}
        </p>
      )}
      <Facts
        facts={{
          "CPUs used": <SlaveUse agentId={id} name={slave.name} of="cpus" />,
          "Memory used": <SlaveUse agentId={id} name={slave.name} of="memoryMb" />,
          "CPUs allocated": <LoadBar load={cpus} unit="CPUs" what="CPUs" />,
          "Memory allocated": <LoadBar load={inGb(memMb)} unit="GB" what="Memory" />,
          "Disk allocated": <LoadBar load={inGb(diskMb)} unit="GB" what="Disk" />,
          Address: address,
          Zone: zone,
          "Mesos version": mesosVersion,
          "Agent id": <code>{id}</code>,
          Attributes:
            Object.keys(attributes).length > 0 &&
            Object.entries(attributes).map(([key, value]) => (
              <div key={key}>
                <code>{`${key}:${value}`}</code>
              </div>
            )),
        }}
      />
      <History of={`machine/${encodeURIComponent(slave.name)}`} />
      {error && <p class="notice tone-bad">{error.message}</p>}
      {tasks && (
        <>
          <Tasks title="Running tasks" tasks={tasks.filter((task) => !hasEnded(task.state))} />
          <Tasks title="Ended tasks" haveEnded tasks={tasks.filter((task) => hasEnded(task.state))} />
        </>
      )}
    </>
  );
}

function Tasks({ title, haveEnded, tasks }: { title: string; haveEnded?: boolean; tasks: readonly TaskRow[] }) {
  return (
    <Section title={title}>
      {tasks.length === 0 ? (
        <Empty>None.</Empty>
      ) : (
        <SearchableTable
          items={title.toLowerCase()}
          rows={tasks}
          step={haveEnded ? shownEndedTasks : undefined}
          textOf={({ id, app = "", name, state, reason = "" }) => `${id} ${app} ${name} ${state} ${reason}`}
          headings={["Task", "Status", ...(haveEnded ? ["Resources", "Ended"] : ["Usage", "Started"]), "Output"]}
        >
          {(task) => {
            const at = task.endedAt ?? task.startedAt;
            return (
              <OutputRow key={task.id} task={task}>
                <th scope="row">
                  <Owner task={task} />{" "}
                  <small>
                    <TaskLink {...task} />
                  </small>
                </th>
                <td>
                  <Badge {...describeState(task.state)} />
                  {task.reason && <small class="reason">{task.reason}</small>}
                </td>
                {haveEnded ? (
                  <td>{formatResources(task.cpus, task.memMb)}</td>
                ) : (
                  <UsageCell agentId={task.agentId} taskId={task.id} isPart={Boolean(task.container)} />
                )}
                <td>{at ? <When time={at} /> : "–"}</td>
              </OutputRow>
            );
          }}
        </SearchableTable>
      )}
    </Section>
  );
}
