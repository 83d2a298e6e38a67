import { poll } from "@drover/lib/poll";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { shellCommand, sudoScript } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Progress } from "../../operations/progress";
import { waitUntilStable } from "../../operations/quorum/stability";
import { packageFunctions } from "../../templates/machine/packages";
import { rebootCheck, rebootFlag, rebootPackages, rebootPending } from "./reboot-check";

/** How a machine of one role leaves and rejoins the cluster. */
export interface Maintenance {
  /** False if an operator has taken it out of service, which patching must not undo. */
  isInService(): Promise<boolean>;
  /** Resolves once it is safe to upgrade packages while the machine stays in service. */
  beforeUpgrade?(): Promise<void>;
  /** Resolves once the cluster can do without the machine. */
  takeOut(): Promise<void>;
  /** Shell commands that run directly before the reboot. */
  beforeReboot?: string;
  /** Resolves once the machine is healthy and in service. */
  putBack(): Promise<void>;
}

/** Runs a script as root, and returns its output. */
export type RootShell = (script: string, timeoutMs: number) => Promise<string>;

/** Uses a new connection for each script, because the machine reboots in between. */
export function rootShell(target: SshTarget): RootShell {
  return async (script, timeoutMs) => {
    const connection = await SshConnection.connect(target);
    try {
      return await connection.exec(sudoScript(script, "e"), timeoutMs);
    } catch (error) {
      // Omit the script, which would bury the cause.
      const cause = /(?:exited with code \d+: |(?=timed out after \d+ s$))(.+)$/s.exec((error as Error).message)?.[1];
      throw cause ? new Error(cause) : error;
    } finally {
      connection.close();
    }
  };
}

/** Exists while patching has a machine out of service, so that an interrupted run is finished by the next one. */
const unfinished = "/var/lib/drover/patching";

/** Lists the services that ran before an upgrade in service, until the machine has passed its health check. */
const unchecked = "/var/lib/drover/patching-services";

const shortTimeoutMs = 60_000;
const aptTimeoutMs = 30 * 60_000;

/** Sorts the machines that an interrupted run left unfinished first, so that no second one is put at risk. */
export async function unfinishedFirst<T>(machines: readonly T[], shellOf: (machine: T) => RootShell): Promise<T[]> {
  const first: T[] = [];
  for (const machine of machines) {
    // An unreachable machine is reported when its turn comes.
    const script = `ls ${unfinished} ${unchecked} 2>/dev/null || true`;
    const found = await shellOf(machine)(script, machineTimeout(shortTimeoutMs)).catch(() => "");
    if (found) first.push(machine);
  }
  return [...first, ...machines.filter((machine) => !first.includes(machine))];
}

/** It removes no package, and keeps changed configuration files. */
const upgrade =
  "apt-get upgrade -qy --with-new-pkgs -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold";

/** Downloads the upgrades while the machine is still in service. apt refuses that after an interrupted installation. */
const inspectScript = `${packageFunctions}finish_packages
apt-get update -qq --error-on=any >/dev/null
${upgrade} --download-only >/dev/null
${upgrade} --simulate | grep '^Inst ' || true
${rebootCheck}
[ ! -e ${unfinished} ] || echo unfinished
[ ! -e ${unchecked} ] || echo unchecked`;

/**
 * A unit of its own, so that a lost connection cannot interrupt dpkg. Where needrestart is installed, it would restart
 * Docker and the agent for a new library.
 */
const upgradeScript = `systemd-run --quiet --wait --collect --unit=drover-upgrade \\
  --setenv=DEBIAN_FRONTEND=noninteractive --setenv=NEEDRESTART_SUSPEND=1 ${upgrade} ||
  { journalctl --quiet --output=cat --lines=10 --unit=drover-upgrade >&2; exit 1; }`;

/** The list of an earlier run is kept, because a service that it broke is no longer running. */
const recordServices = `mkdir -p /var/lib/drover
[ -e ${unchecked} ] || systemctl list-units --type=service --state=running --plain --no-legend | cut -d' ' -f1 >${unchecked}`;

/** Services that are not enabled start on demand, and may exit. */
const stoppedServicesScript = `for unit in $(cat ${unchecked}); do
  [ "$(systemctl is-enabled "$unit" 2>/dev/null)" != enabled ] || systemctl is-active --quiet "$unit" || echo "stopped $unit"
done`;

