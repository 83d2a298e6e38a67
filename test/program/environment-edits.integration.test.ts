import { isDeepStrictEqual } from "node:util";
import fc from "fast-check";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { environmentIn } from "../../cli/config/environment";
import { declaredApps } from "../../components/apps/declared-apps";
import { dataPlan } from "../../components/data-plan";
import { deletedData } from "../../operations/data/losses";
import { type Edit, edited, editsOf, environmentWithData, seed, someEdits } from "../engine/support/edits";
import { type Built, build } from "./program";

// The oracle shares no code with the reader or the guard: it compares what the program registers before and after.

/** By type, the inputs whose change replaces a resource that stores data. */
const storage: Readonly<Record<string, readonly string[]>> = {
  "docker:index/volume:Volume": ["name"],
  "drover:index:BlockVolume": ["name"],
  "drover:index:GlusterVolume": ["name"],
  "openstack:blockstorage/volume:Volume": ["availabilityZone", "volumeType"],
  "azure-native:compute:Disk": ["diskName", "location", "resourceGroupName", "zones"],
};

/** What identifies each piece of data. Slaves' own disks are left out: only a running cluster knows what is on them. */
function dataIn({ resources }: Built): Map<string, Record<string, unknown>> {
  return new Map(
    [...resources].flatMap(([key, { type, name, inputs }]): [string, Record<string, unknown>][] => {
      const definition = inputs.definition as { id: string } | undefined;
      if (JSON.stringify(definition ?? {}).includes('"persistent"')) return [[`app ${definition?.id}`, {}]];
      const identity = storage[type]?.map((input) => [input, inputs[input]]);
      return identity && !/^slave-|-(images|docker)$/.test(name) ? [[key, Object.fromEntries(identity)]] : [];
    }),
  );
}

function lostBetween(before: Built, after: Built): string[] {
  const kept = dataIn(after);
  // OpenStack's provider computes an omitted zone or type from the existing volume.
  const isKept = (key: string, identity: object, now = kept.get(key)) =>
    now &&
    Object.entries(identity).every(
      ([input, value]) =>
        isDeepStrictEqual(now[input], value) || (key.startsWith("openstack:") && now[input] === undefined),
    );
  return [...dataIn(before)].filter(([key, identity]) => !isKept(key, identity)).map(([key]) => key);
}

/** Runs the program on what Pulumi, which checks nothing, would take from a file. */
function registeredFor(text: string): Promise<Built> {
  const { config } = parse(text) as { config: Record<string, unknown> };
  const keys = Object.entries(config).map(([key, value]) => [key.includes(":") ? key : `drover:${key}`, value]);
  return build("shop", Object.fromEntries(keys));
}

it.each(["docker", "openstack", "azure"] as const)(
  "on %s, an edit of the environment's file is rejected or deletes no data",
  async (cloud) => {
    const original = environmentWithData(cloud);
    const before = await registeredFor(original);
    const state = [...before.resources.values()].map((each) => ({ ...each, urn: `urn::${each.type}::${each.name}` }));
    const outcomes = { invalid: new Set<string>(), refused: new Set<string>(), harmless: new Set<string>() };
    // Running the program is slow, and most accepted edits give the same few configurations.
    const runs = new Map<string, Promise<Built | undefined>>();

    async function outcomeOf(text: string): Promise<keyof typeof outcomes> {
      try {
        const environment = environmentIn("shop", text);
        if (deletedData(state, dataPlan(environment, declaredApps(environment))).length > 0) return "refused";
      } catch (error) {
        expect(error).toMatchObject({ name: "ConfigurationError" });
        return "invalid";
      }
      const key = JSON.stringify(parse(text));
      const rejected = (error: Error) => void expect(error).toMatchObject({ name: "ConfigurationError" });
      if (!runs.has(key)) runs.set(key, registeredFor(text).catch(rejected));
      const after = await runs.get(key);
      if (!after) return "invalid";
      expect(lostBetween(before, after), text).toEqual([]);
      return "harmless";
    }

    const examples = editsOf(original).map((edit): [Edit[]] => [[edit]]);
    await fc.assert(
      fc.asyncProperty(someEdits(original), async (edits) => {
        const text = edited(original, edits);
        outcomes[await outcomeOf(text)].add(text);
      }),
      { seed, examples, numRuns: examples.length + 200 },
    );

    // The property would also hold if everything were rejected, or if the oracle were blind.
    for (const texts of Object.values(outcomes)) expect(texts.size).toBeGreaterThan(1);
    const withoutData = original.replace(/^ +(orders|ledger):.*\n|^ +drover:apps:\n/gm, "").replace("main:", "next:");
    expect(lostBetween(before, await registeredFor(withoutData))).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/orders$/),
        expect.stringMatching(/main-data$/),
        "app books/ledger",
      ]),
    );
  },
  600_000,
);
