import type { Router } from "@drover/lib/http/router";

/** HTTP routes by service, each as `GET /v2/apps/*id`. */
export type Routes = Record<string, string[]>;

/** Loads a module by its path from the root of a checkout. */
// biome-ignore lint/suspicious/noExplicitAny: the modules of other releases have no types here
export type Load = (path: string) => Promise<any>;

/** Stands for any dependency of a router. Handlers are only registered, never called. */
const anything: unknown = new Proxy(() => {}, {
  get: (_, key) => {
    if (key === Symbol.toPrimitive) return () => "http://unused.invalid";
    if (key === Symbol.iterator) return () => [].values();
    return key === "then" ? undefined : anything;
  },
  apply: () => anything,
});

/** Builds the routers of one service. */
export type Builder = (load: Load) => Promise<unknown>;

const call =
  (path: string, name: string): Builder =>
  async (load) =>
    (await load(path))[name](anything, anything, anything);

const method =
  (path: string, type: string, name: string): Builder =>
  async (load) =>
    new (await load(path))[type](anything, anything, anything)[name](anything);

/** Where each service builds its routers in this working tree, and in releases since f103d6d. */
export const builders: Readonly<Record<string, readonly Builder[]>> = {
  marathon: [call("services/marathon/api/api-server", "apiListener")],
  chronos: [call("services/chronos/api/api-server", "apiListener")],
  "mesos-dns": [call("services/mesos-dns/http-api", "httpApi")],
  console: [
    // Ended at once: it starts to poll when it is constructed.
    async (load) => new (await load("services/console/console")).Console(anything, {}, anything).end(),
  ],
  edge: [
    method("services/edge/status", "Status", "router"),
    method("services/edge/audit/copies", "AuditCopies", "before"),
  ],
  login: [
    async (load) => {
      const router = new (await load("lib/http/router")).Router();
      (await load("services/edge/login/routes")).addLoginRoutes(router, anything, anything);
    },
  ],
  volumes: [call("services/volumes/plugin/api", "pluginApi"), call("services/volumes/report", "reportApi")],
};

/** The same for 425fc64, which emulated Mesos. */
export const buildersOfEmulator: typeof builders = {
  marathon: [call("emulator/marathon/api/api-server", "apiListener")],
  chronos: [call("emulator/chronos/api/api-server", "apiListener")],
  "mesos-dns": [call("emulator/mesos-dns/http-api", "httpApi")],
  edge: [method("services/edge/status", "Status", "router")],
  volumes: [call("services/volumes/plugin/api", "pluginApi")],
  "mesos-master": [call("emulator/mesos-master/http/routes", "routes")],
};

/** The routes that the services of a checkout register. Parameters lose their names, which clients never see. */
export async function listRoutes(load: Load, services: typeof builders): Promise<Routes> {
  const { prototype } = (await load("lib/http/router")).Router as typeof Router;
  const { on } = prototype;
  const routes: Routes = {};
  try {
    for (const [service, parts] of Object.entries(services)) {
      const found = new Set<string>();
      prototype.on = function (verb, pattern, handler) {
        found.add(`${verb} ${pattern.replace(/\/([:*])\w+/g, "/$1")}`);
        return on.call(this, verb, pattern, handler);
      };
      for (const build of parts) await build(load);
      routes[service] = [...found].sort();
    }
  } finally {
    prototype.on = on;
  }
  return routes;
}
