import { expect, it } from "vitest";
import type { JobDefinition } from "../../../operations/workloads/job-definition";
import { chronosJob } from "./chronos-job";
import { marathonApp, marathonGroup } from "./marathon-workload";

const docker = (more: object = {}, container: object = {}) => ({
  container: { type: "DOCKER", docker: { image: "drover/web", ...more }, ...container },
});
const volume = (more: object) => docker({}, { volumes: [{ containerPath: "/data", mode: "RW", ...more }] });
const check = (more: object) => ({ healthChecks: [{ protocol: "HTTP", path: "/", ...more }] });

/** Invalid apps, each with the path that the message must name. */
const apps: [object, string][] = [
  [{ id: "Web" }, "/id"],
  [{ id: undefined }, "/id"],
  [{ id: "/web/restart" }, "/id"],
  [{ cmd: undefined }, "/"],
  [{ cmd: 5 }, "/cmd"],
  [{ args: ["-v"] }, "/"],
  [{ instances: -1 }, "/instances"],
  [{ instances: "two" }, "/instances"],
  [{ cpus: "0.1" }, "/cpus"],
  [{ cpus: -1 }, "/cpus"],
  [{ mem: -64 }, "/mem"],
  [{ mem: null, disk: "1 GB" }, "/disk"],
  [{ gpus: 1 }, "/"],
  [{ env: ["A=b"] }, "/env"],
  [{ env: { TOKEN: { secret: "token" } } }, "/env/TOKEN/secret"],
  [{ labels: { public: true } }, "/labels/public"],
  [{ constraints: [["hostname"]] }, "/constraints"],
  [{ constraints: [["hostname", "NEAR"]] }, "/constraints"],
  [{ constraints: [["rack", "MAX_PER", "many"]] }, "/constraints"],
  [{ container: { type: "LXC" } }, "/container/type"],
  [docker({ image: 7 }), "/container/docker/image"],
  [docker({ privileged: "yes" }), "/container/docker/privileged"],
  [docker({ parameters: [{ key: "cap-add" }] }), "/container/docker/parameters(0)/value"],
  [docker({ portMappings: [{ containerPort: 70_000 }] }), "/container/docker/portMappings(0)/containerPort"],
  [docker({}, { portMappings: [{ containerPort: 80, protocol: "sctp" }] }), "/container/portMappings(0)/protocol"],
  [volume({ mode: "RX", hostPath: "/srv" }), "/container/volumes(0)/mode"],
  [volume({ external: { provider: "dvdi" } }), "/container/volumes(0)/external/name"],
  [volume({ persistent: { size: "10" } }), "/container/volumes(0)/persistent/size"],
  [{ networks: [{ mode: "bridge" }] }, "/networks(0)/mode"],
  [{ networks: [{ mode: "container" }] }, "/networks"],
  [{ portDefinitions: [{ port: -1 }] }, "/portDefinitions(0)/port"],
  [check({ protocol: "PING" }), "/healthChecks(0)/protocol"],
  [check({ portIndex: 4 }), "/healthChecks(0)"],
  [check({ intervalSeconds: "10s" }), "/healthChecks(0)/intervalSeconds"],
  [{ healthChecks: [{ protocol: "COMMAND" }] }, "/healthChecks(0)/command"],
  [{ upgradeStrategy: { minimumHealthCapacity: 2 } }, "/upgradeStrategy/minimumHealthCapacity"],
  [{ backoffFactor: 0.5 }, "/backoffFactor"],
  [{ fetch: [{ extract: true }] }, "/fetch(0)/uri"],
  [{ dependencies: "db" }, "/dependencies"],
  [{ killSelection: "RANDOM" }, "/killSelection"],
];

const never = { core: [], secrets: {}, timeoutSeconds: 60, rollBack: false };
const reasonsOf = (definition: object) =>
  (marathonApp.check?.({}, { ...never, definition: definition as never }) ?? []).map(({ reason }) => reason);

it("rejects 40 invalid apps with the field's path, without querying the cluster", () => {
  expect(apps).toHaveLength(40);
  const right = { id: "/web", cmd: "sleep 1000" };
  expect(reasonsOf(right)).toEqual([]);
  const unexplained = apps
    .map(([wrong, path]) => ({ wrong, path, reasons: reasonsOf({ ...right, ...wrong }) }))
    .filter(({ path, reasons }) => !reasons.some((reason) => reason.startsWith(`${path}:`)));
  expect(unexplained).toEqual([]);
});

it("rejects a group that contains an invalid app", () => {
  const definition = {
    id: "/shop",
    apps: [
      { id: "web", cmd: "sleep 1" },
      { id: "db", cmd: "sleep 1", cpus: "1" },
    ],
  };
  expect(marathonGroup.check?.({}, { ...never, definition })).toEqual([
    { property: "definition", reason: expect.stringContaining("/apps(1)/cpus") },
  ]);
});

it("rejects an invalid job with the field's name", () => {
  const check = (more: object) => {
    const definition = { name: "backup", command: "date", schedule: "R/2030-01-01T00:00:00Z/PT1H", ...more };
    const news = { core: [], placement: "core" as const, secrets: {}, definition: definition as JobDefinition };
    return chronosJob.check?.({}, news).map(({ reason }) => reason);
  };
  expect(check({})).toEqual([]);
  expect(check({ schedule: "every hour" })).toEqual([expect.stringContaining("every hour")]);
  expect(check({ cpus: "many" })).toEqual([expect.stringContaining("cpus")]);
  expect(check({ schedule: undefined, parents: [] })).toEqual([expect.stringContaining("parent")]);
});
