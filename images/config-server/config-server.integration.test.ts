import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buildTestImage, docker, testNetwork } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { expect, it, onTestFinished } from "vitest";

it("passes the URL's credentials to git without exposing them in process lists or logs", async () => {
  const [image, network] = await Promise.all([buildTestImage("config-server"), testNetwork()]);
  const requests: { authorization: string; response: ServerResponse }[] = [];
  const server = createServer((request, response) => {
    const { authorization } = request.headers;
    if (authorization) requests.push({ authorization, response });
    else response.writeHead(401, { "WWW-Authenticate": 'Basic realm="git"' }).end();
  });
  await new Promise<void>((resolve) => server.listen(0, network.host, resolve));
  onTestFinished(() => void server.close());
  const address = `${network.host}:${(server.address() as AddressInfo).port}`;
  const container = await docker(
    ...["run", "--detach", "--label", "drover.test=edge", "--network", network.name, "--cap-drop", "ALL"],
    ...["--env", `CONFIG_GIT_URL=http://reader:p%40ss%3Aword@${address}/repository`, image],
  );
  onTestFinished(async () => void (await docker("rm", "--force", container)));

  const first = await waitFor("git's authenticated request", () => requests[0], 20_000);
  expect(first.authorization).toBe(`Basic ${Buffer.from("reader:p@ss:word").toString("base64")}`);
  // git is still waiting for the response.
  const processes = await docker("top", container, "-eo", "pid,args");
  expect(processes).toContain("git-remote-http");
  expect(processes).not.toMatch(/p(@|%40)ss/);
  for (const { response } of requests) response.writeHead(404).end();
  await waitFor("the pull error", async () => (await docker("logs", container)).includes("could not pull"), 20_000);
  expect(await docker("logs", container)).not.toMatch(/p(@|%40)ss/);
}, 120_000);
