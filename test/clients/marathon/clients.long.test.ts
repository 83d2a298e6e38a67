import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { TestCluster } from "../../../services/marathon/test/test-cluster";
import { buildClientImage, runClient } from "../client-image";
import { installNpmClient } from "../npm-client";

/** The first run downloads and compiles packages. */
const buildTimeoutMs = 300_000;

let cluster: TestCluster;
let url: string;
beforeAll(async () => {
  cluster = await TestCluster.start();
  const marathon = await cluster.marathon("/clients");
  await marathon.waitUntilLeader();
  url = marathon.url;
}, 60_000);
afterAll(() => cluster?.mesos.remove(), 30_000);
afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(cluster.mesos.logs());
});

/**
 * Each client creates, scales, updates, restarts, kills, rolls back and deletes an app, and manages a group. Java's has
 * no event stream, and only Go's supports pods.
 */
it.each(["python", "go", "java"])(
  "the %s client manages an app's lifecycle",
  async (language) => {
    const image = await buildClientImage(join(__dirname, language));
    expect(await runClient(image, url)).toBe("done");
  },
  buildTimeoutMs,
);

it(
  "the npm client manages an app's lifecycle",
  async () => {
    const cwd = await installNpmClient(join(__dirname, "node"), "marathon-node");
    const { stdout } = await promisify(execFile)(process.execPath, ["lifecycle.js", url], { cwd, timeout: 120_000 });
    expect(stdout).toBe("done");
  },
  buildTimeoutMs,
);
