import { expect, it, vi } from "vitest";
import { linesOf } from "../../plugins/drover/server/machine-plan";
import { type Effect, effectOn, effects, roles } from "../../stacks/effects";
import { serviceNames } from "../../stacks/settings/services";
import { argsOf, type Cloud, type Edit, editsOf } from "./effects/edits";
import { isRejected, preview, type Run, reachOf, run, unseenChanges } from "./effects/engine";

// Nearly all runs have the same seeds, and so derive the same certificates.
vi.mock(import("../../components/auth/mutual-tls"), async (original) => {
  const real = await original();
  const known = new Map<string, ReturnType<typeof real.deriveMutualTlsCredentials>>();
  const deriveMutualTlsCredentials: typeof real.deriveMutualTlsCredentials = (logins, name) => {
    const key = JSON.stringify([logins.seedInUse, logins.acceptedSeeds, name]);
    const credentials = known.get(key) ?? real.deriveMutualTlsCredentials(logins, name);
    known.set(key, credentials);
    return credentials;
  };
  return { ...real, deriveMutualTlsCredentials };
});

const bases = new Map<string, Run>();

async function baseOf({ cloud, given }: Pick<Edit, "cloud" | "given">): Promise<Run> {
  const key = JSON.stringify([cloud, given]);
  const base = bases.get(key) ?? (await run(argsOf(cloud, given)));
  bases.set(key, base);
  return base;
}

const sorted = (texts: readonly string[]) => [...new Set(texts)].sort();

/** An effect without its prose, in a form that compares well. */
function essence(effect: Effect): Record<string, unknown> {
  const actions = roles.flatMap((role) => (effect[role]?.length ? [[role, sorted(effect[role]).join(", ")]] : []));
  return actions.length > 0 ? Object.fromEntries(actions) : { reach: effect.reach };
}

/** Previews the edits and their reversals, which turn a start into a stop and a gain into a loss. */
async function observe(key: string, edits: readonly Edit[]): Promise<Effect> {
  const seen = { core: [] as string[], slave: [] as string[], bastion: [] as string[] };
  let reach: Effect["reach"];
  for (const edit of edits) {
    const [base, edited] = [await baseOf(edit), await run(argsOf(edit.cloud, edit.given, edit.to))];
    if (isRejected(base, edited)) return { reach: "fixed" };
    reach = reachOf(base, edited);
    for (const [before, after] of [
      [base, edited],
      [edited, base],
    ] as const) {
      const changes = preview(before, after);
      for (const { role, action } of changes) seen[role].push(action);
      const section = key.split(".")[0] as string;
      const unexplained = changes.filter(({ causes }) => !causes.some((cause) => cause.startsWith(section)));
      expect.soft(linesOf(unexplained), "changes that do not name the setting").toEqual([]);
      const isDerived = new RegExp(`^pool .*: replace$|^ops.*: (start|stop|adjust) (${serviceNames.join("|")})$`);
      const derived = changes
        .map(({ machine, action }) => `${machine}: ${action}`)
        .filter((line) => isDerived.test(line));
      expect.soft(sorted(derived), "changes derived from the settings").toEqual(sorted(unseenChanges(before, after)));
    }
  }
  return { ...seen, reach };
}

it.each(Object.entries(effects))("previews the documented effect of %s", async (key, effect) => {
  const edits = editsOf(key);
  const clouds = sorted(edits.map(({ cloud }) => cloud)) as Cloud[];
  expect(clouds, "add an edit to effects/edits.ts").not.toEqual([]);
  expect(clouds, "every exception needs an edit").toEqual(expect.arrayContaining(Object.keys(effect.on ?? {})));
  for (const cloud of clouds) {
    const onCloud = edits.filter((edit) => edit.cloud === cloud);
    const observed = await observe(key, onCloud);
    const hasBastion = cloud === "azure" || cloud === "openstack";
    const documented = { ...effectOn(effect, cloud), ...(!hasBastion && { bastion: [] }) };
    expect.soft(essence(observed), `on ${cloud}`).toEqual(essence(documented));
  }
});

it("names for each action only the settings that cause it, on only the machines that they concern", async () => {
  const values = {
    "limits.haproxy.memoryMb": 777,
    "pools.slave.size": "b",
    "volumes.defaultSizeGb": 20,
    tags: { a: "b" },
  };
  const changes = preview(await baseOf({ cloud: "openstack" }), await run(argsOf("openstack", values)));
  expect(linesOf(changes).sort()).toEqual([
    "ops100: adjust haproxy (limits.haproxy)",
    "slave-000: replace (pools.slave.size)",
    "slave-010: restart haproxy (limits.haproxy)",
    "slave-010: restart volumes (volumes.defaultSizeGb)",
  ]);
});

it("names new images where no setting is the cause", async () => {
  const lines = linesOf(preview(await baseOf({ cloud: "docker" }), await run(argsOf("docker"), "ba9876543210")));
  expect(lines).toContainEqual(expect.stringMatching(/^ops100: .*restart marathon.* \(new images\)$/));
  expect(lines).toContainEqual(expect.stringMatching(/^slave-000: .*restart mesos-agent.* \(new images\)$/));
  expect(lines.filter((line) => !line.endsWith("(new images)"))).toEqual([]);
});

it("says nothing when nothing changes", async () => {
  expect(preview(await baseOf({ cloud: "azure" }), await run(argsOf("azure")))).toEqual([]);
});
