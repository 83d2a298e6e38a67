import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { freePort } from "@drover/lib/test/port";
import { ServerProcess } from "@drover/lib/test/server-process";
import { waitFor, waitForStatus } from "@drover/lib/test/wait";
import { afterAll, onTestFailed } from "vitest";
import { bundle } from "../../../cli/images/bundle";

export const directory = mkdtempSync(join(tmpdir(), "fuzz-"));
const started: Service[] = [];

afterAll(async () => {
  await Promise.all(started.map((service) => service.end("SIGKILL")));
  rmSync(directory, { recursive: true });
});

/** A service from services/, bundled with probe.ts and run with its image's heap limits. */
export class Service extends ServerProcess {
  /** @param readyPath returns 200 once the service is ready */
  static async start(
    name: string,
    readyPath: string,
    settings: (port: number) => { args?: string[]; environment?: Record<string, string> },
  ): Promise<Service> {
    const [folder, entry] = [resolve("services", name), join(directory, `${name}.ts`)];
    writeFileSync(entry, `import "${__dirname}/probe";\nimport "${folder}/main";\n`);
    await bundle({ [name]: entry }, directory);
    const heap = [`${folder}/Dockerfile`, `${folder}/start.sh`]
      .filter(existsSync)
      .flatMap((file) => readFileSync(file, "utf8").match(/--max-\w+-space-size=\d+/g) ?? []);
    const port = await freePort();
    const { args = [], environment = {} } = settings(port);
    const nodeArgs = ["--expose-gc", ...heap, join(directory, `${name}.cjs`), ...args];
    const service = new Service(name, port, nodeArgs, environment);
    started.push(service);
    onTestFailed(() => void process.stdout.write(service.recentErrors()));
    await waitForStatus(service.url + readyPath, 200, 60_000);
    return service;
  }

  /** @throws Error if the process has exited */
  async probe(): Promise<{ routes: string[]; memoryMb: number }> {
    const from = this.output.length;
    process.kill(this.pid, "SIGUSR2");
    return JSON.parse(
      await waitFor("the probe", () => /probe (\{"routes.*)\n/.exec(this.output.slice(from))?.[1], 30_000),
    );
  }

  /** The last errors in its log, including Node's crash output. */
  private recentErrors(): string {
    const lines = this.output.split("\n").filter((line) => !/^probe |"level":("info"|"warn"|30|40)/.test(line));
    return lines
      .slice(-20)
      .map((line) => line.slice(0, 1000))
      .join("\n");
  }
}
