import "reflect-metadata";
import { webcrypto } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { AcmeAccount } from "@drover/lib/ingress-certificates";
import * as x509 from "@peculiar/x509";
import { AcmeError, AcmeSession, retryAfterMs } from "./acme-session";

const lookMs = 1_000;
const limitMs = 120_000;

const curve = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

/** What an authority tells of an order, or of its question whose a host name is. */
interface Progress {
  status: "pending" | "ready" | "processing" | "valid" | "invalid";
  error?: { detail: string };
  /** Of an order. */
  authorizations: string[];
  finalize: string;
  certificate: string;
  /** Of a question: the ways to answer it. */
  challenges: { type: string; url: string; error?: { detail: string } }[];
}

/**
 * Orders a certificate for one host name, and proves by HTTP that the cluster has it. The proxies answer the authority by
 * themselves (`templates/haproxy/ingress-proxy.ts`), whichever of them it asks.
 * @returns certificate, chain and key in one PEM text
 * @throws Error with the authority's own words
 */
export async function orderCertificate(account: AcmeAccount, host: string): Promise<string> {
  const session = await AcmeSession.open(account);
  const made = await session.post(session.directory.newOrder, { identifiers: [{ type: "dns", value: host }] });
  const order = JSON.parse(made.body) as Progress;
  const url = String(made.headers.location);

  for (const question of order.authorizations) {
    const { status, challenges } = await progress(session, question);
    if (status === "valid") continue;
    const challenge = challenges.find(({ type }) => type === "http-01");
    if (!challenge) throw new Error("the authority does not take a proof by HTTP");
    await session.post(challenge.url, {});
    await settled(session, question, "valid");
  }

  const { request, key } = await signingRequest(host);
  await settled(session, url, "ready");
  await session.post(order.finalize, { csr: request });
  const { certificate } = await settled(session, url, "valid");
  return `${(await session.post(certificate)).body}\n${key}`;
}

async function progress(session: AcmeSession, url: string): Promise<Progress> {
  return JSON.parse((await session.post(url)).body) as Progress;
}

/** Waits until something has a status. @throws Error that says why it never will */
async function settled(session: AcmeSession, url: string, wanted: Progress["status"]): Promise<Progress> {
  const endMs = Date.now() + limitMs;
  for (;;) {
    const answer = await session.post(url);
    const now = JSON.parse(answer.body) as Progress;
    if (now.status === wanted) return now;
    if (now.status === "invalid") {
      const error = now.error ?? now.challenges?.find((challenge) => challenge.error)?.error;
      throw new Error(error?.detail ?? "the authority calls the order invalid");
    }
    const waitMs = retryAfterMs(answer) ?? lookMs;
    if (Date.now() + waitMs > endMs) throw new AcmeError(`the CA will not finish within ${limitMs / 1000} s`, answer);
    await pause(waitMs);
  }
}

/** A new key in PEM, and the request for its certificate. */
async function signingRequest(host: string): Promise<{ request: string; key: string }> {
  const keys = await webcrypto.subtle.generateKey(curve, true, ["sign", "verify"]);
  const request = await x509.Pkcs10CertificateRequestGenerator.create({
    keys,
    signingAlgorithm: curve,
    extensions: [new x509.SubjectAlternativeNameExtension([{ type: "dns", value: host }])],
  });
  const key = x509.PemConverter.encode(await webcrypto.subtle.exportKey("pkcs8", keys.privateKey), "PRIVATE KEY");
  return { request: Buffer.from(request.rawData).toString("base64url"), key };
}
