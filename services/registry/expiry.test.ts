import { expect, it } from "vitest";
import { expiryOf } from "./expiry";
import type { Repository, UnusedSince } from "./storage";

const day = 86_400_000;

/** @param tags digests by tag, oldest first */
function repository(digests: Record<string, string[]>, tags: Record<string, string> = {}, name = "web"): Repository {
  return {
    name,
    manifests: Object.entries(digests).map(([digest, children]) => ({ digest, children, pushedMs: 0 })),
    tags: Object.entries(tags).map(([tag, digest], index) => ({ name: tag, digest, pushedMs: index })),
  };
}

/** Runs the clean-up on successive days, with the state that the previous run left. */
function cleaner(tags?: number) {
  let unusedSince: UnusedSince = {};
  return (days: number, content: Repository, references: string[] = []) => {
    const retention = { days: 30, tags };
    const expiry = expiryOf(content, { retention, references: new Set(references), unusedSince, nowMs: days * day });
    ({ unusedSince } = expiry);
    return [...expiry.tags, ...expiry.digests];
  };
}

it("deletes an old untagged image only a whole period after the first run", () => {
  const [run, web] = [cleaner(), repository({ old: [], new: [] }, { latest: "new" })];
  expect(run(1000, web)).toEqual([]);
  expect(run(1030, web)).toEqual([]);
  expect(run(1031, web)).toEqual(["old"]);
});

it("restarts the period after a reference, a tag or a push", () => {
  const run = cleaner();
  const digests = { referenced: [], tagged: [], pushed: [] };
  run(0, repository(digests));
  expect(run(19, repository(digests, { latest: "tagged" }), ["referenced"])).toEqual([]);
  const later = repository(digests);
  Object.assign(later.manifests[2] ?? {}, { pushedMs: 20 * day });
  expect(run(20, later)).toEqual([]);
  expect(run(50, later)).toEqual([]);
  expect(run(51, later)).toEqual(["referenced", "tagged", "pushed"]);
});

it("gives an image the whole period even if no clean-up ran for long", () => {
  const run = cleaner();
  run(0, repository({ old: [] }, { latest: "old" }));
  const later = repository({ old: [], new: [] }, { latest: "new" });
  expect(run(100, later)).toEqual([]);
  expect(run(131, later)).toEqual(["old"]);
});

it("keeps the platforms of a kept index, and deletes an index before them", () => {
  const run = cleaner();
  const web = repository({ arm: [], amd: [], old: [], a: ["arm"], b: ["amd"], c: ["amd", "old"] }, { v1: "a" });
  run(0, web);
  expect(run(100, web, ["b"])).toEqual(["c", "old"]);
});

it("keeps all tags by default, and otherwise the newest and the referenced ones", () => {
  const web = repository({ a: [], b: [], c: [], d: [] }, { v1: "a", v2: "b", v3: "c", v4: "d" });
  const [all, newest] = [cleaner(), cleaner(1)];
  for (const run of [all, newest]) run(0, web);
  expect(all(1000, web)).toEqual([]);
  expect(newest(1000, web, ["web:v1", "b"])).toEqual(["v3", "c"]);
});

it("keeps five of the tags that `up` generates, and every other tag beside them", () => {
  const generated = [..."abcdef"].map((letter) => [letter.repeat(12), letter] as const);
  const digests = Object.fromEntries([..."abcdefg"].map((letter) => [letter, []]));
  const content = repository(digests, { mine: "g", ...Object.fromEntries(generated) }, "drover/kafka");
  const run = cleaner();
  run(0, content);
  expect(run(100, content)).toEqual(["aaaaaaaaaaaa", "a"]);
});
