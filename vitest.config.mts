import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** What `npm test` leaves to `npm run test:all`. */
const long = process.env.DROVER_TEST_WITHOUT_LONG ? ["**/*.long.test.ts"] : [];

const exclude = ["**/node_modules/**", ".drover/**", ...long];

const testCluster = "test/cluster/support/global-setup.ts";

const inBrowser = "services/{console/browser,console/big-cluster.long,edge/door}.test.ts";

/** `fast` runs these with small numbers. */
const inFullSize = ["services/edge/edge.test.ts", "services/volumes/failover.long.test.ts"];

/** Files in the order of their names: the cluster's tests build on what the earlier ones left running. */
class ByName extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files.sort((a, b) => a.moduleId.localeCompare(b.moduleId));
  }
}

export default defineConfig({
  test: {
    // Many tests start ZooKeeper, Mesos and a service. More than one such file per core starves their sessions.
    maxWorkers: availableParallelism(),
    sequence: { sequencer: ByName },
    projects: [
      {
        // Beside what they test: pure rules, and services against the real parts they speak to.
        test: {
          name: "fast",
          include: ["**/*.test.ts"],
          exclude: [...exclude, inBrowser, "test/{cluster,engine,openstack,workloads,faults,upgrade}/**"],
          // Those that build the whole program twice come close to 30 s on busy cores.
          testTimeout: 90_000,
        },
      },
      {
        // Alone: Chromium drops its connections whenever another test makes a network, and times are measured.
        test: { name: "browser", include: [inBrowser], exclude, fileParallelism: false, testTimeout: 30_000 },
      },
      {
        // The real CLI on doubles of the clouds; one file at a time, since each run starts half a dozen processes.
        test: {
          name: "engine",
          include: ["test/engine/**/*.test.ts"],
          exclude,
          fileParallelism: false,
          testTimeout: 240_000,
          hookTimeout: 60_000,
        },
      },
      {
        // A real cluster in the production configuration. The files share it, so they run one at a time.
        test: {
          name: "cluster",
          include: ["test/cluster/**/*.test.ts"],
          exclude: [...exclude, "**/*.long.test.ts"],
          env: { DROVER_TEST_INTERNAL_AUTH: "true" },
          globalSetup: testCluster,
          fileParallelism: false,
          testTimeout: 600_000,
          hookTimeout: 600_000,
        },
      },
      {
        test: {
          name: "upgrade",
          include: ["test/upgrade/**/*.test.ts"],
          exclude,
          fileParallelism: false,
          testTimeout: 2_400_000,
          hookTimeout: 2_400_000,
        },
      },
      {
        // A cluster without internal authentication, like `local`.
        test: {
          name: "cluster-long",
          include: ["test/cluster/**/*.long.test.ts"],
          exclude,
          globalSetup: testCluster,
          fileParallelism: false,
          testTimeout: 600_000,
          hookTimeout: 600_000,
        },
      },
      {
        // A real control plane of OpenStack, in a container that all files share; `drover test --only openstack`.
        test: {
          name: "openstack",
          include: ["test/openstack/**/*.test.ts"],
          exclude,
          globalSetup: "test/openstack/support/control-plane.ts",
          fileParallelism: false,
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      // What takes longer than anyone waits for after each change; `drover test --only workloads`, or `faults`.
      ...["workloads", "faults"].map((name) => ({
        test: {
          name,
          include: [`test/${name}/**/*.test.ts`, ...(name === "faults" ? inFullSize : [])],
          env: { DROVER_TEST_FULL_SIZE: "yes" },
          exclude,
          globalSetup: name === "workloads" ? "test/workloads/support/tidy-up.ts" : testCluster,
          fileParallelism: false,
          testTimeout: 1_200_000,
          hookTimeout: 1_200_000,
        },
      })),
    ],
  },
});
