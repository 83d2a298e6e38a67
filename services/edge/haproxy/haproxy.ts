import { problemsOf } from "../routes/problems";
import { frontendName } from "../routes/render";
import type { AppRoutes, PortRoute, Problem } from "../routes/types";
import { AppFilter } from "./app-filter";
import type { ConfigCheck } from "./config-check";
import { isPortFree } from "./free-ports";
import type { MasterSocket } from "./master-socket";
import type { RouteFiles } from "./route-files";
import { addCommands, type RuntimeChanges, runtimeChanges } from "./runtime-changes";

export interface Applied {
  /** What had to be done: nothing, servers changed at run time, or a reload. */
  by: "nothing" | "runtime" | "reload";
  problems: Problem[];
}

/** The HAProxy beside this edge: brings it to a set of routes with as little disturbance as the change allows. */
export class Haproxy {
  private applied: AppRoutes[] | undefined;
  private readonly filter: AppFilter;
  /** Servers in maintenance that still had connections when they were to be removed. */
  private leaving = new Set<string>();

  constructor(
    private readonly files: RouteFiles,
    private readonly master: MasterSocket,
    check: ConfigCheck,
  ) {
    this.filter = new AppFilter(async (apps) => check(this.files.configPath(await this.files.write(apps))));
  }

  /** @throws Error when HAProxy cannot be brought there; the files then hold what it runs with */
  async apply(wanted: readonly AppRoutes[]): Promise<Applied> {
    const free = await this.withoutTakenPorts(wanted, await this.ownFrontends());
    const known = this.filter.known(free.apps);
    const changes = this.applied && runtimeChanges(this.applied, known.apps);
    const by = changes && (await this.applyAtRunTime(changes, known.apps));
    if (by) return { by, problems: [...free.problems, ...known.problems] };
    const { apps, problems } = await this.filter.accepted(free.apps);
    await this.reload(apps);
    return { by: "reload", problems: [...free.problems, ...problems] };
  }

  /** Saves routes for an HAProxy that is not running. The next {@link apply} reloads it. */
  async saveForStart(wanted: () => Promise<readonly AppRoutes[]>): Promise<void> {
    // Before Marathon is read, which may fail: the saved routes may have been discarded.
    this.applied = undefined;
    const free = await this.withoutTakenPorts(await wanted(), new Set());
    const { apps } = await this.filter.accepted(free.apps);
    await this.files.select(await this.files.write(apps));
  }

  /** Undefined when HAProxy does not take the changes. */
  private async applyAtRunTime(changes: RuntimeChanges, apps: AppRoutes[]): Promise<Applied["by"] | undefined> {
    if (changes.added.length === 0 && changes.removed.length === 0) {
      await this.removeLeaving();
      return "nothing";
    }
    try {
      for (const added of changes.added) {
        const { commands, answer } = addCommands(added);
        await this.expect(commands, answer);
      }
      for (const id of changes.removed) {
        await this.expect([`disable server ${id}`], "");
        this.leaving.add(id);
      }
      await this.removeLeaving();
    } catch {
      // For instance an algorithm that takes no servers at run time, or a wrong option: a check and a reload tell which.
      this.applied = undefined;
      return undefined;
    }
    await this.files.select(await this.files.write(apps));
    this.applied = apps;
    return "runtime";
  }

  private async expect(commands: readonly string[], answer: string): Promise<void> {
    const given = await this.master.worker(...commands);
    if (given !== answer) throw new Error(`HAProxy answered '${commands.join("; ")}' with: ${given}`);
  }

  /** A server goes once its last connection has ended; a reload ends the matter as well. */
  private async removeLeaving(): Promise<void> {
    for (const id of this.leaving) {
      if ((await this.master.worker(`del server ${id}`)) === "Server deleted.") this.leaving.delete(id);
    }
  }

  /** When the reload fails the former files come back, so that a restart of HAProxy finds what it ran with. */
  private async reload(apps: AppRoutes[]): Promise<void> {
    const former = await this.files.current();
    const set = await this.files.write(apps);
    this.applied = undefined;
    await this.files.saveServerState(await this.master.worker("show servers state"));
    await this.files.select(set);
    try {
      await this.master.reload();
    } catch (error) {
      if (former !== undefined) await this.files.select(former);
      throw error;
    }
    this.applied = apps;
    this.leaving.clear();
  }

  /** A port that another program holds would make the whole reload fail, and `haproxy -c` does not see it. */
  private async withoutTakenPorts(
    wanted: readonly AppRoutes[],
    own: ReadonlySet<string>,
  ): Promise<{ apps: AppRoutes[]; problems: Problem[] }> {
    const taken = new Set<PortRoute>();
    for (const route of wanted.flatMap(({ ports }) => ports)) {
      if (!own.has(frontendName(route.port)) && !(await isPortFree(route.port))) taken.add(route);
    }
    const isFree = (route: PortRoute) => !taken.has(route);
    return {
      apps: wanted.map((app) => (app.ports.every(isFree) ? app : { ...app, ports: app.ports.filter(isFree) })),
      problems: wanted.flatMap((app) =>
        app.ports
          .filter((route) => taken.has(route))
          .flatMap(({ port }) =>
            problemsOf(app, `service port ${port} is not proxied: another program listens on it`, true),
          ),
      ),
    };
  }

  private async ownFrontends(): Promise<Set<string>> {
    if (!this.applied) return this.master.frontends();
    return new Set(this.applied.flatMap(({ ports }) => ports.map(({ port }) => frontendName(port))));
  }
}
