import { shellCommand } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { responseFrom } from "@drover/lib/waits";
import { quickKeyExchange } from "../../operations/docker/ssh-connection";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { exec } from "../host/exec";
import { root } from "../host/paths";
import { nameOf, resourcesIn, type State } from "./state";

/** A Docker engine that a stack uses: the host's, or a core machine's. */
export interface Engine {
  /** Undefined for the host. */
  machine?: string;
  /** Runs the Docker CLI against it and returns its standard output. */
  docker(args: readonly string[]): Promise<string>;
  /** The URNs of the state's resources on this engine, by Docker id. A volume's id is its name. */
  known: Map<string, string>;
}

/** A missing machine must not delay the update that recreates it for long. */
const localTimeoutMs = 60_000;
const remoteTimeoutMs = 20_000;

/** Decodes a provider's input. Pulumi stores lists as JSON text, and may wrap them as secrets. */
function inputOf<T>(value: unknown): T | undefined {
  const clear = (value as { plaintext?: string } | undefined)?.plaintext;
  const text = clear === undefined ? value : (JSON.parse(clear) as unknown);
  return (typeof text === "string" && text.startsWith("[") ? JSON.parse(text) : text) as T | undefined;
}

function hostEngine(): Engine {
  return { docker: (args) => exec("docker", args, { timeoutMs: localTimeoutMs }), known: new Map() };
}

/** A machine's engine, reached with the SSH options of the stack's provider for it. */
function machineEngine(machine: string, host: string, sshOpts: readonly string[]): Engine {
  const { username, hostname } = new URL(host);
  const ssh = (command: string) => ["-F", "none", ...sshOpts, ...quickKeyExchange, `${username}@${hostname}`, command];
  return {
    machine,
    docker: (args) =>
      responseFrom(
        machine,
        exec("ssh", ssh(shellCommand(["docker", ...args])), { cwd: root, timeoutMs: machineTimeout(remoteTimeoutMs) }),
      ),
    known: new Map(),
  };
}

const onEngines = /^docker:index\/(container|network|volume):/;

/** The engines in a state, starting with the host's. */
export function enginesIn(state: State): [Engine, ...Engine[]] {
  const local = hostEngine();
  const machines = new Map<string, Engine>();
  for (const resource of resourcesIn(state)) {
    const { type, urn, id = "", provider = "" } = resource;
    const host = inputOf<string>(resource.inputs?.host);
    // A provider without SSH options has its address from DOCKER_HOST: that engine builds images, and is no machine.
    const sshOpts = type === "pulumi:providers:docker" ? inputOf<string[]>(resource.inputs?.sshOpts) : undefined;
    if (sshOpts && host?.startsWith("ssh://"))
      machines.set(`${urn}::${id}`, machineEngine(nameOf(resource), host, sshOpts));
    if (onEngines.test(type)) (machines.get(provider) ?? local).known.set(id, urn);
  }
  return [local, ...machines.values()];
}

/** Whether a stack has machines on the host's engine, or may have left some there. Other stacks need no Docker to be destroyed. */
export function usesHostEngine(environment: Environment, state: State): boolean {
  return cloudFacts(environment).isSingleHost === true || enginesIn(state)[0].known.size > 0;
}

export const kinds = ["container", "network", "volume"] as const;
export type Kind = (typeof kinds)[number];

export interface DockerObject {
  kind: Kind;
  id: string;
  name: string;
  /** The stack that it belongs to; empty if Drover did not create it. */
  stack: string;
  /** The state directory of the project that created it. Empty on machines and for older releases. */
  project: string;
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
    const [id = "", name = "", stack = "", project = ""] = line.split("\t");
    return { kind, id, name, stack, project };
  });
}

/** Removes containers first, since they keep networks and volumes in use. */
export async function removeObjects(engine: Engine, objects: readonly DockerObject[]): Promise<void> {
  for (const kind of kinds) {
    const ids = objects.filter((object) => object.kind === kind).map(({ id }) => id);
    if (ids.length > 0) await engine.docker([...remove[kind], ...ids]);
  }
}
