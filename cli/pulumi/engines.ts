import { shellCommand } from "../../operations/ssh/shell";
import { exec } from "../host/exec";
import { root } from "../host/paths";
import { nameOf, resourcesIn, type State } from "./deployment";

/** A Docker engine that a stack has things on: this computer's, or a core machine's. */
export interface Engine {
  /** Undefined for this computer. */
  machine?: string;
  /** Runs the Docker CLI against it and gives its standard output. */
  docker(args: readonly string[]): Promise<string>;
  /** What the state has there: URNs by Docker's ids; of a volume, its name is the id. */
  known: Map<string, string>;
}

/** Limits in milliseconds. A machine that is gone shall not hold up the update that makes it again. */
const localLimitMs = 60_000;
const machineLimitMs = 20_000;

/** A provider's input: Pulumi keeps what is no text as JSON, and wraps a secret. */
function inputOf<T>(value: unknown): T | undefined {
  const clear = (value as { plaintext?: string } | undefined)?.plaintext;
  const text = clear === undefined ? value : (JSON.parse(clear) as unknown);
  return (typeof text === "string" && text.startsWith("[") ? JSON.parse(text) : text) as T | undefined;
}

function thisComputer(): Engine {
  return { docker: (args) => exec("docker", args, { limitMs: localLimitMs }), known: new Map() };
}

/** The engine of a machine, reached as the stack's own provider for it does. */
function machineEngine(machine: string, host: string, sshOpts: readonly string[]): Engine {
  const { username, hostname } = new URL(host);
  const ssh = (command: string) => ["-F", "none", ...sshOpts, `${username}@${hostname}`, command];
  return {
    machine,
    docker: (args) => exec("ssh", ssh(shellCommand(["docker", ...args])), { cwd: root, limitMs: machineLimitMs }),
    known: new Map(),
  };
}

const onEngines = /^docker:index\/(container|network|volume):/;

/** The engines that a state names, this computer's first. */
export function enginesIn(state: State): [Engine, ...Engine[]] {
  const here = thisComputer();
  const machines = new Map<string, Engine>();
  for (const resource of resourcesIn(state)) {
    const { type, urn, id = "", provider = "" } = resource;
    const host = inputOf<string>(resource.inputs?.host);
    if (type === "pulumi:providers:docker" && host) {
      machines.set(
        `${urn}::${id}`,
        machineEngine(nameOf(resource), host, inputOf<string[]>(resource.inputs?.sshOpts) ?? []),
      );
    }
    if (onEngines.test(type)) (machines.get(provider) ?? here).known.set(id, urn);
  }
  return [here, ...machines.values()];
}

export const kinds = ["container", "network", "volume"] as const;
export type Kind = (typeof kinds)[number];

/** Something on a Docker engine. */
export interface DockerObject {
  kind: Kind;
  id: string;
  name: string;
  /** The stack that it belongs to; empty when it is none of Drover's. */
  stack: string;
  /** State folder of the clone that made it; empty on machines, and when an older version did. */
  clone: string;
}

const labels = '{{.Label "drover.stack"}}\t{{.Label "drover.clone"}}';
const list: Record<Kind, string[]> = {
  container: ["ps", "--all", "--no-trunc", "--format", `{{.ID}}\t{{.Names}}\t${labels}`],
  network: ["network", "ls", "--no-trunc", "--format", `{{.ID}}\t{{.Name}}\t${labels}`],
  volume: ["volume", "ls", "--format", `{{.Name}}\t{{.Name}}\t${labels}`],
};
const remove: Record<Kind, string[]> = {
  container: ["rm", "--force", "--volumes"],
  network: ["network", "rm"],
  volume: ["volume", "rm", "--force"],
};

export async function listObjects(engine: Engine, kind: Kind): Promise<DockerObject[]> {
  const lines = (await engine.docker(list[kind])).split("\n").filter((line) => line !== "");
  return lines.map((line) => {
    const [id = "", name = "", stack = "", clone = ""] = line.split("\t");
    return { kind, id, name, stack, clone };
  });
}

/** Removes things of an engine: containers first, since they hold on to the others. */
export async function removeObjects(engine: Engine, things: readonly DockerObject[]): Promise<void> {
  for (const kind of kinds) {
    const ids = things.filter((thing) => thing.kind === kind).map(({ id }) => id);
    if (ids.length > 0) await engine.docker([...remove[kind], ...ids]);
  }
}
