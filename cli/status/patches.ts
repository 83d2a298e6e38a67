import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { rebootCheck, rebootPending } from "../patch/reboot-check";
import type { Finding } from "../terminal/format";

/** How current one machine's software is. */
export interface PatchState {
  /** The patch levels of the running core services. Images from `drover:images` and older releases have none. */
  levels: string[];
  needsReboot: boolean;
}

/** Parses one patch level on each line, followed by the output of {@link rebootCheck}. */
export function parsePatchState(printed: string): PatchState {
  const lines = printed.split("\n");
  return { levels: lines.filter((line) => /^\d{4}-/.test(line)), needsReboot: lines.includes(rebootPending) };
}

/** Limits the SSH handshakes that compete with the health checks for the host's CPU. */
const concurrency = 4;

interface Machine {
  hostname: string;
  /** Undefined if it did not respond in time. */
  patches?: PatchState;
}

/** Checks as many machines as the time allows. */
export async function checkPatchStates(targets: readonly SshTarget[], until: number): Promise<Machine[]> {
  const check = async (target: SshTarget) => {
    const connection = await SshConnection.connect(target, until - Date.now());
    return parsePatchState(await connection.exec(rebootCheck, until - Date.now()).finally(() => connection.close()));
  };
  const states = new Map<SshTarget, PatchState | undefined>();
  const queue = [...targets];
  const work = async () => {
    for (let target = queue.shift(); target && Date.now() < until; target = queue.shift()) {
      states.set(target, await check(target).catch(() => undefined));
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return targets.map((target) => ({ hostname: target.hostname, patches: states.get(target) }));
}

const warnAfterDays = 30;

/** The age of the oldest running image, and pending reboots. They are only warnings, because the cluster works. */
export function patchFindings(stack: string, machines: readonly Machine[], now: Date): Finding[] {
  if (!machines.some(({ patches }) => patches)) return [];
  const [level] = machines.flatMap(({ patches }) => patches?.levels ?? []).sort();
  const days = level ? Math.max(0, Math.floor((now.getTime() - new Date(level).getTime()) / 86_400_000)) : undefined;
  const pending = machines.filter(({ patches }) => patches?.needsReboot).map(({ hostname }) => hostname);
  const unchecked = machines.filter(({ patches }) => !patches).length;
  const isWarning = days === undefined || days > warnAfterDays || pending.length > 0;
  const facts = [
    level ? `${level.slice(0, 10)}, ${days} ${days === 1 ? "day" : "days"} old` : "unknown",
    ...(pending.length > 0 ? [`reboot pending on ${pending.join(", ")}`] : []),
    ...(unchecked > 0 ? [`${unchecked} of ${machines.length} machines not checked`] : []),
  ];
  const text = `${facts.join("; ")}${isWarning ? `. Run \`drover patch ${stack}\`` : ""}`;
  return [{ what: "patch level", ok: true, ...(isWarning && { isWarning }), text }];
}
