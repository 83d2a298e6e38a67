import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { json } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import type { Dial } from "../../http/tunnel";
import type { Sandbox } from "../sandbox";

interface Call {
  read_file?: { path: string; offset: number; length: number };
  list_files?: { path: string };
}

/**
 * Serves sandboxes through an agent's file API until the test ends.
 * @param sandboxes by executor id, or by `<executor id>/<task id>` for a pod's container
 */
export async function modelAgent(sandboxes: ReadonlyMap<string, Sandbox>): Promise<Dial> {
  const server = createServer(async (request, response) => {
    const { read_file, list_files } = (await json(request)) as Call;
    const { path = "" } = read_file ?? list_files ?? {};
    const [, executor, task, name = ""] =
      /\/executors\/(.+)\/runs\/latest(?:\/tasks\/([^/]+))?\/(.+)$/.exec(path) ?? [];
    const sandbox = sandboxes.get([executor, task].filter(Boolean).join("/"));
    const part = read_file && (await sandbox?.read(name, read_file.offset, read_file.length));
    const files = list_files && (await sandbox?.list(name));
    const body = {
      read_file: part && { size: part.size, data: part.data.toString("base64") },
      list_files: files && { file_infos: files.map((file) => ({ path: `${path}/${file.name}`, size: file.size })) },
    };
    response.writeHead(part || files ? 200 : 404).end(JSON.stringify(body));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return async () => connect((server.address() as AddressInfo).port, "127.0.0.1");
}
