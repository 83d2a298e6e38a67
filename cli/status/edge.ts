import { type Dial, get } from "@drover/lib/http/tunnel";
import type { RouteProblem } from "@drover/lib/marathon/route-problem";
import { edgePort } from "@drover/lib/ports";
import type { Finding } from "../terminal/format";

/** A certificate in addition to the cluster's own. */
export interface ShownCertificate {
  name: string;
  /** ISO 8601; undefined while it is being ordered. */
  ends?: string;
  /** Why ordering or renewal failed. */
  problem?: string;
}

/** The state of a core machine's route controller. */
export interface EdgeState {
  problems: RouteProblem[];
  certificates: ShownCertificate[];
}

const maxShown = 5;

export async function edgeState(dial: Dial, address: string, timeoutMs: number): Promise<EdgeState> {
  const { body } = await get(dial, address, edgePort, "/health", timeoutMs);
  return JSON.parse(body) as EdgeState;
}

/** The findings for apps that are not routed, or only in part. */
export function routeFindings(problems: readonly RouteProblem[]): Finding[] {
  return [false, true].flatMap((ok) => {
    const these = problems.filter(({ isServed }) => isServed === ok);
    const texts = [...new Set(these.map(({ appId, message }) => `${appId.slice(1)}: ${message}`))];
    return texts.length === 0 ? [] : [{ what: "routes", ok, text: `${ok ? "served, but " : ""}${someOf(texts)}` }];
  });
}

/** The finding for certificates other than the cluster's own, if there are any. */
export function certificatesFinding(certificates: readonly ShownCertificate[]): Finding[] {
  if (certificates.length === 0) return [];
  const what = "certificates";
  const day = (ends: string) => ends.slice(0, 10);
  const bad = certificates.filter(({ problem }) => problem !== undefined);
  if (bad.length > 0) {
    const texts = bad.map(({ name, ends, problem }) => `${name}${ends ? `, expires ${day(ends)}` : ""}: ${problem}`);
    return [{ what, ok: false, text: someOf(texts) }];
  }
  const issued = certificates.filter(({ ends }) => ends !== undefined);
  const [first] = issued.sort((a, b) => ((a.ends ?? "") < (b.ends ?? "") ? -1 : 1));
  const next = first?.ends ? [`${first.name} expires first, on ${day(first.ends)}`] : [];
  const ordered = certificates.length - issued.length;
  const text = [`${issued.length} for other names`, ...(ordered > 0 ? [`${ordered} being ordered`] : []), ...next];
  return [{ what, ok: true, text: text.join("; ") }];
}

/** Joins the first few texts, and counts them all if there are more. */
export function someOf(texts: readonly string[]): string {
  const more = texts.length > maxShown ? [`… ${texts.length} in all`] : [];
  return [...texts.slice(0, maxShown), ...more].join("; ");
}
