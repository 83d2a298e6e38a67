import { anyShell, findContainer } from "@drover/lib/mesos/task-shell";
import { agentFolder } from "../../components/core/ports";
import { shellCommand } from "../../operations/ssh/shell";

/** Runs "$@" where a task runs: in its container. A task without one runs on the slave itself, in its sandbox. */
const script = `task=$1 terminal=$2; shift 2
${findContainer}
[ -z "$container" ] || exec docker exec --interactive --tty="$terminal" "$container" "$@"
cd ${agentFolder}/slaves/*/frameworks/*/executors/"$task"/runs/latest && exec "$@"`;

/**
 * The line for a slave's shell that runs a command in a task: without a command a shell, with one argument a line for the
 * task's shell, with several these words as they are.
 */
export function lineInTask(taskId: string, command: readonly string[], hasTerminal: boolean): string {
  const words = command.length > 1 ? command : ["sh", "-c", command[0] ?? anyShell];
  return shellCommand(["sudo", "sh", "-c", script, "sh", taskId, String(hasTerminal), ...words]);
}
