import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { posix } from "node:path";
import { Duplex, PassThrough, Readable } from "node:stream";
import { promisify } from "node:util";
import { Client, Server, type SFTPWrapper } from "ssh2";
import { untilAborted, withDeadline } from "../../poll";
import { generateKeyPair } from "../../ssh/key-pair";
import { environmentOf, type ResticOptions } from "../restic";
import { isFileName, pathOf, type RepositoryFile, type Storage } from "./gateway";

/** Every server accepts requests of this size. */
const requestBytes = 32_000;

/** Requests that are sent without waiting for replies, so that a distant server is not slow. */
const requestsAtOnce = 64;

/** It includes the time to type a key's passphrase. */
const loginTimeoutMs = 120_000;

const noSuchFile = 2;

/** The arguments of ssh and the folder, for both of restic's forms: `sftp:user@host:path` and `sftp://user@host:port/path`. */
export function parseSftpLocation(location: string): { args: string[]; folder: string } {
  if (location.startsWith("sftp://")) {
    const { username, hostname, port, pathname } = new URL(location);
    const user = username ? ["-l", decodeURIComponent(username)] : [];
    const args = [...(port ? ["-p", port] : []), ...user, "--", hostname.replace(/^\[|\]$/g, "")];
    return { args, folder: decodeURIComponent(pathname.slice(1)) };
  }
  const [, login = "", folder = ""] = /^sftp:([^:]*):(.*)$/s.exec(location) ?? [];
  return { args: ["--", login], folder };
}

/**
 * Speaks SFTP over the standard streams of `ssh`. ssh2's SFTP client works only inside an SSH session of its own, so a
 * server in this process passes that session on.
 */
async function sftpOver(ssh: ChildProcessWithoutNullStreams): Promise<SFTPWrapper> {
  const [up, down] = [new PassThrough(), new PassThrough()];
  const server = new Server({ hostKeys: [generateKeyPair().private] }, (peer) => {
    peer.on("error", () => {});
    peer.on("authentication", (context) => context.accept());
    peer.on("session", (acceptSession) =>
      acceptSession().on("subsystem", (accept) => {
        const channel = accept();
        channel.pipe(ssh.stdin);
        ssh.stdout.pipe(channel);
      }),
    );
  });
  server.injectSocket(Duplex.from({ readable: up, writable: down }) as Parameters<Server["injectSocket"]>[0]);
  const client = new Client().on("error", () => {});
  client.connect({ sock: Duplex.from({ readable: down, writable: up }), username: "drover", readyTimeout: 0 });
  await once(client, "ready");
  return promisify(client.sftp).call(client);
}

