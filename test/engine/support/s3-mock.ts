import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";

const isFile = (path: string) => existsSync(path) && statSync(path).isFile();

/** The body of a ListObjectsV2 response. */
function listing(folder: string, query: URLSearchParams): string {
  const prefix = query.get("prefix") ?? "";
  const entries = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((key) => key.startsWith(prefix) && isFile(join(folder, key)))
    .sort()
    .map((key) => {
      const end = query.has("delimiter") ? key.indexOf("/", prefix.length) : -1;
      if (end >= 0) return `<CommonPrefixes><Prefix>${key.slice(0, end + 1)}</Prefix></CommonPrefixes>`;
      const { size, mtime } = statSync(join(folder, key));
      return `<Contents><Key>${key}</Key><Size>${size}</Size><LastModified>${mtime.toISOString()}</LastModified></Contents>`;
    });
  return `<ListBucketResult><IsTruncated>false</IsTruncated>${[...new Set(entries)].join("")}</ListBucketResult>`;
}

/** Serves a directory as an S3 bucket, with the operations that Pulumi's backend uses. `url` is the backend's URL. */
export async function serveBucket(folder: string): Promise<{ url: string; close(): void }> {
  const fileOf = (path: string) => join(folder, ...decodeURIComponent(path).split("/").filter(Boolean).slice(1));
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://127.0.0.1");
    const [file, body] = [fileOf(pathname), await buffer(request)];
    const source = request.headers["x-amz-copy-source"];
    if (searchParams.has("list-type")) return response.end(listing(folder, searchParams));
    if (request.method === "DELETE") {
      rmSync(file, { force: true });
      return response.writeHead(204).end();
    }
    const read = typeof source === "string" ? fileOf(source) : request.method === "PUT" ? undefined : file;
    if (read && !isFile(read)) return response.writeHead(404).end("<Error><Code>NoSuchKey</Code></Error>");
    const content = read ? readFileSync(read) : body;
    if (request.method !== "PUT") return response.writeHead(200, { "content-length": content.length }).end(content);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
    return response.end(source ? "<CopyObjectResult></CopyObjectResult>" : "");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url: `s3://state?endpoint=${endpoint}&region=test&s3ForcePathStyle=true&awssdk=v1`,
    close: () => void server.close(),
  };
}
