import type { MarathonClient } from "@drover/lib/marathon/client";
import { appPorts } from "@drover/lib/marathon/model/ports";
import type { Pod, PodStatus } from "@drover/lib/marathon/pod-types";
import type { App } from "@drover/lib/marathon/types";

/** An entry of Prometheus' HTTP service discovery. */
export interface TargetGroup {
  targets: string[];
  labels: Record<string, string>;
}

/** An app or pod that has opted in to scraping. */
interface Scraped {
  id: string;
  labels: Record<string, string>;
  /** By port index: whether the port is published on the slave, where Prometheus can reach it. */
  isPublished: boolean[];
  /** `ports` has the host ports by port index. */
  tasks: { id: string; host: string; ports: (number | undefined)[] }[];
}

export interface AppTargets {
  groups: TargetGroup[];
  /** By app: why its labels are invalid. */
  problems: Map<string, string>;
}

/** The running tasks of apps and pods with the label `PROMETHEUS_SCRAPE=true`. */
export async function appTargets(marathon: MarathonClient, machineName: (host: string) => string): Promise<AppTargets> {
  const query = { label: "PROMETHEUS_SCRAPE", embed: "apps.tasks" };
  const [{ apps }, pods] = await Promise.all([
    marathon.call<{ apps: App[] }>("GET", "/v2/apps", { query }),
    marathon.call<PodStatus[]>("GET", "/v2/pods/::status"),
  ]);
  const result: AppTargets = { groups: [], problems: new Map() };
  for (const { id: app, labels, isPublished, tasks } of [...apps.map(fromApp), ...pods.map(fromPod)]) {
    const { PROMETHEUS_SCRAPE: scrape = "false", PROMETHEUS_PATH: path = "/metrics" } = labels;
    const { PROMETHEUS_PORT_INDEX: index = "0" } = labels;
    if (scrape === "false") continue;
    const problem = labelProblem(scrape, path, index, isPublished);
    if (problem) result.problems.set(app, problem);
    for (const { id: task, host, ports } of problem ? [] : tasks) {
      const port = ports[Number(index)];
      if (port === undefined) continue;
      const labels = { app, task, machine: machineName(host), __metrics_path__: path };
      result.groups.push({ targets: [`${host}:${port}`], labels });
    }
  }
  return result;
}

function labelProblem(scrape: string, path: string, index: string, isPublished: boolean[]): string | undefined {
  if (scrape !== "true") return "PROMETHEUS_SCRAPE must be true or false";
  if (!/^\/[^\s?#]*$/.test(path)) return "PROMETHEUS_PATH must be a path without a query, such as /metrics";
  if (/^\d+$/.test(index) && isPublished[Number(index)]) return undefined;
  return "PROMETHEUS_PORT_INDEX (default: 0) must be the index of a port that has a host port";
}

/** A task lists only the ports that are published. */
function fromApp(app: App): Scraped {
  const isPublished = appPorts(app).map(({ hostPort }) => hostPort !== undefined);
  const running = (app.tasks ?? []).filter(({ state }) => state === "TASK_RUNNING");
  const tasks = running.map(({ id, host, ports }) => {
    const left = [...ports];
    return { id, host, ports: isPublished.map((published) => (published ? left.shift() : undefined)) };
  });
  return { id: app.id, labels: app.labels ?? {}, isPublished, tasks };
}

/** A pod's ports are the endpoints of all its containers, in order. */
function fromPod({ id, spec, instances }: PodStatus): Scraped {
  const { labels = {}, containers = [] } = spec as Partial<Pod>;
  const endpoints = containers.flatMap((container) => container.endpoints ?? []);
  const tasks = instances.map((instance) => {
    const running = instance.containers.filter(({ status }) => status === "TASK_RUNNING");
    const open = running.flatMap((container) => container.endpoints);
    const ports = endpoints.map(({ name }) => open.find((each) => each.name === name)?.allocatedHostPort);
    return { id: instance.id, host: instance.agentHostname, ports };
  });
  return { id, labels, isPublished: endpoints.map(({ hostPort }) => hostPort !== undefined), tasks };
}
