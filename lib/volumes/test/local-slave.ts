import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import type { Member } from "../../http/tunnel";
import type { Shell, VolumeHost } from "../copy";

/**
 * A slave whose commands run on the host, as the test's user.
 * @param rewrite changes each command before it runs, to inject faults
 */
export function localSlave(member: Member, agentFolder: string, rewrite = (command: string) => command): VolumeHost {
  const connect = async (): Promise<Shell> => {
    const closing: (() => void)[] = [];
    return {
      async exec(command, timeout, input, output) {
        const child = spawn("bash", ["-c", `sudo() { "$@"; }; ${rewrite(command)}`], { timeout });
        closing.push(() => child.stdout.destroy());
        const exited = new Promise((resolve) => child.on("close", resolve));
        child.stdin.on("error", () => {});
        if (input) input.pipe(child.stdin);
        else child.stdin.end();
        if (output) child.stdout.pipe(output);
        const stdout = output ? "" : text(child.stdout).catch(() => "");
        const [code, out, stderr] = await Promise.all([exited, stdout, text(child.stderr)]);
        if (code !== 0)
          throw new Error(`\`${command}\` on ${member.hostname} exited with code ${code}: ${stderr.trim()}`);
        return out;
      },
      close() {
        for (const close of closing) close();
      },
    };
  };
  return { ...member, agentFolder, connect };
}
