import { isPortFree } from "@drover/lib/free-port";
import { frontendName } from "../routes/render";
import type { AppRoutes, PortRoute, Problem } from "../routes/types";
import { problemsOf } from "../routes/types";
import { virtualListeners } from "../routes/virtual-frontends";
import { type Acceptable, AppFilter, type CheckApps } from "./app-filter";
import type { ConfigCheck } from "./config-check";
import type { MasterSocket } from "./master-socket";
import type { RouteFiles } from "./route-files";
import { addCommands, type RuntimeChanges, runtimeChanges } from "./runtime-changes";

export interface Applied {
  /** How the change was applied. */
  by: "nothing" | "runtime" | "reload";
  /** What is served now. */
  apps: AppRoutes[];
  problems: Problem[];
}

/** Applies routes to the local HAProxy with as little disruption as the change allows. */
export class Haproxy {
  private applied: AppRoutes[] | undefined;
  /** The HAProxy that has {@link applied}. */
  private instance: string | undefined;
  private readonly filter: AppFilter;
  /** For {@link screen}. A filter forgets the apps that it was not given last. */
  private readonly screenFilter: AppFilter;
  /** Disabled servers that cannot be deleted yet because they still have connections. */
  private draining = new Set<string>();

  constructor(
    private readonly files: RouteFiles,
    private readonly master: MasterSocket,
    check: ConfigCheck,
  ) {
    const checkApps: CheckApps = async (apps) => check(this.files.configPath(await this.files.write(apps)));
    this.filter = new AppFilter(checkApps);
    this.screenFilter = new AppFilter(checkApps);
  }

  /** Which of these routes HAProxy would accept. It applies none, so a check that fails as a whole is ignored. */
  screen(apps: readonly AppRoutes[]): Promise<Acceptable> {
    return this.screenFilter.screened(apps).catch(() => ({ apps: [...apps], problems: [] }));
  }

  /** @throws Error if the routes cannot be applied; the files then still match the running configuration */
  async apply(wanted: readonly AppRoutes[]): Promise<Applied> {
    const instance = await this.master.instance();
    if (instance !== this.instance) this.applied = undefined;
    this.instance = instance;
    const free = await this.withoutTakenPorts(wanted, await this.ownFrontends());
    const known = this.filter.known(free.apps);
    const changes = this.applied && runtimeChanges(this.applied, known.apps);
    const by = changes && (await this.applyAtRunTime(changes, known.apps));
    if (by) return { by, apps: known.apps, problems: [...free.problems, ...known.problems] };
    const { apps, problems } = await this.filter.accepted(free.apps);
    await this.reload(apps);
    return { by: "reload", apps, problems: [...free.problems, ...problems] };
  }

  /** Whether another HAProxy has taken over since the last {@link apply}. It may have read the files before a change. */
  async isReplaced(): Promise<boolean> {
    return this.applied !== undefined && (await this.master.instance()) !== this.instance;
  }

  /** Saves routes for an HAProxy that is not running. The next {@link apply} reloads it. */
  async saveForStart(wanted: () => Promise<readonly AppRoutes[]>): Promise<void> {
    // Before Marathon is read, which may fail: the saved routes may have been discarded.
    this.applied = undefined;
    const free = await this.withoutTakenPorts(await wanted(), new Set());
    const { apps } = await this.filter.accepted(free.apps);
    await this.files.select(await this.files.write(apps));
  }

  /** Returns undefined if HAProxy rejects the changes. */
  private async applyAtRunTime(changes: RuntimeChanges, apps: AppRoutes[]): Promise<Applied["by"] | undefined> {
    if (changes.added.length === 0 && changes.removed.length === 0) {
      await this.removeDrained();
      return "nothing";
    }
    try {
      for (const added of changes.added) {
        const { commands, expected } = addCommands(added);
        await this.expect(commands, expected);
      }
      for (const id of changes.removed) {
        await this.expect([`disable server ${id}`], "");
        this.draining.add(id);
      }
      await this.removeDrained();
    } catch {
      // For example an invalid option, or an algorithm without runtime server changes. Fall back to a check and reload.
      this.applied = undefined;
      return undefined;
    }
    await this.files.select(await this.files.write(apps));
    this.applied = apps;
    return "runtime";
  }

  private async expect(commands: readonly string[], expected: string): Promise<void> {
    const response = await this.master.worker(...commands);
    if (response !== expected) throw new Error(`HAProxy responded to '${commands.join("; ")}' with: ${response}`);
  }

  /** A server can be deleted once its last connection has closed. A reload also removes it. */
  private async removeDrained(): Promise<void> {
    for (const id of this.draining) {
      if ((await this.master.worker(`del server ${id}`)) === "Server deleted.") this.draining.delete(id);
    }
  }

  /** Restores the previous files if the reload fails, so that a restarted HAProxy gets a working configuration. */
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
    this.draining.clear();
  }

  /** A port that another program is using would fail the whole reload, and `haproxy -c` does not detect that. */
  private async withoutTakenPorts(
    wanted: readonly AppRoutes[],
    own: ReadonlySet<string>,
  ): Promise<{ apps: AppRoutes[]; problems: Problem[] }> {
    const taken = new Set<PortRoute>();
    for (const route of wanted.flatMap(({ ports }) => ports)) {
      if (!own.has(frontendName(route.port)) && !(await isPortFree(route.port))) taken.add(route);
    }
    const isFree = (route: PortRoute) => !taken.has(route);
    const apps = wanted.map((app) => (app.ports.every(isFree) ? app : { ...app, ports: app.ports.filter(isFree) }));
    const problems = wanted.flatMap((app) =>
      app.ports
        .filter((route) => taken.has(route))
        .flatMap(({ port }) =>
          problemsOf(app, `service port ${port} is not proxied: another program listens on it`, true),
        ),
    );
    for (const port of virtualListeners(apps)) {
      if (own.has(frontendName(port)) || (await isPortFree(port))) continue;
      const message = `virtual addresses are not served: another program listens on port ${port}`;
      problems.push(...apps.flatMap((app) => (app.virtual?.length ? problemsOf(app, message, true) : [])));
      return { apps: apps.map((app) => (app.virtual ? { ...app, virtual: undefined } : app)), problems };
    }
    return { apps, problems };
  }

  private async ownFrontends(): Promise<Set<string>> {
    if (!this.applied) return this.master.frontends();
    const servicePorts = this.applied.flatMap(({ ports }) => ports.map(({ port }) => port));
    return new Set([...servicePorts, ...virtualListeners(this.applied)].map(frontendName));
  }
}
