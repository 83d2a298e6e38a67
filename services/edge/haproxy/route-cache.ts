import { isPortFree } from "@drover/lib/free-port";
import type { Logger } from "@drover/lib/log";
import type { ConfigCheck } from "./config-check";
import type { MasterSocket } from "./master-socket";
import type { RouteFiles } from "./route-files";

/** How long HAProxy may be down before the files are suspected. Probing its ports earlier could disturb a normal start. */
const DOWN_GRACE_MS = 5_000;

/**
 * Treats the generated files as a cache. They let HAProxy serve apps before Marathon answers, and they are discarded when
 * HAProxy cannot start with them.
 */
export class RouteCache {
  private downSince: number | undefined;

  constructor(
    private readonly files: RouteFiles,
    private readonly master: MasterSocket,
    private readonly check: ConfigCheck,
    private readonly log: Logger,
  ) {}

  /**
   * Run at startup: another release may have written the files, or a power cut may have damaged them. The files of a
   * running HAProxy are kept. The error may be in a haproxy.cfg or an edge image that is about to be rolled back.
   */
  async prepare(): Promise<void> {
    await this.files.prepare();
    if (await this.master.isRunning()) return;
    await this.discardFor(await this.check(this.files.configPath()));
  }

  /**
   * While HAProxy stays down, checks the files again and has them regenerated. Regenerating also repairs what the checks
   * cannot see, such as routes that only the haproxy.cfg of another release rejects.
   * @throws Error when HAProxy is not running
   */
  async requireRunningProxy(regenerate: () => Promise<void>): Promise<void> {
    if (await this.master.isRunning()) {
      this.downSince = undefined;
      return;
    }
    this.downSince ??= Date.now();
    if (Date.now() - this.downSince >= DOWN_GRACE_MS) {
      const problem = (await this.check(this.files.configPath())) ?? (await this.portConflict());
      // If HAProxy has started meanwhile, the ports are its own.
      if (!(await this.master.isRunning())) await this.discardFor(problem);
      this.downSince = Date.now();
      await regenerate();
    }
    throw new Error("HAProxy is not running");
  }

  /** `haproxy -c` binds no ports, so it does not detect this. */
  private async portConflict(): Promise<string | undefined> {
    for (const port of await this.files.boundPorts()) {
      if (!(await isPortFree(port))) return `another program listens on service port ${port}`;
    }
    return undefined;
  }

  private async discardFor(problem: string | undefined): Promise<void> {
    if (problem === undefined) return;
    this.log.warn({ reason: problem }, "HAProxy cannot start with the saved routes; discarding them");
    await this.files.reset();
  }
}
