import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { TestCluster } from "../../../services/marathon/test/test-cluster";
import { buildClientImage, runClient } from "../client-image";
import { installNpmClient } from "../npm-client";

/** Packages are fetched and compiled the first time. */
const buildLimitMs = 300_000;

let cluster: TestCluster;
let url: string;
beforeAll(async () => {
  cluster = await TestCluster.start();
  const marathon = await cluster.marathon("/clients");
  await marathon.leads();
  url = marathon.url;
}, 60_000);
afterAll(() => cluster?.mesos.remove(), 30_000);
afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(cluster.mesos.logs());
});

/**
 * Each creates an app, scales, updates, restarts, kills, rolls back and deletes it, and a group. Of the libraries all but
 * Java's have the event stream, and only Go's has pods.
 */
test.each(["python", "go", "java"])(
  "the life of an app through the %s client",
  async (language) => {
    const image = await buildClientImage(join(__dirname, language));
    expect(await runClient(image, url)).toBe("done");
  },
  buildLimitMs,
);

test(
  "the life of an app through the npm client",
  async () => {
    const cwd = await installNpmClient(join(__dirname, "node"), "marathon-node");
    const { stdout } = await promisify(execFile)(process.execPath, ["life.js", url], { cwd, timeout: 120_000 });
    expect(stdout).toBe("done");
  },
  buildLimitMs,
);
