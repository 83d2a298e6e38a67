import { X509Certificate } from "node:crypto";
import { afterEach, expect, it, vi } from "vitest";
import { keysOf } from "../pki/generation";
import { certificate } from "./certificate";
import { identity } from "./identity";

const noProgress = () => {};
const at = (rotation: number) => ({ cluster: "test", domain: "drover.test", rotation });

const created = async () => ({ ...at(0), ...(await identity.create(at(0), noProgress)) });
type Known = Awaited<ReturnType<typeof created>>;

async function updated(olds: Known, step: number): Promise<Known> {
  expect(identity.changed(olds, at(step))).toBe(true);
  const known = { ...at(step), ...(await identity.update(olds, at(step), noProgress)) };
  expect(identity.changed(known, at(step))).toBe(false);
  return known;
}

afterEach(() => void vi.useRealTimers());

it("each rotation step's secrets are accepted by its neighbours, and none of the old ones is left after three", async () => {
  const accepts = (one: Known, other: Known) => {
    expect(one.authorities).toContain(other.caCertificate);
    expect(one.authorizedKeys).toContain(other.sshPublicKey);
    expect([one.password, one.formerPassword]).toContain(other.password);
    expect(one.seeds).toContainEqual(other.seeds[0]);
  };
  const first = await created();
  let last = first;
  for (const step of [1, 2, 3]) {
    const next = await updated(last, step);
    accepts(last, next);
    accepts(next, last);
    expect(new X509Certificate(next.serverCertificate).verify(new X509Certificate(next.caCertificate).publicKey)).toBe(
      true,
    );
    last = next;
  }
  for (const old of [...Object.values(keysOf(first)), first.serverKey, first.seeds[0]?.secret]) {
    expect(JSON.stringify(last)).not.toContain(JSON.stringify(old).slice(1, -1));
  }
});

it.each([0, 1, 2, 3])("a state without generations keeps its keys at step %i", async (step) => {
  const { generations: _, seeds: __, ...old } = await created();
  expect(await updated(old as Known, step)).toMatchObject(keysOf(old));
});

it("renews certificates at half of their lifetime, but not repeatedly when the CA is about to expire", async () => {
  const known = await created();
  const wanted = { ...keysOf(known), commonName: "member" };
  const issue = async () => ({ ...wanted, ...(await certificate.create(wanted, noProgress)) });
  const member = await issue();
  const start = Date.now();
  const dueOn = (day: number, issued = member) => {
    vi.setSystemTime(start + day * 24 * 3600_000);
    return [identity.changed(known, at(0)), certificate.changed(issued, wanted)];
  };
  expect(dueOn(190)).toEqual([false, false]);
  expect(dueOn(200)).toEqual([true, false]);
  await updated(known, 0);
  expect(dueOn(2000)).toEqual([true, true]);
  expect(dueOn(3600, await issue())).toEqual([true, false]);
});

it("rejects skipping a rotation step", () => {
  expect(identity.check?.(at(0), at(2))).toEqual([
    { property: "rotation", reason: expect.stringContaining("can become 1, not 2") },
  ]);
  expect(identity.check?.(at(0), at(1))).toEqual([]);
  expect(identity.check?.(at(2), at(1))).toEqual([]);
  expect(identity.check?.(at(3), at(2))).toHaveLength(1);
  expect(identity.check?.({}, at(4))).toEqual([]);
});

it("names the setting to add when a cluster from before internal authentication would gain it", () => {
  const recorded = at(0);
  expect(identity.check?.(recorded, { ...at(0), internalAuth: true })).toEqual([
    { property: "internalAuth", reason: expect.stringContaining("Set drover:internalAuth to false") },
  ]);
  expect(identity.check?.(recorded, { ...at(0), internalAuth: false })).toEqual([]);
});
