import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";
import { RunningCluster } from "../cluster/cluster";
import type { Outputs } from "../pulumi/state";

/** Responses by method and path, such as "GET /v2/apps/web". They are used in order, and the last one repeats. */
export type Answers = Record<string, { status?: number; body: unknown }[]>;

/** A cluster backed by a small HTTP server. `asked` records every request with its query and body. */
export async function mockCluster(answers: Answers): Promise<{ cluster: RunningCluster; asked: string[] }> {
  const asked: string[] = [];
  const server = createServer(async (request, response) => {
    let body = "";
    for await (const chunk of request) body += chunk;
    asked.push(`${request.method} ${request.url} ${body}`.trim());
    const known = answers[`${request.method} ${request.url?.split("?")[0]}`] ?? [
      { status: 404, body: { message: "" } },
    ];
    const answer = known.length > 1 ? known.shift() : known[0];
    response.writeHead(answer?.status ?? 200, { "content-type": "application/json" }).end(JSON.stringify(answer?.body));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://cluster.invalid:${(server.address() as AddressInfo).port}`;
  const cluster = new RunningCluster("test", {
    endpoints: { frontDoor: url, mesos: url, marathon: url, chronos: url },
    credentials: { username: "admin", password: "secret" },
    frontDoorAddress: "127.0.0.1",
    machines: [],
  } as unknown as Outputs);
  onTestFinished(() => {
    cluster.close();
    server.close();
  });
  return { cluster, asked };
}
