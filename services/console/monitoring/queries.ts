import { underscored } from "@drover/lib/marathon/model/path-id";
import type { Unit } from "./types";

/** A chart's PromQL. Every selector names its `job`, because an app may expose metrics of the same names. */
export interface ChartQueries {
  title: string;
  unit: Unit;
  /** Queries by series name, or one query whose series are named by their labels. */
  series: Record<string, string> | string;
}

/** Charts stay readable with this many lines. */
export const maxSeries = 4;

/** JSON's escapes are valid in PromQL strings. */
const quoted = (text: string): string => JSON.stringify(text);

const taskCpu = (filter: string, window: string) =>
  `rate(drover_task_cpu_seconds_total{job="volumes"${filter}}[${window}])`;
const taskMemory = (filter: string) => `drover_task_memory_bytes{job="volumes"${filter}}`;

/** Requests through the ingress proxies. @param app a regular expression for the app in HAProxy's backend names */
function requests(app: string, window: string): ChartQueries {
  const rate = (filter: string) =>
    `sum(rate(haproxy_backend_http_responses_total{job="haproxy",proxy=~${quoted(`http_${app}_[0-9]+`)}${filter}}[${window}]))`;
  return { title: "Requests", unit: "perSecond", series: { All: rate(""), "5xx": rate(',code="5xx"') } };
}

/** @param window the range for rates, such as `60s` */
export function clusterCharts(window: string): ChartQueries[] {
  const agents = (name: string) => `sum(drover_mesos_agent_${name}{job="mesos"})`;
  return [
    {
      title: "CPU of tasks",
      unit: "cores",
      series: { Used: `sum(${taskCpu("", window)})`, Allocated: agents("allocated_cpus"), Capacity: agents("cpus") },
    },
    {
      title: "Memory of tasks",
      unit: "bytes",
      series: {
        Used: `sum(${taskMemory("")})`,
        Allocated: agents("allocated_memory_bytes"),
        Capacity: agents("memory_bytes"),
      },
    },
    {
      title: "Tasks and slaves",
      unit: "count",
      series: {
        "Running tasks": 'sum(drover_mesos_tasks{job="mesos",state="running"})',
        "Active slaves": agents("active"),
      },
    },
    requests(".+", window),
  ];
}

export function machineCharts(name: string, window: string): ChartQueries[] {
  const machine = `,machine=${quoted(name)}`;
  const node = (metric: string, filter = "") => `node_${metric}{job="node-exporter"${machine}${filter}}`;
  const largest = (query: string) => `topk(${maxSeries}, sum by (app, job_name) (${query}))`;
  return [
    {
      title: "CPU",
      unit: "cores",
      series: {
        Used: `sum(rate(${node("cpu_seconds_total", ',mode!~"idle|iowait|steal"')}[${window}]))`,
        Capacity: `count(${node("cpu_seconds_total", ',mode="idle"')})`,
      },
    },
    {
      title: "Memory",
      unit: "bytes",
      series: {
        Used: `max(${node("memory_MemTotal_bytes")} - ${node("memory_MemAvailable_bytes")})`,
        Capacity: `max(${node("memory_MemTotal_bytes")})`,
      },
    },
    {
      title: "Disk used",
      unit: "percent",
      series: `max by (mountpoint) (100 - 100 * ${node("filesystem_avail_bytes")} / ${node("filesystem_size_bytes")})`,
    },
    { title: "CPU by app or job", unit: "cores", series: largest(taskCpu(machine, window)) },
    { title: "Memory by app or job", unit: "bytes", series: largest(taskMemory(machine)) },
  ];
}

/** @param id such as `/shop/web` */
export function appCharts(id: string, window: string): ChartQueries[] {
  const app = `,app=${quoted(id)}`;
  // Two leaders' series can overlap after a failover.
  const marathon = (metric: string, filter = "") => `max(drover_marathon_${metric}{job="marathon"${app}${filter}})`;
  return [
    {
      title: "CPU",
      unit: "cores",
      series: { Used: `sum(${taskCpu(app, window)})`, Requested: marathon("requested_cpus") },
    },
    {
      title: "Memory",
      unit: "bytes",
      series: { Used: `sum(${taskMemory(app)})`, Requested: marathon("requested_memory_bytes") },
    },
    {
      title: "Instances",
      unit: "count",
      series: {
        Running: marathon("instances", ',state="running"'),
        Desired: marathon("desired_instances"),
        Unhealthy: marathon("instances", ',state="unhealthy"'),
      },
    },
    requests(underscored(id).replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"), window),
  ];
}
