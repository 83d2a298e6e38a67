import { listen } from "@drover/lib/http/server";
import { waitFor } from "@drover/lib/test/wait";
import { expect, it } from "vitest";
import { underLoad } from "./steady-load";

it("counts errors and truncated responses as failures, but not a clean close", async () => {
  let requests = 0;
  const server = await listen(
    ({ socket }, response) => {
      requests++;
      if (requests === 10) response.statusCode = 503;
      if (requests === 15) response.setHeader("connection", "close");
      if (requests > 50) response.write("in chunks, ");
      if (requests === 20) socket.end("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nwe");
      else response.end("well");
    },
    0,
    "127.0.0.1",
  );
  const target = { address: "127.0.0.1", port: server.port, hostName: "web", perSecond: 500 };
  const { failures } = await underLoad(target, () => waitFor("100 requests", () => requests >= 100));
  await server.close(0);
  expect(failures.sort()).toEqual(["HTTP/1.1 503", "closed before the answer's end"]);
});
