import { poll } from "@drover/lib/poll";
import type { Progress } from "../progress";
import { SshConnection, type SshTarget } from "../ssh/connection";
import { shellCommand } from "../ssh/shell";
import { rebootCheck, rebootFlag, rebootPending } from "./reboot-check";

/** How a machine of one role leaves and rejoins the cluster. */
export interface Maintenance {
  /** False if an operator has taken it out of service, which patching must not undo. */
  isInService(): Promise<boolean>;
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
      return await connection.exec(shellCommand(["sudo", "sh", "-ec", script]), timeoutMs);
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

const shortTimeoutMs = 60_000;
const aptTimeoutMs = 30 * 60_000;

/** Sorts the machines that an interrupted run left out of service first, so that no second one is taken out. */
export async function unfinishedFirst<T>(machines: readonly T[], shellOf: (machine: T) => RootShell): Promise<T[]> {
  const first: T[] = [];
  for (const machine of machines) {
    // An unreachable machine is reported when its turn comes.
    const found = await shellOf(machine)(`ls ${unfinished}`, shortTimeoutMs).catch(() => "");
    if (found) first.push(machine);
  }
  return [...first, ...machines.filter((machine) => !first.includes(machine))];
}

/** It removes no package, and keeps changed configuration files. */
const upgrade =
  "apt-get upgrade -qy --with-new-pkgs -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold";

/** Downloads the upgrades while the machine is still in service. */
const inspectScript = `apt-get update -qq --error-on=any >/dev/null
${upgrade} --download-only >/dev/null
${upgrade} --simulate | grep '^Inst ' || true
${rebootCheck}
[ ! -e ${unfinished} ] || echo unfinished`;

/** A unit of its own, so that a lost connection cannot interrupt dpkg. */
const upgradeScript = `touch ${rebootFlag}
systemd-run --quiet --wait --collect --unit=drover-upgrade --setenv=DEBIAN_FRONTEND=noninteractive ${upgrade} ||
  { journalctl --quiet --output=cat --lines=10 --unit=drover-upgrade >&2; exit 1; }`;

const rebootMarker = "/run/drover-rebooting";

async function reboot(run: RootShell, before: string, timeoutSeconds: number): Promise<void> {
  const command = shellCommand(["sh", "-c", `${before}\nsystemctl reboot`]);
  // The delay lets this connection close first.
  await run(
    `touch ${rebootMarker}; systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms ${command}`,
    shortTimeoutMs,
  );
  const isBack = () =>
    run(`[ ! -e ${rebootMarker} ]; systemctl is-active --quiet drover-boot.service`, shortTimeoutMs).then(
      () => true,
      () => false,
    );
  if (!(await poll(isBack, { timeoutMs: timeoutSeconds * 1000, intervalMs: 2_000 }))) {
    throw new Error(`it has not finished booting ${timeoutSeconds} s after the reboot`);
  }
}

/**
 * Installs a machine's pending package upgrades and reboots it, while it is out of service. A machine with nothing
 * pending is left running. It is safe to repeat after an interruption.
 * @param timeoutSeconds of the reboot
 */
export async function patchMachine(
  run: RootShell,
  maintenance: Maintenance,
  timeoutSeconds: number,
  progress: Progress,
): Promise<void> {
  progress("checking for package upgrades");
  const lines = (await run(inspectScript, aptTimeoutMs)).split("\n");
  const packages = lines.filter((line) => line.startsWith("Inst ")).length;
  const needsReboot = packages > 0 || lines.includes(rebootPending);
  const returnsToService = lines.includes("unfinished") || (needsReboot && (await maintenance.isInService()));
  if (needsReboot) {
    if (returnsToService) await run(`install -D /dev/null ${unfinished}; sync ${unfinished}`, shortTimeoutMs);
    await maintenance.takeOut();
    if (packages > 0) {
      progress(`upgrading ${packages} ${packages === 1 ? "package" : "packages"}`);
      await run(upgradeScript, aptTimeoutMs);
    }
    progress("rebooting");
    await reboot(run, maintenance.beforeReboot ?? "", timeoutSeconds);
  }
  if (returnsToService) {
    await maintenance.putBack();
    await run(`rm ${unfinished}`, shortTimeoutMs);
  }
  progress("up to date");
}
