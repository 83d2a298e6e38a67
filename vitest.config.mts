import { availableParallelism } from "node:os";
import { relative } from "node:path";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { moduleCache } from "./cli/testing/module-cache.mts";
import { reusedWorkers } from "./cli/testing/worker-pool.mts";

const integration = "**/*.integration.test.ts";
const long = "**/*.long.test.ts";
const browser = "**/*.browser.test.ts";
/** Each of these folders is a project of its own. */
const suites = "test/{cluster,engine,openstack,workloads,faults,upgrade,vm}/**";

/** `integration` runs it with small numbers. */
const inFullSize = "services/edge/edge.integration.test.ts";

/** Holds connections open for 15 minutes. */
const mostlyIdle = "services/edge/connections.long.test.ts";

/** The Pulumi program with the SDK's mocks. These files start no servers. */
const program = `test/program/${integration}`;
const longBrowser = `services/console/${long}`;
const openStackGuests = "test/openstack/guests.test.ts";
const longEngine = `test/engine/${long}`;

/** Long files with servers, networks and names of their own, which mostly wait for machines to boot. */
const selfContained = [
  `{apps,cli/patch,components,lib/backup,operations,plugins,templates}/${long}`,
  `services/{chronos,marathon,mesos/executors,registry}/${long}`,
  `test/{clients,program}/${long}`,
];

/** Fails a test that tries to use Docker, and spares each Node.js process from parsing the host's certificates. */
const offline = { DOCKER_HOST: "unix:///nonexistent", NODE_EXTRA_CA_CERTS: "" };

/** A larger young generation saves most garbage collections. */
const fewerCollections = "--min-semi-space-size=32";

const testCluster = "test/cluster/support/global-setup.ts";
const newClusterAfterFailure = "test/cluster/support/after-failure.ts";

type Options = NonNullable<TestProjectInlineConfiguration["test"]>;

function project(name: string, timeoutSeconds: number, options: Options): TestProjectInlineConfiguration {
  const exclude = ["**/node_modules/**", ".drover/**", ...(options.exclude ?? [])];
  const timeout = timeoutSeconds * 1000;
  const execArgv = [fewerCollections];
  return {
    plugins: [moduleCache],
    test: { name, testTimeout: timeout, hookTimeout: timeout, execArgv, ...options, exclude },
  };
}

/** A project whose files share a cluster or the host's network, and so run one at a time. */
function serial(name: string, timeoutSeconds: number, options: Options): TestProjectInlineConfiguration {
  return project(name, timeoutSeconds, { fileParallelism: false, ...options });
}

/** The files in test/ span folders and take longest. Starting them first leaves short files for the end of a pool. */
function startsEarly({ project, moduleId }: TestSpecification): boolean {
  return project.config.maxWorkers !== 1 && relative(project.config.root, moduleId).startsWith("test/");
}

/**
 * Sorts files by project, then by name. The slow `engine` files start before `integration`, and each cluster test
 * builds on what the earlier ones left running.
 */
class ByName extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files.sort(
      (a, b) =>
        a.project.name.localeCompare(b.project.name) ||
        Number(startsEarly(b)) - Number(startsEarly(a)) ||
        a.moduleId.localeCompare(b.moduleId),
    );
  }
}

export default defineConfig({
  test: {
    // Many tests start ZooKeeper, Mesos and a service. More than one such file per core starves their sessions.
    maxWorkers: availableParallelism(),
    sequence: { sequencer: ByName },
    // cli/testing/phases.ts groups these into tiers.
    projects: [
      project("unit", 90, {
        include: ["**/*.test.ts"],
        exclude: [suites, integration, long, browser],
        ...reusedWorkers,
        // The files are too short for optimized code to pay off, and no core is free for V8's helper threads.
        execArgv: [fewerCollections, "--no-opt", "--single-threaded-gc"],
        // The extra workers use the time that the others wait.
        maxWorkers: Math.ceil(availableParallelism() * 1.5),
        // Vitest requires a group for each number of workers.
        sequence: { groupOrder: 1 },
        env: offline,
      }),
      // `npm test` runs it with a low priority, hence the long timeout.
      project("program", 900, { include: [program], ...reusedWorkers, env: offline }),
      project("integration", 120, { include: [integration], exclude: [suites, program] }),
      // Chromium drops its connections whenever another test creates a Docker network.
      serial("browser", 120, { include: [browser] }),
      // The real Pulumi CLI with mock clouds.
      project("engine", 240, { include: ["test/engine/**/*.test.ts"], exclude: [long] }),
      // A real cluster in the production configuration.
      serial("cluster", 600, {
        include: ["test/cluster/**/*.test.ts"],
        exclude: [long],
        env: { DROVER_TEST_INTERNAL_AUTH: "true" },
        globalSetup: testCluster,
      }),
      // The cluster has the host's cgroup version. A guest adds v2 where that is v1.
      serial("cgroup-v2", 1200, { include: ["test/vm/user-mode-slave.test.ts"] }),

      project("engine-long", 480, { include: [longEngine] }),
      project("long-parallel", 360, { include: selfContained }),
      // Alone, like `browser`.
      serial("long", 240, { include: [longBrowser] }),
      serial("long-serial", 240, {
        include: [long],
        exclude: ["test/cluster/**", longBrowser, longEngine, mostlyIdle, ...selfContained],
      }),
      project("long-idle", 240, { include: [mostlyIdle] }),
      // A real cluster without internal authentication, like `local`.
      serial("cluster-long", 900, {
        include: ["test/cluster/**/*.long.test.ts"],
        globalSetup: testCluster,
        setupFiles: newClusterAfterFailure,
      }),
      serial("upgrade", 2400, { include: ["test/upgrade/**/*.test.ts"] }),
      serial("workloads", 1200, {
        include: ["test/workloads/**/*.test.ts"],
        env: { DROVER_TEST_FULL_SIZE: "yes" },
        globalSetup: "test/workloads/support/global-setup.ts",
      }),
      serial("faults", 1200, {
        include: ["test/faults/**/*.test.ts", inFullSize],
        env: { DROVER_TEST_FULL_SIZE: "yes" },
        globalSetup: testCluster,
        setupFiles: newClusterAfterFailure,
      }),
      // Guests with a kernel of their own. They need the host alone.
      serial("vm", 7200, { include: ["test/vm/**/*.test.ts"], env: { DROVER_TEST_FULL_SIZE: "yes" } }),
      serial("openstack", 300, {
        include: ["test/openstack/**/*.test.ts"],
        exclude: [openStackGuests],
        globalSetup: "test/openstack/support/control-plane.ts",
      }),
      // Like `vm`, it needs the host alone. It replaces the control plane of `openstack`, which sorts before it.
      serial("openstack-guests", 7200, { include: [openStackGuests] }),
    ],
  },
});
