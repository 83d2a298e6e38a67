import { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import { open } from "@drover/lib/marathon/connection";
import { dueAt } from "../../operations/pki/renewal";
import { HEALTH_PATH } from "../../templates/haproxy/settings";
import type { Outputs } from "../pulumi/stack";
import type { Finding } from "../terminal/format";

/** A certificate with no longer to live has missed its renewal. */
const warnBeforeMs = 30 * 24 * 3600 * 1000;

/** The front door as a user comes to it, by its name. */
export interface FrontDoorState {
  isWell: boolean;
  /** Completes "front door …". */
  text: string;
  /** Undefined where it did not answer. */
  certificate?: { ends: Date; due: Date | undefined };
}

/** Whether the front door answers, and has what it needs behind it. */
export async function frontDoorState({ endpoints, caCertificate }: Outputs, limitMs: number): Promise<FrontDoorState> {
  const url = new URL(HEALTH_PATH, endpoints.frontDoor);
  // A local domain below .localhost is this computer, whether or not its resolver knows.
  const lookup = url.hostname.endsWith(".localhost") ? fixedLookup("127.0.0.1") : undefined;
  try {
    // A TLS session that is taken up again shows no certificate.
    const request = { method: "GET", timeoutMs: limitMs, agent: false } as const;
    const answer = await open(url, { urls: [], ca: caCertificate, lookup }, request);
    const shown = new X509Certificate((answer.socket as TLSSocket).getPeerCertificate().raw);
    const certificate = { ends: new Date(shown.validTo), due: dueAt(shown.toString(), caCertificate) };
    answer.resume();
    const isWell = answer.statusCode === 200;
    const text = isWell ? "answers" : `answers ${answer.statusCode}: masters or Marathon are missing`;
    return { isWell, text, certificate };
  } catch (error) {
    return { isWell: false, text: `does not answer: ${(error as Error).message}` };
  }
}

const dayOf = (date: Date) => date.toISOString().slice(0, 10);

/**
 * What there is to say of the front door and its certificate. Those inside the cluster live longer and are renewed by the
 * same updates, so none ends before this one.
 */
export function frontDoorFindings(stack: string, state: FrontDoorState, now: Date): Finding[] {
  const { isWell, text, certificate } = state;
  const door = { what: "front door", ok: isWell, text };
  if (!certificate) return [door];
  const { ends, due } = certificate;
  const renewal = due
    ? `\`npm run up -- ${stack}\` makes a new one${due > now ? ` from ${dayOf(due)} on` : ""}`
    : `its authority ends then, and \`drover rotate ${stack}\` makes a new one`;
  const ok = ends.getTime() - now.getTime() > warnBeforeMs;
  return [door, { what: "certificate", ok, text: `valid until ${dayOf(ends)}: ${renewal}` }];
}
