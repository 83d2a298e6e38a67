import { execFile, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { Agent, type IncomingMessage, request } from "node:http";
import { pipeline, type Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { withDeadline } from "../../poll";
import { environmentOf, type ResticOptions } from "../restic";
import { listMediaType, type RepositoryFile, type Storage } from "./gateway";

const startTimeoutMs = 60_000;

type Variables = Record<string, string | undefined>;

/** rclone's name and settings for one of restic's `s3:` or `azure:` locations. */
export function rcloneRemote(location: string, given: Variables): { remote: string; settings: Variables } {
  const common = { RCLONE_CONFIG: "/dev/null", RCLONE_CA_CERT: given.RESTIC_CACERT };
  const [, container, path = ""] = /^azure:([^:]+):\/*(.*)$/s.exec(location) ?? [];
  if (container) {
    const { AZURE_ACCOUNT_NAME: account, AZURE_ACCOUNT_KEY: key, AZURE_ACCOUNT_SAS: token } = given;
    const host = `blob.${given.AZURE_ENDPOINT_SUFFIX ?? "core.windows.net"}`;
    const login =
      token && !key
        ? { RCLONE_AZUREBLOB_SAS_URL: `https://${account}.${host}/${container}?${token.replace(/^\?/, "")}` }
        : { RCLONE_AZUREBLOB_ACCOUNT: account, RCLONE_AZUREBLOB_KEY: key, RCLONE_AZUREBLOB_ENDPOINT: host };
    return { remote: `:azureblob:${container}/${path}`, settings: { ...common, ...login } };
  }
  const [, scheme = "https://", host = "", bucket] = /^s3:(https?:\/\/)?([^/]+)\/(.*)$/s.exec(location) ?? [];
  const isAmazon = /^s3[\w.-]*\.amazonaws\.com$/.test(host);
  const settings = {
    RCLONE_S3_PROVIDER: isAmazon ? "AWS" : "Other",
    // Without an endpoint, rclone follows Amazon's redirect to the bucket's region.
    RCLONE_S3_ENDPOINT: isAmazon && !/fips|dualstack/.test(host) ? undefined : scheme + host,
    RCLONE_S3_REGION: given.AWS_DEFAULT_REGION,
    RCLONE_S3_ENV_AUTH: "true",
    RCLONE_S3_NO_CHECK_BUCKET: "true",
    // restic ignores it, and rclone does not start with it.
    AWS_CA_BUNDLE: undefined,
  };
  return { remote: `:s3:${bucket}`, settings: { ...common, ...settings } };
}

/** restic finds a bucket's region by itself, and rclone does not. Servers name it when they reject another one. */
function findRegion(remote: string, env: Variables): Promise<string | undefined> {
  const args = ["lsf", "--dump=bodies", "--retries=1", "--low-level-retries=1", `${remote}/keys`];
  return new Promise((resolve) => {
    execFile("rclone", args, { env, timeout: startTimeoutMs }, (_error, _output, log) =>
      resolve(/(?:<Region>|^X-Amz-Bucket-Region: )([\w-]+)/im.exec(log)?.[1]),
    );
  });
}

/** A repository in S3 or Azure Blob, through an rclone that serves it on the loopback address, with a password. */
export async function objectStorage(options: ResticOptions): Promise<Storage> {
  await options.provideRclone?.();
  // The user's own settings belong to other remotes.
  const given = Object.fromEntries(Object.entries(environmentOf(options)).filter(([name]) => !/^RCLONE_/.test(name)));
  const { remote, settings } = rcloneRemote(options.location, given);
  const password = randomBytes(24).toString("hex");
  const env: Variables = { ...given, ...settings };
  if (remote.startsWith(":s3:")) env.RCLONE_S3_REGION ??= (await findRegion(remote, env)) ?? given.AWS_REGION;
  const rclone = spawn("rclone", ["serve", "restic", "--addr=127.0.0.1:0", "--cache-objects=false", remote], {
    env: { ...env, RCLONE_USER: "drover", RCLONE_PASS: password },
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  const lastError = () => log.trim().split("\n").at(-1);
  const started = new Promise<string>((resolve, reject) => {
    rclone.stderr.setEncoding("utf8").on("data", (text: string) => {
      log = (log + text).slice(-4_000);
      const url = /http:\/\/127\.0\.0\.1:\d+\//.exec(log)?.[0];
      if (url) resolve(url);
    });
    rclone.once("error", ({ message }) => reject(new Error(`cannot run rclone: ${message}`)));
    rclone.once("close", () => reject(new Error(`rclone exited: ${lastError()}`)));
  });
  const agent = new Agent({ keepAlive: true });
  const close = () => {
    process.off("exit", close);
    agent.destroy();
    rclone.kill("SIGKILL");
  };
  process.once("exit", close);
  const url = await withDeadline(started, startTimeoutMs, new Error("rclone did not start")).catch((error: Error) => {
    close();
    throw error;
  });

  const send = (method: string, { type, name }: RepositoryFile, headers = {}, body?: Readable) =>
    new Promise<IncomingMessage>((resolve, reject) => {
      const target = url + (type === "config" ? type : `${type}/${name}`);
      const sent = request(target, { method, headers, agent, auth: `drover:${password}` }, (response) => {
        const { statusCode = 0 } = response;
        if (statusCode < 300 || (statusCode === 404 && method === "HEAD")) return resolve(response);
        response.resume();
        reject(new Error(`the storage rejected a request: ${lastError()}`));
      }).on("error", reject);
      if (body) pipeline(body, sent, (error) => error && reject(error));
      else sent.end();
    });
  return {
    isFlaky: true,
    list: async (type) =>
      ((await json(await send("GET", { type, name: "" }, { accept: listMediaType }))) ?? []) as {
        name: string;
        size: number;
      }[],
    async size(file) {
      const { statusCode, headers } = (await send("HEAD", file)).resume();
      return statusCode === 404 ? undefined : Number(headers["content-length"]);
    },
    read: (file, start, end) => send("GET", file, { range: `bytes=${start}-${end - 1}` }),
    write: async (file, data, size) => void (await send("POST", file, { "content-length": size }, data)).resume(),
    remove: async (file) => void (await send("DELETE", file)).resume(),
    close,
  };
}
