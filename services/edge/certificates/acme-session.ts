import { createPrivateKey, createPublicKey, type KeyObject, sign } from "node:crypto";
import { type HttpResponse, sendRequest } from "@drover/lib/http/client";
import type { AcmeAccount } from "@drover/lib/ingress-certificates";

const timeoutMs = 30_000;
/** The maximum attempts for a request that fails with `badNonce`. */
const nonceTries = 5;

/** An error response of the CA. */
export class AcmeError extends Error {
  readonly retryAfterMs: number | undefined;

  constructor(message: string, response: HttpResponse) {
    super(message);
    this.retryAfterMs = retryAfterMs(response);
  }
}

/** How long a response's `Retry-After` header asks to wait. It has seconds or an HTTP date. */
export function retryAfterMs({ headers }: HttpResponse): number | undefined {
  const value = String(headers["retry-after"] ?? "").trim();
  const ms = /^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - Date.now();
  return ms > 0 ? ms : undefined;
}

/** The directory URLs that Drover uses. */
interface Directory {
  newNonce: string;
  newAccount: string;
  newOrder: string;
}

/** Sends signed ACME (RFC 8555) requests to a CA for one account. */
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

  /** Opens the account for this key, creating it if necessary. */
  static async open({ directory, email, key, ca }: AcmeAccount): Promise<AcmeSession> {
    const found = await send("GET", directory, ca);
    if (found.status !== 200) throw new AcmeError(`${directory} returned ${found.status}`, found);
    const session = new AcmeSession(JSON.parse(found.body) as Directory, ca, key);
    const { headers } = await session.post(session.directory.newAccount, {
      termsOfServiceAgreed: true,
      contact: [`mailto:${email}`],
    });
    session.account = String(headers.location);
    return session;
  }

  /**
   * Sends a signed POST, or a POST-as-GET if there is no content.
   * @throws AcmeError with the CA's error detail
   */
  async post(url: string, content?: object): Promise<HttpResponse> {
    for (let tries = 1; ; tries++) {
      this.nonce ??= await this.newNonce();
      const response = await send("POST", url, this.ca, this.signed(url, content));
      this.nonce = response.headers["replay-nonce"] as string | undefined;
      if (response.status < 400) return response;
      const isStale = response.body.includes("urn:ietf:params:acme:error:badNonce");
      if (!isStale || tries === nonceTries)
        throw new AcmeError(`the CA rejected the request: ${errorDetail(response)}`, response);
    }
  }

  private async newNonce(): Promise<string> {
    const response = await send("HEAD", this.directory.newNonce, this.ca);
    if (response.status >= 400) throw new AcmeError(`${this.directory.newNonce} returned ${response.status}`, response);
    return response.headers["replay-nonce"] as string;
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

function errorDetail({ status, body }: HttpResponse): string {
  try {
    return (JSON.parse(body) as { detail?: string }).detail ?? `${status}`;
  } catch {
    return `${status}`;
  }
}

function send(method: string, url: string, ca: string | undefined, body?: string): Promise<HttpResponse> {
  const { protocol, host } = new URL(url);
  if (protocol !== "https:") throw new Error(`ACME requires HTTPS, but got the URL ${url}`);
  const headers = { "content-type": "application/jose+json", "user-agent": "drover" };
  return sendRequest(url, { method, headers, body, timeoutMs, ...(ca && { ca }) }).catch(({ message }: Error) => {
    throw new Error(`cannot reach ${host}: ${message}`);
  });
}
