import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { download } from "./download";

it("a download that stalls is given up, and goes on where it was", async () => {
  const content = "0123456789";
  const ranges: (string | undefined)[] = [];
  const server = createServer(({ headers: { range } }, response) => {
    ranges.push(range);
    const from = Number(/^bytes=(\d+)-$/.exec(range ?? "")?.[1] ?? 0);
    const length = content.length - from;
    if (from === 0) {
      // Half of it, and then nothing more.
      response.writeHead(200, { "content-length": length }).write(content.slice(0, 5));
    } else {
      const headers = { "content-length": length, "content-range": `bytes ${from}-9/10` };
      response.writeHead(206, headers).end(content.slice(from));
    }
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const folder = mkdtempSync(join(tmpdir(), "drover-download-"));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
    rmSync(folder, { recursive: true });
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/tool.tar.gz`;
  const file = join(folder, "tool");
  expect(await download(url, file, () => {}, 2)).toBe(false);
  expect(existsSync(file)).toBe(false);
  expect(await download(url, file, () => {}, 2)).toBe(true);
  expect(readFileSync(file, "utf8")).toBe(content);
  expect(ranges).toEqual([undefined, "bytes=5-"]);
});
