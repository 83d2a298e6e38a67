import "reflect-metadata";
import { webcrypto } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { AcmeAccount } from "@drover/lib/ingress-certificates";
import * as x509 from "@peculiar/x509";
import { AcmeError, AcmeSession, retryAfterMs } from "./acme-session";

const pollMs = 1_000;
const timeoutMs = 120_000;

const curve = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

/** An ACME order or authorization. */
interface AcmeResource {
  status: "pending" | "ready" | "processing" | "valid" | "invalid";
  error?: { detail: string };
  /** Orders only. */
  authorizations: string[];
  finalize: string;
  certificate: string;
  /** Authorizations only. */
  challenges: { type: string; url: string; error?: { detail: string } }[];
}

/**
 * Orders a certificate for one host with an HTTP-01 challenge. Every ingress proxy responds to the challenge by itself
 * (templates/haproxy/ingress-proxy.ts).
 * @returns certificate, chain and key in one PEM text
 * @throws Error with the CA's error detail
 */
export async function orderCertificate(account: AcmeAccount, host: string): Promise<string> {
  const session = await AcmeSession.open(account);
  const created = await session.post(session.directory.newOrder, { identifiers: [{ type: "dns", value: host }] });
  const order = JSON.parse(created.body) as AcmeResource;
  const url = String(created.headers.location);

  for (const authorization of order.authorizations) {
    const { status, challenges } = await fetchResource(session, authorization);
    if (status === "valid") continue;
    const challenge = challenges.find(({ type }) => type === "http-01");
    if (!challenge) throw new Error("the CA does not offer the http-01 challenge");
    await session.post(challenge.url, {});
    await waitForStatus(session, authorization, "valid");
  }

  const { request, key } = await signingRequest(host);
  await waitForStatus(session, url, "ready");
  await session.post(order.finalize, { csr: request });
  const { certificate } = await waitForStatus(session, url, "valid");
  return `${(await session.post(certificate)).body}\n${key}`;
}

async function fetchResource(session: AcmeSession, url: string): Promise<AcmeResource> {
  return JSON.parse((await session.post(url)).body) as AcmeResource;
}

/** Polls until a resource has a status, honouring `Retry-After`. @throws Error if it becomes invalid or times out */
async function waitForStatus(session: AcmeSession, url: string, wanted: AcmeResource["status"]): Promise<AcmeResource> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const response = await session.post(url);
    const current = JSON.parse(response.body) as AcmeResource;
    if (current.status === wanted) return current;
    if (current.status === "invalid") {
      const error = current.error ?? current.challenges?.find((challenge) => challenge.error)?.error;
      throw new Error(error?.detail ?? "the CA marked the order as invalid");
    }
    const waitMs = retryAfterMs(response) ?? pollMs;
    if (Date.now() + waitMs > deadline)
      throw new AcmeError(`the CA will not finish within ${timeoutMs / 1000} s`, response);
    await pause(waitMs);
  }
}

/** Generates a PEM key and its certificate signing request. */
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
