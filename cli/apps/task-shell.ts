import { anyShell, findContainer } from "@drover/lib/mesos/task-shell";
import { shellCommand } from "@drover/lib/ssh/shell";
import { agentFolder } from "../../components/core/ports";

const executors = `${agentFolder}/slaves/*/frameworks/*/executors`;

/** Runs "$@" in a task's container, or in its sandbox if it has none. A pod's tasks have theirs below the executor's. */
const script = `task=$1 terminal=$2; shift 2
${findContainer}
[ -z "$container" ] || exec docker exec --interactive --tty="$terminal" "$container" "$@"
cd ${executors}/"$task"/runs/latest 2>/dev/null || cd ${executors}/*/runs/latest/tasks/"$task" || exit
exec "$@"`;

/**
 * The shell command for a slave that runs `command` in a task. No argument opens a shell, one is run by a shell, and
 * several are passed unchanged.
 */
export function lineInTask(taskId: string, command: readonly string[], hasTerminal: boolean): string {
  const words = command.length > 1 ? command : ["sh", "-c", command[0] ?? anyShell];
  return shellCommand(["sudo", "sh", "-c", script, "sh", taskId, String(hasTerminal), ...words]);
}
