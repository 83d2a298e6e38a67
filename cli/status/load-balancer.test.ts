import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { testCertificate } from "../../templates/haproxy/test/certificate";
import type { Outputs } from "../pulumi/state";
import { checkLoadBalancer } from "./load-balancer";

it("reaches a .localhost domain at the cluster's address", async () => {
  const [domain, frontDoorAddress] = ["mine.drover.localhost", "127.0.0.2"];
  const pem = await testCertificate(domain);
  const server = createServer({ key: pem, cert: pem }, (_request, response) => response.end());
  await once(server.listen(0, frontDoorAddress), "listening");
  onTestFinished(() => void server.close());
  const endpoints = { frontDoor: `https://${domain}:${(server.address() as AddressInfo).port}` };
  const outputs = { endpoints, frontDoorAddress, caCertificate: pem } as unknown as Outputs;
  expect(await checkLoadBalancer(outputs, 30_000)).toMatchObject({ isHealthy: true, text: "answers" });
});
