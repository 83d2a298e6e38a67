import { tryExec } from "../host/exec";
import { installPackages } from "../host/packages";
import type { Step } from "./step";

/** The Debian package of each command that Drover runs. */
const packageOf: Readonly<Record<string, string>> = {
  ssh: "openssh-client",
  curl: "curl",
  openssl: "openssl",
  tar: "tar",
};

async function missing(): Promise<string[]> {
  const script = Object.keys(packageOf)
    .map((command) => `command -v ${command} >/dev/null || echo ${command}`)
    .join("; ");
  return ((await tryExec("sh", ["-c", script])) ?? "").split("\n").filter(Boolean);
}

/** Tools that a minimal system may lack. */
export const systemTools: Step = {
  name: "system tools",
  limitMinutes: 8,
  check: async () => (await missing()).length === 0,
  async apply(note) {
    const commands = await missing();
    const packages = [...commands.flatMap((command) => packageOf[command] ?? []), "ca-certificates"];
    note(`installing ${packages.join(", ")}`);
    await installPackages(commands.join(", "), packages, "only these");
  },
};