/** A repository on an SFTP server. Like restic, it logs in with the `ssh` program, so the same configuration applies. */
export async function sftpStorage(options: ResticOptions): Promise<Storage> {
  const { args, folder } = parseSftpLocation(options.location);
  const ssh = spawn("ssh", ["-s", ...args, "sftp"], { env: environmentOf(options) });
  const ended = new AbortController();
  let errors = "";
  ssh.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors = (errors + text).slice(-2_000);
  });
  ssh.stdin.on("error", () => {});
  ssh.once("error", ({ message }) => ended.abort(new Error(`cannot run ssh: ${message}`)));
  ssh.once("close", () => ended.abort(new Error(`the SFTP connection was closed: ${errors.trim()}`)));
  const timeout = new Error(`the SFTP login timed out after ${loginTimeoutMs / 1000} s`);
  const sftp = await withDeadline(untilAborted(sftpOver(ssh), ended.signal), loginTimeoutMs, timeout).catch(
    (error: Error) => {
      ssh.kill();
      throw error;
    },
  );
  const pending = new Set<(error: Error) => void>();
  ended.signal.addEventListener("abort", () => {
    for (const reject of pending) reject(ended.signal.reason);
  });
  sftp.on("error", (error: Error) => ended.abort(error));
  const call = <T = void>(send: (done: (error?: Error | null, result?: T) => void) => void) =>
    new Promise<T>((resolve, reject) => {
      ended.signal.throwIfAborted();
      pending.add(reject);
      send((error, result) => {
        pending.delete(reject);
        if (error) reject(error);
        else resolve(result as T);
      });
    });
  const unlessMissing = (error: Error & { code?: number }): undefined => {
    if (error.code !== noSuchFile) throw error;
  };
  const at = (file: RepositoryFile) => posix.join(folder, pathOf(file));

  async function readFully(handle: Buffer, position: number, length: number): Promise<Buffer> {
    const buffer = Buffer.alloc(length);
    for (let filled = 0; filled < length; ) {
      const count = await call<number>((done) =>
        sftp.read(handle, buffer, filled, length - filled, position + filled, done),
      );
      if (count === 0) throw new Error("a file on the SFTP server is truncated");
      filled += count;
    }
    return buffer;
  }

  async function* readRange(path: string, start: number, end: number): AsyncGenerator<Buffer> {
    const handle = await call<Buffer>((done) => sftp.open(path, "r", done));
    try {
      for (let position = start; position < end; ) {
        const parts: Promise<Buffer>[] = [];
        for (; parts.length < requestsAtOnce && position < end; position += requestBytes) {
          parts.push(readFully(handle, position, Math.min(requestBytes, end - position)));
        }
        yield* await Promise.all(parts);
      }
    } finally {
      await call((done) => sftp.close(handle, done));
    }
  }

  async function writeAll(handle: Buffer, data: Readable): Promise<void> {
    const writes: Promise<void>[] = [];
    let position = 0;
    for await (const chunk of data as AsyncIterable<Buffer>) {
      for (let offset = 0; offset < chunk.length; offset += requestBytes) {
        const length = Math.min(requestBytes, chunk.length - offset);
        const write = call((done) => sftp.write(handle, chunk, offset, length, position + offset, done));
        write.catch(() => {});
        if (writes.push(write) > requestsAtOnce) await writes.shift();
      }
      position += chunk.length;
    }
    await Promise.all(writes);
    await call((done) => sftp.ext_openssh_fsync(handle, done)).catch((error: Error) => {
      if (!/does not support/.test(error.message)) throw error;
    });
  }

  return {
    isFlaky: false,
    async list(type) {
      type Entry = { filename: string; attrs: { size: number } };
      const entries = await call<Entry[]>((done) => sftp.readdir(posix.join(folder, type), done)).catch(unlessMissing);
      return (entries ?? []).flatMap(({ filename: name, attrs }) =>
        isFileName(name) ? { name, size: attrs.size } : [],
      );
    },
    size: (file) => call<{ size: number }>((done) => sftp.stat(at(file), done)).then(({ size }) => size, unlessMissing),
    read: async (file, start, end) => Readable.from(readRange(at(file), start, end), { objectMode: false }),
    async write(file, data) {
      const temporary = `${at(file)}-tmp-${randomBytes(6).toString("hex")}`;
      const open = () => call<Buffer>((done) => sftp.open(temporary, "wx", 0o400, done));
      const handle = await open().catch(async (error: Error) => {
        unlessMissing(error);
        // Another write may create the folder at the same time.
        await call((done) => sftp.mkdir(posix.dirname(temporary), done)).catch(() => {});
        return open();
      });
      try {
        await writeAll(handle, data).finally(() => call((done) => sftp.close(handle, done)));
        await call((done) => sftp.rename(temporary, at(file), done));
      } catch (error) {
        await call((done) => sftp.unlink(temporary, done)).catch(() => {});
        // The protocol has no code for a full disk.
        if ((error as Error).message !== "Failure") throw error;
        throw new Error("the SFTP server rejected a write. Its disk may be full");
      }
    },
    remove: (file) => call((done) => sftp.unlink(at(file), done)).catch(unlessMissing),
    close: () => void ssh.kill(),
  };
}
