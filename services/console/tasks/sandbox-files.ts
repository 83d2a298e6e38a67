import { constants } from "node:fs";
import { HttpError } from "@drover/lib/http/reply";
import { open } from "@drover/lib/marathon/connection";
import { indexDirectory } from "@drover/lib/mesos/logs/segments";
import type { AgentLocation } from "../api/agents";
import { credentialsFor } from "../credentials";
import type { FilePart, SandboxEntry } from "./task-row";

/** The most that an agent returns for one read. */
const partBytes = 64 * 1024;

/** About 5,000 entries of a listing. More would not fit in the console's heap. */
const maxResponseBytes = 2 * 1024 * 1024;

const timeoutMs = 10_000;

/** Hidden files, such as `.docker/config.json` and `.env`, and the usual names of keys and passwords. */
const secretName = /^\.|secret|passw|credential|token|^id_[a-z\d]+$|\.(env|pem|key|p12|pfx|jks|keytab)$/i;

/** Private keys and Docker logins, under any name. */
const secretText = /PRIVATE KEY( BLOCK)?-----|"auths?"\s*:/;

const isOutput = (path: readonly string[]) => /^(tasks\/[^/]+\/)?std(out|err)(\.\d+)?$/.test(path.join("/"));

interface FileInfo {
  path: string;
  size?: number;
  mode?: number;
  mtime?: { nanoseconds: number };
}

/**
 * Browses one sandbox through its agent. The agent resolves symbolic links, and rejects those that leave the sandbox.
 * Any file may hold a secret, so only users who could also open a shell read more than the task's output.
 */
export class SandboxFiles {
  /** @param root the sandbox's virtual path on the agent */
  constructor(
    private readonly agent: AgentLocation,
    private readonly root: string,
    private readonly canWrite: boolean,
  ) {}

  /** Lists a directory, with its subdirectories first. */
  async list(directory: string): Promise<SandboxEntry[]> {
    const path = parsePath(directory);
    const { file_infos: infos = [] } = await this.call<{ file_infos?: FileInfo[] }>("LIST_FILES", path);
    // The log index repeats the output files.
    const entries = infos
      .filter((info) => !info.path.endsWith(`/${indexDirectory}`))
      .map(({ path: full, size = 0, mode = 0, mtime }): SandboxEntry => {
        const name = full.slice(full.lastIndexOf("/") + 1);
        const type = typeOf(mode);
        const modifiedAt = new Date((mtime?.nanoseconds ?? 0) / 1e6).toISOString();
        return { name, type, size, modifiedAt, withheld: this.whyWithheld([...path, name], type) };
      });
    const rank = ({ type }: SandboxEntry) => Number(type !== "directory");
    return entries.sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name));
  }

  /** Reads one part of a text file. */
  async read(file: string, offset: number): Promise<FilePart> {
    const path = parsePath(file);
    const reject = (status: number, reason: string) => new HttpError(status, `Cannot show ${file}: ${reason}.`);
    // The listing gives the type. Opening a named pipe would block the agent's whole file API.
    const entry = (await this.list(path.slice(0, -1).join("/"))).find(({ name }) => name === path.at(-1));
    if (!entry) throw reject(404, "there is no such file");
    if (entry.type === "directory") throw reject(400, "it is a directory");
    if (entry.withheld) throw reject(403, entry.withheld);
    const first = await this.part(path, 0);
    const { data, size } = offset === 0 ? first : await this.part(path, offset);
    if (!isOutput(path)) {
      // Archives are how registry logins reach a sandbox.
      if (first.data.includes(0)) throw reject(415, "it is not a text file");
      if ([first.data, data].some((each) => secretText.test(each.toString()))) throw reject(403, "it holds a secret");
    }
    const isLast = offset + data.length >= size;
    // A character that the part's end splits belongs to the next part.
    const length = isLast ? data.length : wholeCharacters(data);
    return { text: data.toString("utf8", 0, length), size, ...(!isLast && { nextOffset: offset + length }) };
  }

  private whyWithheld(path: readonly string[], type: SandboxEntry["type"]): string | undefined {
    if (type !== "file") return type === "other" ? "it is not a regular file" : undefined;
    if (isOutput(path)) return undefined;
    // The directory of a pod's container is named after the pod, which says nothing about its files.
    if (path.slice(path[0] === "tasks" && path.length > 2 ? 2 : 0).some((name) => secretName.test(name)))
      return "it may hold a secret";
    return this.canWrite ? undefined : "it needs write access";
  }

  private async part(path: readonly string[], offset: number): Promise<{ data: Buffer; size: number }> {
    const range = { offset, length: partBytes };
    const { data = "", size = 0 } = await this.call<{ data?: string; size?: number }>("READ_FILE", path, range);
    return { data: Buffer.from(data, "base64"), size };
  }

  private async call<T>(type: string, path: readonly string[], fields?: object): Promise<T> {
    const { address, port, name } = this.agent;
    const url = new URL(`http://${address}:${port}/api/v1`);
    const key = type.toLowerCase();
    const body = { type, [key]: { path: [this.root, ...path].join("/"), ...fields } };
    const subject = path.join("/") || "the sandbox";
    const options = { urls: [], credentials: credentialsFor(url) };
    const response = await open(url, options, { method: "POST", body, timeoutMs }).catch((error: Error) => {
      throw new HttpError(502, `Cannot read ${subject} on ${name}: ${error.message}`);
    });
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > maxResponseBytes) throw new HttpError(422, `There are too many files in ${subject}. Use a shell.`);
      chunks.push(chunk);
    }
    const text = Buffer.concat(chunks).toString();
    if (response.statusCode === 200) return JSON.parse(text)[key] ?? {};
    if (response.statusCode === 404) throw new HttpError(404, `Cannot find ${subject}. It may have been deleted.`);
    // The agent's message names the link's target.
    if (text.includes("is inaccessible"))
      throw new HttpError(403, `Cannot show ${subject}: it is outside the sandbox.`);
    throw new HttpError(502, `Cannot read ${subject}: the agent on ${name} returned ${response.statusCode}.`);
  }
}

function typeOf(mode: number): SandboxEntry["type"] {
  const bits = mode & constants.S_IFMT;
  return bits === constants.S_IFDIR ? "directory" : bits === constants.S_IFREG ? "file" : "other";
}

function parsePath(text: string): string[] {
  const path = text === "" ? [] : text.split("/");
  if (path.some((name) => /^\.{0,2}$|\0/.test(name)))
    throw new HttpError(400, "Invalid path: it must be relative to the sandbox, without '.' or '..'.");
  return path;
}

/** The length of UTF-8 data without its last character, if that has several bytes and may be incomplete. */
function wholeCharacters(data: Buffer): number {
  const start = data.subarray(-4).findLastIndex((byte) => (byte & 0xc0) !== 0x80) + data.length - 4;
  return start > 0 && (data[start] ?? 0) >= 0xc0 ? start : data.length;
}
