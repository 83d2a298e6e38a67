import { createHash } from "node:crypto";
import { isIP } from "node:net";
import type { Config } from "./config";
import { RecordSet, type TaskRecord } from "./record-set";
import { type Framework, parsePid, parsePorts, type State, type Task } from "./state";
import { taskAddresses } from "./task-addresses";

/** Converts any text to a DNS label; empty if no usable characters remain. */
type LabelRule = (text: string) => string;

/** RFC 1123: up to 63 letters, digits and inner dashes. The default. */
export const rfc1123: LabelRule = (text) => label(text, 63, /^-+/);

/** RFC 952, with `enforceRFC952`: up to 24 characters, starting with a letter. */
export const rfc952: LabelRule = (text) => label(text, 24, /^[-0-9]+/);

const ZBASE32 = "ybndrfg8ejkmcpqxot1uwisza345h769";

export interface Enumeration {
  frameworks: { name: string; tasks: { name: string; id: string; records: TaskRecord[] }[] }[];
}

export interface Generated {
  records: RecordSet;
  enumeration: Enumeration;
}

type GenerateConfig = Pick<Config, "domain" | "soaMname" | "ipSources" | "enforceRfc952">;

/**
 * Generates all records from a master's state, using upstream's naming rules.
 * @param masters `ip:port` of all masters, the leader first
 * @param ownAddresses this server's addresses, for the name in SOA and NS records
 */
export function generate(
  state: State,
  masters: readonly string[],
  ownAddresses: readonly string[],
  config: GenerateConfig,
): Generated {
  const records = new RecordSet();
  const enumeration: Enumeration = { frameworks: [] };
  const rule = config.enforceRfc952 ? rfc952 : rfc1123;
  const zone = `${config.domain}.`;

  for (const address of ownAddresses) records.addAddress(config.soaMname, address);
  addMasters(records, state.leader, masters, zone);

  const agents = new Map<string, string>();
  for (const agent of state.slaves) {
    const at = parsePid(agent.pid);
    if (at === undefined || isIP(at.address) === 0) continue;
    agents.set(agent.id, at.address);
    records.addAddress(`slave.${zone}`, at.address);
    records.addService(`_slave._tcp.${zone}`, `slave.${zone}`, at.port);
  }

  for (const framework of state.frameworks) {
    const name = domainFragment(framework.name, rule);
    addFramework(records, framework, `${name}.${zone}`);
    const tasks = framework.tasks.flatMap((task) => {
      const agent = agents.get(task.slave_id);
      if (task.state !== "TASK_RUNNING" || agent === undefined) return [];
      const added = addTask(records, task, agent, { framework: name, zone, rule, sources: config.ipSources });
      return [{ name: task.name, id: task.id, records: added }];
    });
    enumeration.frameworks.push({ name: framework.name, tasks });
  }
  return { records, enumeration };
}

/** Uses the scheduler's pid if it has one, and otherwise only its host. */
function addFramework(records: RecordSet, framework: Framework, name: string): void {
  const at = parsePid(framework.pid);
  const address = at?.address ?? framework.hostname ?? "";
  if (isIP(address) === 0) return;
  records.addAddress(name, address);
  if (at !== undefined) records.addService(`_framework._tcp.${name}`, name, at.port);
}

function addMasters(records: RecordSet, leaderPid: string | undefined, masters: readonly string[], zone: string): void {
  const leader = parsePid(leaderPid);
  if (leader === undefined) return;
  records.addAddress(`leader.${zone}`, leader.address);
  records.addService(`_leader._tcp.${zone}`, `leader.${zone}`, leader.port);
  records.addService(`_leader._udp.${zone}`, `leader.${zone}`, leader.port);
  const own = `${leader.address}:${leader.port}`;
  const all = new Set(masters.includes(own) ? masters : [...masters, own]);
  [...all].forEach((master, index) => {
    const address = master.slice(0, master.lastIndexOf(":"));
    if (isIP(address) === 0) return;
    records.addAddress(`master.${zone}`, address);
    records.addAddress(`master${index}.${zone}`, address);
  });
}

