import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { testCertificate } from "../../templates/haproxy/test/certificate";
import type { Outputs } from "../pulumi/state";
import { checkAfterUpdate, checkLoadBalancer } from "./load-balancer";

/** A load balancer that responds with these statuses in turn, and then repeats the last. */
async function serve(statuses: number[], domain = "mine.drover.localhost") {
  const frontDoorAddress = "127.0.0.2";
  const pem = await testCertificate(domain);
  const server = createServer({ key: pem, cert: pem }, (_request, response) =>
    response.writeHead((statuses.length > 1 ? statuses.shift() : statuses[0]) ?? 0).end(),
  );
  await once(server.listen(0, frontDoorAddress), "listening");
  onTestFinished(() => void server.close());
  const endpoints = { frontDoor: `https://${domain}:${(server.address() as AddressInfo).port}` };
  return { server, outputs: { endpoints, frontDoorAddress, caCertificate: pem } as unknown as Outputs };
}

it("reaches a .localhost domain at the cluster's address", async () => {
  const { outputs } = await serve([200]);
  expect(await checkLoadBalancer(outputs, 30_000)).toMatchObject({ isHealthy: true, text: "answers" });
});

it("after an update, a cluster is down only if its load balancer stays without backends", async () => {
  expect(await checkAfterUpdate((await serve([503, 200])).outputs, false)).toEqual({ text: "answers", isDown: false });
  expect(await checkAfterUpdate((await serve([503])).outputs, false, 0)).toMatchObject({ isDown: true });
});

it("no response counts only for a cluster on this host", async () => {
  const { server, outputs } = await serve([200]);
  server.removeAllListeners("connection").on("connection", (socket) => socket.destroy());
  const text = expect.stringContaining("is unreachable");
  expect(await checkAfterUpdate(outputs, true, 0)).toEqual({ text, isDown: true });
  expect(await checkAfterUpdate(outputs, false)).toEqual({ text, isDown: false });
});

it("a cluster on this host needs no DNS record to pass that check", async () => {
  const { outputs } = await serve([200], "mine.invalid");
  expect(await checkAfterUpdate(outputs, true, 0)).toEqual({ text: "answers", isDown: false });
});
