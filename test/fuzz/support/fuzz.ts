import { inspect } from "node:util";
import fc from "fast-check";
import { expect } from "vitest";

const inputs = Number(process.env.FUZZ_INPUTS ?? 300);
const seed = Number(process.env.FUZZ_SEED ?? 1);
/** A target gets no further round after this time. */
const mostMs = 1000 * Number(process.env.FUZZ_SECONDS ?? Infinity);

/** Inputs are made in rounds, each from a seed of its own, so that one round can be had again without those before it. */
const roundInputs = 300;

/** Compiled code and caches are there after so many inputs. */
const warmUp = 6_000;

/** Over 100,000 inputs that is 32 bytes for each: less than one small object. */
const mostGrowthMb = 3;

/** Memory is looked at once in so many inputs. */
const sampleInputs = 3_000;

/** From the third quarter of a run to the fourth. Caches are full by then: what still grows, grows for ever. */
const mostLateGrowthMb = 0.5;

/** Fewer samples in a quarter tell no growth from chance. */
const leastQuarter = 5;

/** A long run goes on after a fault, to find others, too. */
const mostFaults = 8;

/** For one target. */
export const limitMs = 120_000 + 50 * inputs;

export interface Target<Input> {
  inputs: fc.Arbitrary<Input>;
  /** Tries an input, and says in a word what came of it. @throws Error where that is a fault */
  attempt(input: Input): Promise<string> | string;
  /** What comes of inputs that get past all checks; a tenth of them has to. */
  deep: RegExp;
  /** After each round: removes what inputs have rightly made, or looks at all of it at once. */
  afterRound?(): Promise<unknown> | unknown;
  /** What the target keeps in memory. */
  memoryMb?(): Promise<number>;
}

/** By how much the median of the last quarter of samples is above that of the one before; undefined for too few. */
function lateGrowth(samples: readonly number[]): number | undefined {
  const quarter = Math.floor(samples.length / 4);
  if (quarter < leastQuarter) return undefined;
  const median = (some: number[]) => some.sort((a, b) => a - b)[Math.floor(quarter / 2)] ?? 0;
  return median(samples.slice(-quarter)) - median(samples.slice(-2 * quarter, -quarter));
}

/** Tries FUZZ_INPUTS inputs, one after the other, and prints what came of them. Stops after some faults. */
export async function fuzz<Input>(name: string, target: Target<Input>): Promise<void> {
  const counts = new Map<string, number>();
  const startMs = Date.now();
  const samplesMb: number[] = [];
  let done = 0;
  const faults: string[] = [];
  for (let roundSeed = seed; done < inputs && Date.now() - startMs < mostMs; roundSeed++) {
    if (target.memoryMb && done >= warmUp && done % sampleInputs === 0) samplesMb.push(await target.memoryMb());
    const again = `FUZZ_SEED=${roundSeed} FUZZ_INPUTS=${roundInputs} npm run test:fuzz -- -t '${name}'`;
    const round = { seed: roundSeed, numRuns: Math.min(roundInputs, inputs - done), unbiased: true };
    for (const input of fc.sample(target.inputs, round)) {
      try {
        const outcome = await target.attempt(input);
        counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
      } catch (error) {
        if (faults.push(`${error}\n${inspect(input, { maxStringLength: 1500, depth: 5 })}\n${again}`) === mostFaults)
          break;
      }
    }
    done += round.numRuns;
    await Promise.resolve()
      .then(target.afterRound)
      .catch((error) => faults.push(`after the round: ${error}\n${again}`));
    if (faults.length >= mostFaults) break;
  }
  if (faults.length > 0) throw new Error(`in ${done} inputs:\n${faults.join("\n\n")}`);
  const endMb = (await target.memoryMb?.()) ?? 0;
  const outcomes = [...counts].sort().map(([outcome, count]) => `${outcome}: ${count}`);
  const [warmMb, lateMb] = [samplesMb[0], lateGrowth(samplesMb)];
  const late = lateMb === undefined ? "" : `, ${lateMb.toFixed(2)} of it late`;
  const memory = warmMb === undefined ? "" : `${warmMb.toFixed(1)} → ${endMb.toFixed(1)} MB${late}`;
  const seconds = Math.round((Date.now() - startMs) / 1000);
  process.stdout.write(`| ${name} | ${done} | seed ${seed} | ${outcomes.join(", ")} | ${memory} | ${seconds} s |\n`);
  const deep = [...counts].reduce((sum, [outcome, count]) => sum + (target.deep.test(outcome) ? count : 0), 0);
  expect(deep, "inputs that got past all checks").toBeGreaterThan(done / 10);
  expect(endMb - (warmMb ?? endMb), "growth of memory in MB").toBeLessThan(mostGrowthMb);
  expect(lateMb ?? 0, "growth of memory in the second half, in MB").toBeLessThan(mostLateGrowthMb);
}

/** Mostly the first, and once in so many times the second. */
export function mostly<A, B>(usual: fc.Arbitrary<A>, times: number, rare: fc.Arbitrary<B>): fc.Arbitrary<A | B> {
  return fc.oneof({ arbitrary: usual, weight: times - 1 }, rare);
}

/** Bytes with a few of the first 200 replaced, or cut off. */
export function damaged(whole: fc.Arbitrary<Buffer>): fc.Arbitrary<Buffer> {
  const changes = fc.array(fc.tuple(fc.nat(199), fc.nat(255)), { maxLength: 3 });
  return fc.tuple(whole, changes, fc.nat()).map(([bytes, some, end]) => {
    const copy = Buffer.from(bytes);
    for (const [at, byte] of some) copy[at % copy.length] = byte;
    return some.length > 0 ? copy : copy.subarray(0, end % copy.length);
  });
}
