import { SshConnection } from "@drover/lib/ssh/connection";
import { machineTimeout, useReadyTimeout } from "@drover/lib/ssh/timeouts";
import { ownLogin } from "../../../components/clouds/machines/login";
import type { Environment, PlannedMachine } from "../../../stacks/environment";
import type { Finding } from "../../terminal/format";

/** Prints a machine's facts, one per line. */
const factCommands = [
  '. /etc/os-release; echo "$ID $VERSION_ID"',
  "awk '/^MemTotal/ { print int($2 / 1024) }' /proc/meminfo",
  "uname -m",
  "findmnt -n -o TARGET --target /disk/ssd 2>/dev/null || echo /",
  'if [ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null; then echo root; else echo "no root"; fi',
];

const timeoutMs = 15_000;

/** The operating systems that set-up is tested on. */
const systems = ["debian 12", "debian 13"];

const minimumMemoryMb = { core: 3_000, slave: 1_000 };

function problemsOf(answers: readonly string[], { role }: PlannedMachine, wantsDisk: boolean): string[] {
  const [system = "", memory = "", architecture = "", disk = "", rights = ""] = answers;
  const least = minimumMemoryMb[role];
  return [
    ...(systems.includes(system) ? [] : [`it runs ${system}, but only ${systems.join(" and ")} are supported`]),
    ...(architecture === "x86_64" ? [] : [`its architecture is ${architecture}, but the images need x86_64`]),
    ...(Number(memory) >= least ? [] : [`it has ${memory} MB of memory, but needs ${least} MB`]),
    ...(rights === "root" ? [] : ["the user needs passwordless sudo"]),
    ...(wantsDisk && role === "core" && disk === "/"
      ? ["the shared volume needs a separate disk: mount one at /disk/ssd, or set sharedVolume.enabled to false"]
      : []),
  ];
}

async function checkMachine(environment: Environment, machine: PlannedMachine): Promise<Finding> {
  const what = `${machine.hostname} ${machine.address}`;
  const login = ownLogin(environment, machine);
  try {
    const connection = await SshConnection.connect(login);
    try {
      const answers = (await connection.exec(factCommands.join("\n"), machineTimeout(timeoutMs))).trim().split("\n");
      const problems = problemsOf(answers, machine, environment.sharedVolume.enabled);
      if (problems.length > 0) return { what, ok: false, text: problems.join("; ") };
      return { what, ok: true, text: `${answers[0]}, ${answers[1]} MB of memory` };
    } finally {
      connection.close();
    }
  } catch (error) {
    return { what, ok: false, text: (error as Error).message };
  }
}

/** Logs in to all of an environment's machines in parallel and reports their problems. It changes nothing. */
export function checkExistingServers(environment: Environment): Promise<Finding[]> {
  useReadyTimeout(environment.readyTimeoutSeconds);
  return Promise.all([...environment.core, ...environment.slaves].map((machine) => checkMachine(environment, machine)));
}
