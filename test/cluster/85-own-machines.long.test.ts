import { afterAll, beforeAll, expect, it } from "vitest";
import { readLocalSetUp } from "../../components/local-setup";
import { npm, pulumi, run, succeeded } from "./support/cli";
import { demoNginxFile } from "./support/local";
import { ExistingServersCluster } from "./support/own-cluster";

let cluster: ExistingServersCluster;

beforeAll(async () => {
  cluster = await ExistingServersCluster.boot(3, 2);
  await Promise.all(cluster.hostnames.map((_, number) => cluster.seedImages(number)));
  // One machine starts without images, as a real server would.
  const { edge = "" } = readLocalSetUp().images;
  await cluster.machines.run(4, `systemctl start docker; docker rmi ${edge}; systemctl stop docker docker.socket`);
});
afterAll(() => cluster?.remove());

it("`drover up` creates a cluster on five existing servers, and an app responds", async () => {
  const { output, seconds } = await succeeded(npm("up", [cluster.stack], { timeoutSeconds: 550 }));
  console.log(`npm run up on own machines: ${seconds.toFixed(1)} s`);
  expect(output).toMatch(/ok {2}ops100 \S+ +debian 13, \d+ MB of memory/);
  expect(output).toContain("✅ drover@v");
  await succeeded(run("./drover", ["deploy", demoNginxFile, "-e", cluster.stack]));
  expect((await (await cluster.frontDoor()).request("demo-nginx", "/")).status).toBe(200);
});

it("the slaves share a volume", async () => {
  await cluster.machines.run(3, "echo shared >/mnt/gv0/file");
  expect(await cluster.machines.run(4, "cat /mnt/gv0/file")).toBe("shared");
});

it("a second update with a refresh changes nothing", async () => {
  const { output } = await succeeded(pulumi(["up", "--refresh", "--yes", "--skip-preview", "-s", cluster.stack]));
  expect(output).toMatch(/Resources:\s+\d+ unchanged\s/);
});

it("`drover down` leaves the machines as they were", async () => {
  await succeeded(npm("down", [cluster.stack, "--yes"], { timeoutSeconds: 550 }));
  const { machines, before } = cluster;
  for (const [number, state] of before.entries()) expect(await machines.everythingOn(number)).toBe(state);
});
