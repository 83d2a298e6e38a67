import { createHmac, randomBytes } from "node:crypto";
import { sendRequest } from "../http/client";
import { freePort } from "./port";
import { cachedProgram } from "./programs";
import { ServerProcess } from "./server-process";
import { waitFor } from "./wait";

const version = "3.37.0";
const [account, container] = ["drover", "tests"];

export interface TestAzurite {
  /** On 127.0.0.1. */
  port: number;
  account: string;
  /** Always give it to a client. Without one, Azure's SDKs ask the metadata service for a token. */
  key: string;
  /** An empty container. */
  container: string;
  stop(): Promise<void>;
}

/**
 * Starts Microsoft's emulator of Azure Blob Storage, which checks signatures. It is large, so it is no dev dependency.
 * @param pemFile a certificate with its key, for HTTPS
 */
export async function startAzurite(pemFile?: string): Promise<TestAzurite> {
  const program = await cachedProgram(`azurite-${version}`, "node_modules/azurite/dist/src/blob/main.js", (prefix) => [
    ...["npm", "install", "--prefix", prefix, "--no-audit", "--no-fund", "--ignore-scripts", `azurite@${version}`],
  ]);
  const [port, key] = [await freePort(), randomBytes(32).toString("base64")];
  const args = [
    ...[
      program,
      "--blobPort",
      String(port),
      "--inMemoryPersistence",
      "--disableTelemetry",
      "--skipApiVersionCheck",
      "--silent",
    ],
    ...(pemFile ? ["--cert", pemFile, "--key", pemFile] : []),
  ];
  const server = new ServerProcess("azurite", port, args, { AZURITE_ACCOUNTS: `${account}:${key}` });
  const stop = () => server.end("SIGKILL");
  const origin = `${pemFile ? "https" : "http"}://127.0.0.1:${port}`;
  await waitFor("Azurite", () => createContainer(origin, key), 120_000).catch(async (cause) => {
    await stop();
    throw new Error(`Azurite did not start: ${server.output}`, { cause });
  });
  return { port, account, key, container, stop };
}

/** Signs the request with a shared key. The eleven empty lines stand for standard headers. */
async function createContainer(origin: string, key: string): Promise<true> {
  const path = `/${account}/${container}`;
  const headers = { "x-ms-date": new Date().toUTCString(), "x-ms-version": "2021-12-02" };
  const signed = ["PUT", ...Array(11).fill(""), ...Object.entries(headers).map((pair) => pair.join(":"))];
  const signature = createHmac("sha256", Buffer.from(key, "base64"))
    .update([...signed, `/${account}${path}`, "restype:container"].join("\n"))
    .digest("base64");
  const { status, body } = await sendRequest(`${origin}${path}?restype=container`, {
    method: "PUT",
    headers: { ...headers, authorization: `SharedKey ${account}:${signature}` },
    rejectUnauthorized: false,
    timeoutMs: 30_000,
  });
  if (status !== 201) throw new Error(`cannot create a container: ${status} ${body}`);
  return true;
}
