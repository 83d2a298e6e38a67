import type { Json, JsonResponse } from "@drover/lib/framework/test/call-json";
import { expect } from "vitest";
import { compare } from "./compare";

/** A request that was sent to upstream, and its response. */
export interface Recorded {
  name: string;
  method: string;
  path: string;
  headers?: Record<string, string>;
  body?: Json;
  /** Omitted for a set-up request, whose response is not compared. */
  status?: number;
  json?: Json;
  text?: string;
}

/** A deliberate or timing-dependent difference. The documentation must contain `why`. */
export interface Deliberate {
  /** Matches `folder/name /path/of/the/field: upstream | actual`. */
  where: RegExp;
  why: string;
}

/** Lists every field in which a response differs from the recorded one. */
export function differences(
  { name, status, json, text = "" }: Recorded,
  response: Pick<JsonResponse, "status" | "body">,
): string[] {
  if (status === undefined) return [];
  const found =
    status === response.status
      ? compare(json ?? text, response.body)
      : [{ path: "status", upstream: status, actual: `${response.status} ${JSON.stringify(response.body)}` }];
  return found.map(
    ({ path, upstream, actual }) => `${name} ${path}: ${JSON.stringify(upstream)} | ${JSON.stringify(actual)}`,
  );
}

/**
 * Fails on a difference that is not listed, and on a listed difference that no longer occurs.
 * @param isExternal the server may be upstream itself, so listed differences need not occur
 */
export function expectOnly(
  deliberate: readonly Deliberate[],
  folder: string,
  found: readonly string[],
  isExternal = false,
): void {
  const all = found.map((each) => `${folder}/${each}`);
  const unexplained = all.filter((each) => !deliberate.some(({ where }) => where.test(each)));
  expect(unexplained).toEqual([]);
  if (isExternal) return;
  const stale = deliberate.filter(
    ({ where }) => where.source.startsWith(`^${folder}`) && !all.some((each) => where.test(each)),
  );
  expect(stale, "listed differences that no longer occur").toEqual([]);
}
