import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { Server, utils } from "ssh2";
import { describe, expect, it, onTestFinished } from "vitest";
import { knownHosts, sshArgs } from "../../components/machines/ssh-options";
import { DockerHost } from "../../operations/docker/docker-host";
import { SshConnection } from "./connection";
import { generateKeyPair } from "./key-pair";
import { hostKeyAlias } from "./known-hosts";

type KeyPair = { public: string; private: string };

const ed25519 = generateKeyPair();
const otherEd25519 = generateKeyPair();
const ecdsa = utils.generateKeyPairSync("ecdsa", { bits: 256 });
const rsa = utils.generateKeyPairSync("rsa", { bits: 2048 });
const loginKey = generateKeyPair().private;

/** A checkout's SSH files, and the machine to connect to. */
interface Login {
  root: string;
  port: number;
  instance: string;
}

/** Starts a server that admits everyone and answers every command as Docker's `/version` would. */
async function listen(...keys: KeyPair[]): Promise<number> {
  const server = new Server({ hostKeys: keys.map((key) => key.private) }, (client) => {
    client.on("error", () => {}).on("authentication", (login) => login.accept());
    client.on("session", (accept) =>
      accept().on("exec", (start) => {
        const stream = start();
        const body = '{"ApiVersion":"1.41"}';
        stream.once("data", () => {
          stream.write(`HTTP/1.1 200 OK\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
          stream.exit(0);
          stream.end();
        });
      }),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const fileIn = (root: string) => join(root, knownHosts("ci"));

function checkout(knownHostsText?: string): string {
  const root = mkdtempSync(join(tmpdir(), "drover-host-key-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(dirname(fileIn(root)), { recursive: true });
  writeFileSync(join(root, "key"), loginKey, { mode: 0o600 });
  if (knownHostsText !== undefined) writeFileSync(fileIn(root), knownHostsText);
  return root;
}

function openSshArgs({ root, instance }: Login): string[] {
  return ["-F", "none", ...sshArgs({ key: join(root, "key"), stack: "ci", root, hostname: "ops100", instance })];
}

const clients: Record<string, (login: Login) => Promise<unknown>> = {
  async "the provider and the CLI"({ root, port, instance }) {
    const connection = await SshConnection.connect(
      {
        ...{ hostname: "ops100", stack: "ci", address: "127.0.0.1", port, user: "drover", privateKey: loginKey },
        ...{ hostKeyAlias: hostKeyAlias("ops100", instance), knownHostsFile: fileIn(root) },
      },
      60_000,
    );
    connection.close();
  },
  OpenSSH(login) {
    const run = promisify(execFile)("ssh", [...openSshArgs(login), "-p", `${login.port}`, "drover@127.0.0.1", "true"]);
    run.child.stdin?.end("\n");
    return run;
  },
};

const pin = (key: KeyPair) => `ops100.first ${key.public.trim()}\n`;
const rejected = /host key/i;

describe.each(Object.entries(clients))("%s", (_name, connect) => {
  it.each([
    ["Ed25519", otherEd25519],
    ["ECDSA", ecdsa],
    ["RSA", rsa],
  ])("rejects another %s key and does not record it", async (_type, key) => {
    const root = checkout();
    await connect({ root, port: await listen(ed25519), instance: "first" });
    await expect(connect({ root, port: await listen(key), instance: "first" })).rejects.toThrow(rejected);
    expect(readFileSync(fileIn(root), "utf8")).toBe(pin(ed25519));
  });

  it.each([
    ["ECDSA", ecdsa],
    ["RSA", rsa],
  ])("requests the pinned %s key from a server that has several", async (_type, key) => {
    const root = checkout(pin(key));
    await connect({ root, port: await listen(ed25519, ecdsa, rsa), instance: "first" });
    expect(readFileSync(fileIn(root), "utf8")).toBe(pin(key));
  });

  it("accepts a new key from a replaced machine", async () => {
    const root = checkout(pin(ed25519));
    await connect({ root, port: await listen(ecdsa), instance: "second" });
    expect(readFileSync(fileIn(root), "utf8")).toBe(`${pin(ed25519)}ops100.second ${ecdsa.public.trim()}\n`);
  });

  it.each([
    ["a comment and CRLF", `ops100.first ${ed25519.public.trim()} checked\r\n`],
    ["an address after the alias", `ops100.first,10.77.0.10 ${ed25519.public.trim()}\n`],
    ["tabs and upper case", `OPS100.First\t${ed25519.public.trim().replace(" ", "\t")}`],
  ])("honours a pin written with %s", async (_form, text) => {
    const root = checkout(text);
    await connect({ root, port: await listen(ed25519), instance: "first" });
    await expect(connect({ root, port: await listen(ecdsa), instance: "first" })).rejects.toThrow(rejected);
    expect(readFileSync(fileIn(root), "utf8")).toBe(text);
  });
});

it("the fallback Docker plugin connects only to the server with the pinned key", async () => {
  const root = checkout(pin(ecdsa));
  const version = async (port: number) => {
    const host = new DockerHost(`ssh://drover@127.0.0.1:${port}`, openSshArgs({ root, port, instance: "first" }));
    onTestFinished(() => host.close());
    return host.use("short", new AbortController().signal, async ({ apiVersion }) => apiVersion);
  };
  expect(await version(await listen(ed25519, ecdsa))).toBe("1.41");
  await expect(version(await listen(ed25519))).rejects.toThrow(rejected);
});