interface TaskContext {
  framework: string;
  zone: string;
  rule: LabelRule;
  sources: GenerateConfig["ipSources"];
}

/**
 * A discovery name replaces the task name. It is also used with its dots intact, so that Marathon's `/prod/web` becomes
 * `web.prod.marathon.mesos`.
 */
function addTask(records: RecordSet, task: Task, agent: string, context: TaskContext): TaskRecord[] {
  const given = task.discovery?.name;
  const names = given ? [given.toLowerCase(), context.rule(given)] : [context.rule(task.name)];
  return [...new Set(names)].flatMap((name) => addTaskName(records, name, task, agent, context));
}

function addTaskName(records: RecordSet, name: string, task: Task, agent: string, context: TaskContext): TaskRecord[] {
  const { framework, zone, rule, sources } = context;
  const added: (TaskRecord | undefined)[] = [];
  const agentTail = task.slave_id.slice(task.slave_id.lastIndexOf("-") + 1).toLowerCase();
  const canonical = `${name}-${taskHash(task.id)}-${agentTail}.${framework}`;
  for (const address of taskAddresses(task, [agent], sources)) {
    added.push(records.addAddress(`${name}.${framework}.${zone}`, address));
    added.push(records.addAddress(`${canonical}.${zone}`, address));
  }
  added.push(records.addAddress(`${name}.${framework}.slave.${zone}`, agent));
  added.push(records.addAddress(`${canonical}.slave.${zone}`, agent));

  const isDiscovered = Boolean(task.discovery?.name);
  const suffixes = isDiscovered ? [`slave.${zone}`] : [`slave.${zone}`, zone];
  for (const port of parsePorts(task.resources.ports)) {
    for (const protocol of ["tcp", "udp"]) {
      for (const suffix of suffixes) {
        const service = `_${name}._${protocol}.${framework}.${suffix}`;
        added.push(records.addService(service, `${canonical}.slave.${zone}`, port));
      }
    }
  }
  for (const port of isDiscovered ? (task.discovery?.ports?.ports ?? []) : []) {
    const protocol = rule(port.protocol ?? "");
    const portName = rule(port.name ?? "");
    for (const one of protocol ? [protocol] : ["tcp", "udp"]) {
      const service = `_${name}._${one}.${framework}.${zone}`;
      added.push(records.addService(service, `${canonical}.${zone}`, port.number));
      if (portName) added.push(records.addService(`_${portName}.${service}`, `${canonical}.${zone}`, port.number));
    }
  }
  return added.filter((record) => record !== undefined);
}

/** Converts each dot-separated part to a label and drops the empty ones. */
export function domainFragment(text: string, rule: LabelRule): string {
  return text.split(".").map(rule).filter(Boolean).join(".");
}

/** Lower-cases, maps `.` and `_` to `-`, and drops other characters. Truncation never leaves a trailing dash. */
function label(text: string, limit: number, unwantedStart: RegExp): string {
  const mapped = text
    .toLowerCase()
    .replace(/[._]/g, "-")
    .replace(/[^a-z0-9-]/g, "")
    .replace(unwantedStart, "");
  const head = mapped.slice(0, limit).replace(/-+$/, "");
  const tail = mapped.slice(limit).replace(/^-+/, "");
  const isCutAtDashes = head.length < Math.min(limit, mapped.length);
  return isCutAtDashes ? head + tail.slice(0, limit - head.length) : head;
}

/** The first five characters of zbase32(SHA-1(task id)). Distinguishes tasks with the same name. */
export function taskHash(taskId: string): string {
  const digest = createHash("sha1").update(taskId).digest();
  const bits = [...digest.subarray(0, 4)].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  return Array.from({ length: 5 }, (_, n) => ZBASE32[Number.parseInt(bits.slice(n * 5, n * 5 + 5), 2)]).join("");
}
