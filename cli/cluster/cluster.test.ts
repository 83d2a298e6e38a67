import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { createCertificateAuthority, issueServerCertificate } from "../../plugins/drover/pki/certificates";
import type { Outputs } from "../pulumi/state";
import { RunningCluster } from "./cluster";

it("connects with the cluster's address, CA and password, without DNS or the system's trust store", async () => {
  const authority = await createCertificateAuthority("test");
  const { serverCertificate, serverKey } = await issueServerCertificate(authority, "test.invalid");
  const server = createServer({ cert: serverCertificate, key: serverKey }, ({ method, url, headers }, response) => {
    response.end(JSON.stringify({ asked: `${method} ${headers.host} ${url}`, login: headers.authorization }));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const cluster = new RunningCluster("test", {
    endpoints: { mesos: `https://mesos.test.invalid:${port}` },
    credentials: { username: "admin", password: "secret" },
    caCertificate: authority.caCertificate,
    frontDoorAddress: "127.0.0.1",
    machines: [],
  } as unknown as Outputs);
  expect(await cluster.request("mesos", "/slaves")).toEqual({
    asked: `GET mesos.test.invalid:${port} /slaves`,
    login: `Basic ${Buffer.from("admin:secret").toString("base64")}`,
  });
});
