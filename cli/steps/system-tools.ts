import { tryExec } from "../host/exec";
import { installPackages } from "../host/packages";
import type { SetUpStep } from "./step";

async function missing(commands: readonly string[]): Promise<string[]> {
  const script = commands.map((command) => `command -v ${command} >/dev/null || echo ${command}`).join("; ");
  return ((await tryExec("sh", ["-c", script])) ?? "").split("\n").filter(Boolean);
}

/**
 * A step that installs the commands that the host lacks.
 * @param packageOf the Debian package of each command
 * @param companions packages that are installed along with any of them
 */
function commandsStep(name: string, packageOf: Readonly<Record<string, string>>, companions: string[] = []): SetUpStep {
  return {
    name,
    limitMinutes: 8,
    check: async () => (await missing(Object.keys(packageOf))).length === 0,
    async apply(note) {
      const commands = await missing(Object.keys(packageOf));
      const packages = [...commands.flatMap((command) => packageOf[command] ?? []), ...companions];
      note(`installing ${packages.join(", ")}`);
      await installPackages(commands.join(", "), packages, "only these");
    },
  };
}

/** Tools that Drover runs, and that a minimal system may lack. */
export const systemTools: SetUpStep = commandsStep(
  "system tools",
  { ssh: "openssh-client", curl: "curl", openssl: "openssl", tar: "tar" },
  ["ca-certificates"],
);

/** Needed only by `drover test`. */
export const linters: SetUpStep = commandsStep("linters", { shellcheck: "shellcheck", pyflakes3: "pyflakes3" });
