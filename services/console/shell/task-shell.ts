import { randomUUID } from "node:crypto";
import { anyShell, findContainer } from "@drover/lib/mesos/task-shell";
import type { CommandInfo } from "@drover/lib/mesos/types";
import { httpRequest } from "../service-client";
import { startHelper } from "./helper-task";
import { Terminal } from "./terminal";

export interface TaskAgent {
  id: string;
  /** The base URL of the agent's API. */
  url: string;
}

/** Part of an agent's `/state`. */
interface AgentState {
  frameworks: {
    executors: {
      container: string;
      id: string;
      tasks: { id: string; container?: { type: string; mesos?: { image?: object } } }[];
    }[];
  }[];
}

/** An environment variable that identifies all processes started by a shell in a Docker container. */
const mark = "DROVER_SHELL";

/**
 * Docker leaves exec'd processes running when its client exits. This sends them SIGHUP, as closing a terminal would,
 * so processes under `nohup` survive.
 */
const hangUpOnExit = `trap 'for each in $(grep -lsxz "${mark}=$1" /proc/[0-9]*/environ); do
  each=\${each#/proc/}; kill -HUP "\${each%/environ}"
done; exit' TERM
sleep infinity & wait`;

const inDocker = `task=$1; ${findContainer}
[ -n "$container" ] || { echo "The task's Docker container no longer exists."; exit 1; }
exec docker exec --interactive --tty --env TERM --env "${mark}=$2" "$container" sh -c '${anyShell}'`;

const script = (text: string, ...words: string[]): CommandInfo => ({
  shell: false,
  value: "/bin/sh",
  arguments: ["sh", "-c", text, "sh", ...words],
  environment: { variables: [{ name: "TERM", value: "xterm-256color" }] },
});

/**
 * Opens a shell in a task through the agent API. Mesos supports this only for its own containers, so for a Docker task
 * the session starts in a helper task and runs `docker exec` from there. The shell exits with the task.
 * @param master the URL of any master
 * @throws Error with a reason for the user
 */
export async function openShell(master: string, { id, url }: TaskAgent, taskId: string): Promise<Terminal> {
  const { frameworks } = JSON.parse((await httpRequest(new URL("/state", url))).body) as AgentState;
  const executors = frameworks.flatMap(({ executors }) => executors);
  const executor = executors.find(({ tasks }) => tasks.some((task) => task.id === taskId));
  if (!executor) throw new Error("the instance is no longer running on its slave");
  const open = (parent: string, command: CommandInfo) =>
    Terminal.open(`${url}/api/v1`, { value: randomUUID(), parent: { value: parent } }, command);
  const { container } = executor.tasks.find((task) => task.id === taskId) ?? {};
  // A pod's executor runs its containers with Docker if they have an image, and each in a directory of its own.
  if (container?.type !== "DOCKER" && !container?.mesos?.image)
    return open(
      executor.container,
      executor.id === taskId ? script(anyShell) : script(`cd "tasks/$1"; ${anyShell}`, taskId),
    );
  const helper = await startHelper(master, id, hangUpOnExit);
  try {
    const terminal = await open(helper.containerId, script(inDocker, taskId, helper.id));
    terminal.onEnd(helper.end);
    return terminal;
  } catch (error) {
    helper.end();
    throw error;
  }
}
