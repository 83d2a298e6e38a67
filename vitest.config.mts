import { availableParallelism } from "node:os";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

const integration = "**/*.integration.test.ts";
const long = "**/*.long.test.ts";
const browser = "**/*.browser.test.ts";
/** Each of these folders is a project of its own. */
const suites = "test/{cluster,engine,openstack,workloads,faults,upgrade}/**";

/** Other projects run these with small numbers. */
const inFullSize = [
  "services/edge/edge.integration.test.ts",
  "services/edge/connections.long.test.ts",
  "services/volumes/failover.long.test.ts",
];

const testCluster = "test/cluster/support/global-setup.ts";
const newClusterAfterFailure = "test/cluster/support/after-failure.ts";

type Options = NonNullable<TestProjectInlineConfiguration["test"]>;

function project(name: string, timeoutSeconds: number, options: Options): TestProjectInlineConfiguration {
  const exclude = ["**/node_modules/**", ".drover/**", ...(options.exclude ?? [])];
  const timeout = timeoutSeconds * 1000;
  return { test: { name, testTimeout: timeout, hookTimeout: timeout, ...options, exclude } };
}

/** A project whose files share a cluster or the host's network, and so run one at a time. */
function serial(name: string, timeoutSeconds: number, options: Options): TestProjectInlineConfiguration {
  return project(name, timeoutSeconds, { fileParallelism: false, ...options });
}

/**
 * Sorts files by project, then by name. The slow `engine` files start before `integration`, and each cluster test
 * builds on what the earlier ones left running.
 */
class ByName extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files.sort((a, b) => a.project.name.localeCompare(b.project.name) || a.moduleId.localeCompare(b.moduleId));
  }
}

export default defineConfig({
  test: {
    // Many tests start ZooKeeper, Mesos and a service. More than one such file per core starves their sessions.
    maxWorkers: availableParallelism(),
    sequence: { sequencer: ByName },
    // cli/commands/test.ts groups these into tiers.
    projects: [
      project("unit", 90, {
        include: ["**/*.test.ts"],
        exclude: [suites, integration, long, browser],
        // Fails a unit test that tries to use Docker.
        env: { DOCKER_HOST: "unix:///nonexistent" },
      }),
      project("integration", 120, { include: [integration], exclude: [suites] }),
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

      serial("long", 240, { include: [long], exclude: ["test/cluster/**"] }),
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
        include: ["test/faults/**/*.test.ts", ...inFullSize],
        env: { DROVER_TEST_FULL_SIZE: "yes" },
        globalSetup: testCluster,
        setupFiles: newClusterAfterFailure,
      }),
      serial("openstack", 300, {
        include: ["test/openstack/**/*.test.ts"],
        globalSetup: "test/openstack/support/control-plane.ts",
      }),
    ],
  },
});
