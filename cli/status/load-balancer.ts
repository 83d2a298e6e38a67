import { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import { open } from "@drover/lib/marathon/connection";
import { poll } from "@drover/lib/poll";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { responseFrom } from "@drover/lib/waits";
import { dueAt } from "../../operations/pki/renewal";
import { HEALTH_PATH } from "../../templates/haproxy/settings";
import type { Outputs } from "../pulumi/state";
import type { Finding } from "../terminal/format";

/** A certificate that expires within this time has missed its renewal. */
const warnBeforeMs = 30 * 24 * 3600 * 1000;

/** The load balancer as seen through its public host name. */
export interface LoadBalancerState {
  isHealthy: boolean;
  /** Completes "load balancer …". Scripts match "answers" in `drover status --json`. */
  text: string;
  /** Undefined if there was no response. */
  certificate?: { ends: Date; due: Date | undefined };
}

/** Checks that the load balancer responds and has healthy backends. */
export async function checkLoadBalancer(
  { endpoints, caCertificate, frontDoorAddress }: Outputs,
  timeoutMs: number,
  skipsDns = false,
): Promise<LoadBalancerState> {
  const url = new URL(HEALTH_PATH, endpoints.frontDoor);
  // No DNS record can point a .localhost name at the cluster, which need not be on this host.
  const lookup = skipsDns || url.hostname.endsWith(".localhost") ? fixedLookup(frontDoorAddress) : undefined;
  try {
    // A resumed TLS session has no certificate.
    const request = { method: "GET", timeoutMs, agent: false } as const;
    const response = await open(url, { urls: [], ca: caCertificate, lookup }, request);
    const shown = new X509Certificate((response.socket as TLSSocket).getPeerCertificate().raw);
    const certificate = { ends: new Date(shown.validTo), due: dueAt(shown.toString(), caCertificate) };
    response.resume();
    const isHealthy = response.statusCode === 200;
    const text = isHealthy ? "answers" : `answers ${response.statusCode}: no healthy Mesos master or Marathon`;
    return { isHealthy, text, certificate };
  } catch (error) {
    return { isHealthy: false, text: `is unreachable: ${(error as Error).message}` };
  }
}

/**
 * Checks the load balancer after an update. Pulumi checks only what it changes, so a cluster that was down may still be.
 * @param isOnHost otherwise no response proves nothing: DNS or `drover:access.webFrom` may exclude this host
 * @param waitMs how long an election or a proxy's health check may take
 */
export async function checkAfterUpdate(
  outputs: Outputs,
  isOnHost: boolean,
  waitMs = machineTimeout(30_000),
): Promise<{ text: string; isDown: boolean }> {
  let result = { text: "", isDown: true };
  const isSettled = async () => {
    const { isHealthy, text, certificate } = await checkLoadBalancer(outputs, machineTimeout(3_000), isOnHost);
    result = { text, isDown: !isHealthy && (isOnHost || certificate !== undefined) };
    return !result.isDown;
  };
  await responseFrom("the load balancer's backends", poll(isSettled, { timeoutMs: waitMs, intervalMs: 1_000 }));
  return result;
}

const dayOf = (date: Date) => date.toISOString().slice(0, 10);

/** The findings for the load balancer and its certificate. Internal certificates are renewed with it and expire later. */
export function loadBalancerFindings(stack: string, state: LoadBalancerState, now: Date): Finding[] {
  const { isHealthy, text, certificate } = state;
  const endpoint = { what: "front door", ok: isHealthy, text };
  if (!certificate) return [endpoint];
  const { ends, due } = certificate;
  const renewal = due
    ? `\`drover up ${stack}\` renews it${due > now ? ` from ${dayOf(due)}` : ""}`
    : `its CA expires then. Run \`drover rotate ${stack}\``;
  const ok = ends.getTime() - now.getTime() > warnBeforeMs;
  return [endpoint, { what: "certificate", ok, text: `valid until ${dayOf(ends)}: ${renewal}` }];
}
