import type { Pod } from "@drover/lib/marathon/pod-types";
import { containersOf, type Service, type ServiceContainer } from "@drover/lib/marathon/services";
import { anyShell, findContainer } from "@drover/lib/mesos/task-shell";
import { sudoScript } from "@drover/lib/ssh/shell";
import type { Command } from "commander";
import { agentFolder } from "../../components/core/ports";
import { findApp, findInstance } from "../apps/find";
import { type RunningCluster, withCluster } from "../cluster/cluster";
import { slaveLogin } from "../cluster/slave";
import { sshInTerminal } from "../cluster/ssh-terminal";
import { environmentOption, examples, exitsWith } from "../command-line";

const executors = `${agentFolder}/slaves/*/frameworks/*/executors`;

/** Runs "$@" in a task's container, or in its sandbox if it has none. A pod's tasks have theirs below the executor's. */
const script = `task=$1 terminal=$2; shift 2
${findContainer}
[ -z "$container" ] || exec docker exec --interactive --tty="$terminal" "$container" "$@"
cd ${executors}/"$task"/runs/latest 2>/dev/null || cd ${executors}/*/runs/latest/tasks/"$task" || exit
exec "$@"`;

export function addExec(drover: Command): void {
  drover
    .command("exec")
    .description("Open a shell in a running instance of an app or a pod, or run a command there.")
    .argument("<app>", "the id of an app or a pod")
    .argument("[command...]", "after --; one argument is run by a shell, and several are passed unchanged")
    .option("--instance <id>", "an instance, as `drover logs` names it (default: the oldest)")
    .option("--container <name>", "a container of a pod (default: the first)")
    .addOption(environmentOption())
    .addHelpText(
      "after",
      examples("exec demo-nginx", "exec demo-nginx -- nginx -v", "exec demo-nginx -- 'ls /etc | wc -l'"),
    )
    .action(exitsWith(execute));
}

interface ExecOptions {
  environment: string;
  instance?: string;
  container?: string;
}

function execute(name: string, command: readonly string[], options: ExecOptions): Promise<number> {
  const { environment } = options;
  return withCluster(environment, async (cluster) => {
    const { taskId, host } = chooseTask(cluster, await findApp(cluster.marathon, name), options);
    const hasTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true;
    const line = lineInTask(taskId, command, hasTerminal);
    return sshInTerminal(environment, cluster.outputs, await slaveLogin(cluster, host), { line, hasTerminal });
  });
}

/** @throws Error unless the options match a running task */
function chooseTask(cluster: RunningCluster, service: Service, { instance, container }: ExecOptions): ServiceContainer {
  const name = service.id.slice(1);
  const names = (service.pod?.spec as Pod | undefined)?.containers.map((each) => each.name);
  if (container !== undefined && !names?.includes(container)) {
    const known = names ? `Its containers are: ${names.join(", ")}` : "It is an app, and only pods have containers";
    throw new Error(`${name} has no container ${container}. ${known}`);
  }
  const instanceId = instance === undefined ? undefined : findInstance(cluster, service, instance).id;
  const candidates = containersOf(service).filter(
    (each) => (instanceId ?? each.instanceId) === each.instanceId && (container ?? each.name) === each.name,
  );
  const running = candidates.filter(({ state }) => state === "TASK_RUNNING");
  // The prefix of a pod's log line names the container too.
  const task = running.find((each) => each.taskId === instance || instance?.endsWith(`/${each.name}`)) ?? running[0];
  if (task) return task;
  const what = container ? `container ${container}` : `instance${instance ? ` ${instance}` : ""}`;
  throw new Error(`${name} has no running ${what}. See \`drover apps\` and \`drover logs ${name}\``);
}

/**
 * The shell command for a slave that runs `command` in a task. No argument opens a shell, one is run by a shell, and
 * several are passed unchanged.
 */
export function lineInTask(taskId: string, command: readonly string[], hasTerminal: boolean): string {
  const words = command.length > 1 ? command : ["sh", "-c", command[0] ?? anyShell];
  return sudoScript(script, "", [taskId, String(hasTerminal), ...words]);
}
