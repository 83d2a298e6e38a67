import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ChecksumError, download } from "./download";

const content = "0123456789";
const sha256 = createHash("sha256").update(content).digest("hex");

async function serve(listener: RequestListener) {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  const folder = mkdtempSync(join(tmpdir(), "drover-download-"));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
    rmSync(folder, { recursive: true });
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/tool.tar.gz`;
  const file = join(folder, "tool");
  return { folder, file, run: (stallSeconds?: number) => download({ url, sha256 }, file, () => {}, stallSeconds) };
}

it("resumes a stalled download", async () => {
  const ranges: (string | undefined)[] = [];
  const { file, run } = await serve(({ headers: { range } }, response) => {
    ranges.push(range);
    if (!range) response.writeHead(200, { "content-length": 10 }).write(content.slice(0, 5));
    else response.writeHead(206, { "content-length": 5, "content-range": "bytes 5-9/10" }).end(content.slice(5));
  });
  expect(await run(2)).toBe(true);
  expect(readFileSync(file, "utf8")).toBe(content);
  expect(ranges).toEqual([undefined, "bytes=5-"]);
});

it("keeps a partial download when the server fails", async () => {
  const { folder, file, run } = await serve((_, response) => response.writeHead(503).end());
  writeFileSync(`${file}.half`, "01234");
  expect(await run()).toBe(false);
  expect(readdirSync(folder)).toEqual(["tool.half"]);
});

it("discards a download with the wrong checksum", async () => {
  const { folder, run } = await serve((_, response) => response.end("tampered"));
  await expect(run()).rejects.toThrow(ChecksumError);
  expect(readdirSync(folder)).toEqual([]);
});
