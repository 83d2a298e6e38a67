import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { packageRoot } from "@drover/lib/roots";
import type { BuildHost } from "./host";

/** The Go release that is downloaded if PATH has none that is as new. It must satisfy the go.mod files. */
const goVersion = "1.26.8";

const minutesMs = 60_000;

/** Keeps Go's caches inside Drover's, and writable, so that deleting that folder removes everything. */
export function goCaches(cacheDir: string): Record<string, string> {
  return {
    GOFLAGS: "-buildvcs=false -modcacherw",
    GOMODCACHE: join(cacheDir, "go", "mod"),
    GOCACHE: join(cacheDir, "go", "build"),
  };
}

/** "go version go1.24.3 linux/amd64" -> [1, 24]; undefined for anything else. */
export function parseGoVersion(text: string): [number, number] | undefined {
  const match = /\bgo(\d+)\.(\d+)/.exec(text);
  return match ? [Number(match[1]), Number(match[2])] : undefined;
}

function isNewEnough(text: string): boolean {
  const found = parseGoVersion(text);
  const wanted = parseGoVersion(`go${goVersion}`);
  if (!found || !wanted) return false;
  return found[0] > wanted[0] || (found[0] === wanted[0] && found[1] >= wanted[1]);
}

/**
 * Finds a Go compiler that can build Pulumi. If the one on PATH is too old, the distribution's Go downloads a newer
 * release from the module proxy.
 */
export async function findGo({ cacheDir, exec, tryExec, installPackages, note }: BuildHost): Promise<string> {
  const onPath = await tryExec("go", ["version"]);
  if (onPath && isNewEnough(onPath)) return "go";

  const modules = join(cacheDir, "go", "mod");
  const toolchain = join(modules, "golang.org", `toolchain@v0.0.1-go${goVersion}.${goPlatform()}`);
  const binary = join(toolchain, "bin", "go");
  if (existsSync(binary) && (await tryExec(binary, ["version"]))) return binary;

  if (onPath === undefined) {
    note("installing the distribution's Go, to download a newer release");
    await installPackages("Go", ["golang-go", "ca-certificates"], "only these");
  }
  note(`fetching Go ${goVersion} from the module proxy`);
  await exec("go", ["mod", "download", `golang.org/toolchain@v0.0.1-go${goVersion}.${goPlatform()}`], {
    timeoutMs: 5 * minutesMs,
    env: { GOMODCACHE: modules, GOFLAGS: "-modcacherw", GO111MODULE: "on" },
    cwd: "/",
  });
  // Module archives do not preserve the executable bit.
  await exec("chmod", ["-R", "u+x", join(toolchain, "bin"), join(toolchain, "pkg", "tool")], { timeoutMs: 60_000 });
  return binary;
}

function goPlatform(): string {
  return `${process.platform}-${process.arch === "x64" ? "amd64" : process.arch}`;
}

/** Builds the tool that a module in offline/ names. Go verifies every download against the module's go.sum. */
async function buildTool(host: BuildHost, go: string, module: string, output: string, version: string): Promise<void> {
  const cwd = join(packageRoot, "offline", module);
  const tool = (await readFile(join(cwd, "go.mod"), "utf8")).match(/^tool (\S+)/m)?.[1];
  if (!tool) throw new Error(`offline/${module}/go.mod has no tool line`);
  const flags = `-s -w -X github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=v${version}`;
  // The linker strips debug information, so generating it would waste time.
  await host.exec(go, ["build", "-gcflags=all=-dwarf=false", "-ldflags", flags, "-o", output, tool], {
    cwd,
    timeoutMs: 15 * minutesMs,
    env: { GOTOOLCHAIN: "local", CGO_ENABLED: "0", ...goCaches(host.cacheDir) },
  });
}

/** Builds the Pulumi CLI and its Node.js language host into a folder, for hosts that cannot download the release. */
export async function buildPulumi(host: BuildHost, version: string, folder: string): Promise<void> {
  const go = await findGo(host);
  host.note("building the CLI from Go modules (2 to 4 min on 2 cores)");
  await buildTool(host, go, "pulumi", join(folder, "pulumi"), version);
  host.note("building the Node.js language host from Go modules");
  await buildTool(host, go, "language-nodejs", join(folder, "pulumi-language-nodejs"), version);
}
