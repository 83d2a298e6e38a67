import { createPrivateKey, createPublicKey, type KeyObject, sign } from "node:crypto";
import { request } from "node:https";
import type { AcmeAccount } from "@drover/lib/ingress-certificates";

const answerLimitMs = 30_000;
/** How often a request is made again whose nonce the authority no longer knows. */
const nonceTries = 5;

/** An authority's answer. */
interface Answer {
  status: number;
  headers: NodeJS.Dict<string | string[]>;
  body: string;
}

/** An error response of the CA. */
export class AcmeError extends Error {
  readonly retryAfterMs: number | undefined;

  constructor(message: string, answer: Answer) {
    super(message);
    this.retryAfterMs = retryAfterMs(answer);
  }
}

/** How long a response's `Retry-After` header asks to wait. It has seconds or an HTTP date. */
export function retryAfterMs({ headers }: Answer): number | undefined {
  const value = String(headers["retry-after"] ?? "").trim();
  const ms = /^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - Date.now();
  return ms > 0 ? ms : undefined;
}

/** Where an authority takes what; the rest of its directory is not needed. */
interface Directory {
  newNonce: string;
  newAccount: string;
  newOrder: string;
}

/** Signed requests to an authority that speaks ACME (RFC 8555), by one account. */
export class AcmeSession {
  private readonly key: KeyObject;
  /** The account's URL, once it is known. */
  private account: string | undefined;
  private nonce: string | undefined;

  private constructor(
    readonly directory: Directory,
    private readonly ca: string | undefined,
    key: string,
  ) {
    this.key = createPrivateKey(key);
  }

  /** Opens the account, which is made where there is none with this key. */
  static async open({ directory, email, key, ca }: AcmeAccount): Promise<AcmeSession> {
    const found = await ask("GET", directory, ca);
    if (found.status !== 200) throw new AcmeError(`${directory} answers ${found.status}`, found);
    const session = new AcmeSession(JSON.parse(found.body) as Directory, ca, key);
    const { headers } = await session.post(session.directory.newAccount, {
      termsOfServiceAgreed: true,
      contact: [`mailto:${email}`],
    });
    session.account = String(headers.location);
    return session;
  }

  /**
   * Sends something, or asks for what there is when nothing is sent.
   * @throws Error with the authority's own words when it refuses
   */
  async post(url: string, content?: object): Promise<Answer> {
    for (let tries = 1; ; tries++) {
      this.nonce ??= await this.newNonce();
      const answer = await ask("POST", url, this.ca, this.signed(url, content));
      this.nonce = answer.headers["replay-nonce"] as string | undefined;
      if (answer.status < 400) return answer;
      const isStale = answer.body.includes("urn:ietf:params:acme:error:badNonce");
      if (!isStale || tries === nonceTries) throw new AcmeError(`the authority refuses: ${wordsOf(answer)}`, answer);
    }
  }

  private async newNonce(): Promise<string> {
    const answer = await ask("HEAD", this.directory.newNonce, this.ca);
    if (answer.status >= 400) throw new AcmeError(`${this.directory.newNonce} answers ${answer.status}`, answer);
    return answer.headers["replay-nonce"] as string;
  }

  private signed(url: string, content?: object): string {
    const { crv, kty, x, y } = createPublicKey(this.key).export({ format: "jwk" });
    const signer = this.account === undefined ? { jwk: { crv, kty, x, y } } : { kid: this.account };
    const head = encoded({ alg: "ES256", nonce: this.nonce, url, ...signer });
    const payload = content === undefined ? "" : encoded(content);
    const signature = sign("sha256", Buffer.from(`${head}.${payload}`), { key: this.key, dsaEncoding: "ieee-p1363" });
    return JSON.stringify({ protected: head, payload, signature: signature.toString("base64url") });
  }
}

function encoded(value: object): string {
  return Buffer.from(JSON.stringify(value)).toString("base64url");
}

function wordsOf({ status, body }: Answer): string {
  try {
    return (JSON.parse(body) as { detail?: string }).detail ?? `${status}`;
  } catch {
    return `${status}`;
  }
}

function ask(method: string, url: string, ca: string | undefined, body?: string): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(answerLimitMs);
    const headers = { "content-type": "application/jose+json", "user-agent": "drover" };
    const call = request(url, { method, headers, signal, ...(ca && { ca }) }, (answer) => {
      let text = "";
      answer.setEncoding("utf8").on("data", (chunk: string) => {
        text += chunk;
      });
      answer.on("end", () => resolve({ status: answer.statusCode ?? 0, headers: answer.headers, body: text }));
      answer.on("error", reject);
    });
    call.on("error", ({ message }) => reject(new Error(`${new URL(url).host} does not answer: ${message}`)));
    call.end(body);
  });
}