const rebootMarker = "/run/drover-rebooting";

async function reboot(run: RootShell, before: string, timeoutSeconds: number): Promise<void> {
  const command = shellCommand(["sh", "-c", `${before}\nsystemctl reboot`]);
  // The delay lets this connection close first.
  await run(
    `touch ${rebootMarker}; systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms ${command}`,
    machineTimeout(shortTimeoutMs),
  );
  const isBack = () =>
    run(
      `[ ! -e ${rebootMarker} ]; systemctl is-active --quiet drover-boot.service`,
      machineTimeout(shortTimeoutMs),
    ).then(
      () => true,
      () => false,
    );
  if (!(await poll(isBack, { timeoutMs: timeoutSeconds * 1000, intervalMs: 2_000 }))) {
    throw new Error(`it has not finished booting ${timeoutSeconds} s after the reboot`);
  }
}

/** Packages such as keepalived and openssh-server restart their daemons, so SSH itself may fail for a moment. */
async function waitForServices(run: RootShell, timeoutSeconds: number): Promise<void> {
  const problems = async () => {
    const stopped =
      (await run(stoppedServicesScript, machineTimeout(shortTimeoutMs))).match(/(?<=^stopped ).+/gm) ?? [];
    return stopped.map((unit) => `${unit} has not been running since the upgrade; see \`journalctl -u ${unit}\``);
  };
  await waitUntilStable(() => problems().catch(({ message }: Error) => [message]), timeoutSeconds * 1000);
}

/**
 * Installs a machine's pending package upgrades. The machine is taken out of service and rebooted only for the kernel,
 * Docker, GlusterFS or Debian's reboot flag. It is safe to repeat after an interruption.
 * @param timeoutSeconds of the reboot, and of the restart of upgraded services
 */
export async function patchMachine(
  run: RootShell,
  maintenance: Maintenance,
  timeoutSeconds: number,
  progress: Progress,
): Promise<void> {
  progress("checking for package upgrades");
  const lines = (await run(inspectScript, machineTimeout(aptTimeoutMs))).split("\n");
  const packages = lines.flatMap((line) => /^Inst (\S+)/.exec(line)?.[1] ?? []);
  const upgrading = `upgrading ${packages.length} ${packages.length === 1 ? "package" : "packages"}`;
  const disruptive = packages.filter((name) => rebootPackages.test(name));
  const upgradesInService = disruptive.length === 0 && !lines.includes(rebootPending);
  let needsReboot = !upgradesInService;

  if (upgradesInService && packages.length > 0) {
    await maintenance.beforeUpgrade?.();
    progress(`${upgrading} while it stays in service`);
    const printed = await run(`${recordServices}\n${upgradeScript}\n${rebootCheck}`, machineTimeout(aptTimeoutMs));
    needsReboot = printed.split("\n").includes(rebootPending);
  }

  const returnsToService = lines.includes("unfinished") || (needsReboot && (await maintenance.isInService()));
  if (needsReboot) {
    progress(disruptive.length > 0 ? `needs a reboot for ${disruptive.join(", ")}` : "has a pending reboot");
    if (returnsToService)
      await run(`install -D /dev/null ${unfinished}; sync ${unfinished}`, machineTimeout(shortTimeoutMs));
    await maintenance.takeOut();
    if (!upgradesInService && packages.length > 0) {
      progress(upgrading);
      await run(`touch ${rebootFlag}\n${upgradeScript}`, machineTimeout(aptTimeoutMs));
    }
    progress("rebooting");
    await reboot(run, maintenance.beforeReboot ?? "", timeoutSeconds);
  }

  const isUnchecked = lines.includes("unchecked") || (upgradesInService && packages.length > 0);
  if (isUnchecked) {
    progress("checking its services");
    await waitForServices(run, timeoutSeconds);
  }
  // For a machine that stayed in service, this is only its role's health gate.
  if (returnsToService || (isUnchecked && (await maintenance.isInService()))) await maintenance.putBack();
  if (returnsToService || isUnchecked) await run(`rm -f ${unfinished} ${unchecked}`, machineTimeout(shortTimeoutMs));
  progress("up to date");
}
