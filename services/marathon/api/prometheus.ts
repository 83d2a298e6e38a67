import { counter, gauge, type Metric, type Sample } from "@drover/lib/http/metrics";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { Leader } from "../leader/leader";
import { taskCounts } from "./task-counts";

/** `GET /metrics/prometheus`. Only the leader reports apps; pods count as apps. */
export function prometheusMetrics(leader: Leader | undefined): Metric[] {
  return [
    gauge("drover_marathon_leader", "Whether this instance is the leader.", leader !== undefined),
    ...(leader ? appMetrics(leader) : []),
  ];
}

function appMetrics(leader: Leader): Metric[] {
  const { state, instances, tracker } = leader;
  const specs = [...state.root.specs.values()];
  const byApp = (of: (spec: RunSpec) => number) => specs.map((spec): Sample => [{ app: spec.id }, of(spec)]);
  const byState = specs.flatMap(({ id: app }): Sample[] => {
    const counts = taskCounts(leader, instances.ofApp(app));
    return [
      [{ app, state: "staged" }, counts.tasksStaged],
      [{ app, state: "running" }, counts.tasksRunning],
      [{ app, state: "healthy" }, counts.tasksHealthy],
      [{ app, state: "unhealthy" }, counts.tasksUnhealthy],
    ];
  });
  return [
    gauge("drover_marathon_instances", "Instances by state. Running includes healthy and unhealthy.", byState),
    gauge(
      "drover_marathon_desired_instances",
      "Instances that the definition requests.",
      byApp((spec) => spec.instances),
    ),
    gauge(
      "drover_marathon_requested_cpus",
      "CPUs that the definition requests for all instances.",
      byApp((spec) => requested(spec, "cpus")),
    ),
    gauge(
      "drover_marathon_requested_memory_bytes",
      "Memory that the definition requests for all instances.",
      byApp((spec) => requested(spec, "mem") * 2 ** 20),
    ),
    counter(
      "drover_marathon_task_failures_total",
      "Tasks that exited unrequested or were killed as unhealthy.",
      byApp(({ id }) => tracker.restarts.get(id) ?? 0),
    ),
    gauge("drover_marathon_deployments", "Running deployments.", state.deployments.size),
    gauge("drover_marathon_deployment_age_seconds", "Age of the app's oldest deployment.", deploymentAges(leader)),
  ];
}

function requested(spec: RunSpec, name: "cpus" | "mem"): number {
  const parts = isPod(spec) ? spec.pod.containers.map(({ resources }) => resources) : [spec];
  return spec.instances * parts.reduce((sum, part) => sum + part[name], 0);
}

/** A deployment's version is its start time, so the age survives a failover. */
function deploymentAges({ state }: Leader): Sample[] {
  const ages = new Map<string, number>();
  for (const { version, changes } of state.deployments.values()) {
    const seconds = (Date.now() - Date.parse(version)) / 1000;
    for (const { id } of changes) ages.set(id, Math.max(ages.get(id) ?? 0, seconds));
  }
  return [...ages].map(([app, seconds]) => [{ app }, seconds]);
}
