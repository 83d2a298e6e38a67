import { type Dial, get } from "@drover/lib/http/tunnel";
import type { RouteProblem } from "@drover/lib/marathon/route-problem";
import { edgePort } from "@drover/lib/ports";
import type { Finding } from "../terminal/format";

/** A certificate beside the cluster's own, by the host names it is for. */
export interface ShownCertificate {
  name: string;
  /** ISO 8601; undefined while it is being ordered. */
  ends?: string;
  /** Why there is none, or no newer one. */
  problem?: string;
}

/** What the edge of a core machine tells of its front proxy. */
export interface EdgeState {
  problems: RouteProblem[];
  certificates: ShownCertificate[];
}

/** Apps, or certificates, that are named before the rest is only counted. */
const mostShown = 5;

export async function edgeState(dial: Dial, address: string, limitMs: number): Promise<EdgeState> {
  const { body } = await get(dial, address, edgePort, "/health", limitMs);
  return JSON.parse(body) as EdgeState;
}

/** What there is to say of apps that nothing leads to, and of those that are served without something they ask for. */
export function routeFindings(problems: readonly RouteProblem[]): Finding[] {
  return [false, true].flatMap((ok) => {
    const these = problems.filter(({ isServed }) => isServed === ok);
    const texts = [...new Set(these.map(({ appId, message }) => `${appId.slice(1)}: ${message}`))];
    return texts.length === 0 ? [] : [{ what: "routes", ok, text: `${ok ? "served, but " : ""}${someOf(texts)}` }];
  });
}

/** What there is to say of certificates beside the cluster's own; nothing where there are none. */
export function certificatesFinding(certificates: readonly ShownCertificate[]): Finding[] {
  if (certificates.length === 0) return [];
  const what = "certificates";
  const day = (ends: string) => ends.slice(0, 10);
  const bad = certificates.filter(({ problem }) => problem !== undefined);
  if (bad.length > 0) {
    const texts = bad.map(({ name, ends, problem }) => `${name}${ends ? `, until ${day(ends)}` : ""}: ${problem}`);
    return [{ what, ok: false, text: someOf(texts) }];
  }
  const there = certificates.filter(({ ends }) => ends !== undefined);
  const [first] = there.sort((a, b) => ((a.ends ?? "") < (b.ends ?? "") ? -1 : 1));
  const next = first?.ends ? [`the first ends ${day(first.ends)}: ${first.name}`] : [];
  const ordered = certificates.length - there.length;
  const text = [`${there.length} for other names`, ...(ordered > 0 ? [`${ordered} being ordered`] : []), ...next];
  return [{ what, ok: true, text: text.join("; ") }];
}

function someOf(texts: readonly string[]): string {
  const more = texts.length > mostShown ? [`… ${texts.length} in all`] : [];
  return [...texts.slice(0, mostShown), ...more].join("; ");
}
