import { inspect } from "node:util";
import fc from "fast-check";
import { expect } from "vitest";

const inputs = Number(process.env.FUZZ_INPUTS ?? 300);
const seed = Number(process.env.FUZZ_SEED ?? 1);
/** No new round starts after this time. */
const maxDurationMs = 1000 * Number(process.env.FUZZ_SECONDS ?? Infinity);

/** Each round has its own seed, so that it can be reproduced without the earlier rounds. */
const roundInputs = 300;

/** The number of inputs after which JIT compilation and caches have warmed up. */
const warmUp = 6_000;

/** Over 100,000 inputs, that is 32 bytes per input: less than one small object. */
const maxGrowthMb = 3;

/** The number of inputs between memory samples. */
const sampleInputs = 3_000;

/** The allowed growth from the third quarter of a run to the fourth. Caches are full by then, so growth is a leak. */
const maxLateGrowthMb = 0.5;

/** With fewer samples per quarter, growth cannot be distinguished from noise. */
const minSamplesPerQuarter = 5;

/** A run continues after a failure, to find more. */
const maxFailures = 8;

/** The timeout of one target. */
export const timeoutMs = 120_000 + 50 * inputs;

export interface Target<Input> {
  inputs: fc.Arbitrary<Input>;
  /** Runs one input and returns a one-word outcome. @throws Error if the target misbehaves */
  attempt(input: Input): Promise<string> | string;
  /** Matches the outcomes of inputs that pass all validation. More than a tenth of the inputs must. */
  accepted: RegExp;
  /** Runs after each round, to clean up or to check the round's output in one batch. */
  afterRound?(): Promise<unknown> | unknown;
  /** The target's retained memory. */
  memoryMb?(): Promise<number>;
}

/** The median of the last quarter of samples minus that of the quarter before; undefined with too few samples. */
function lateGrowth(samples: readonly number[]): number | undefined {
  const quarter = Math.floor(samples.length / 4);
  if (quarter < minSamplesPerQuarter) return undefined;
  const median = (some: number[]) => some.sort((a, b) => a - b)[Math.floor(quarter / 2)] ?? 0;
  return median(samples.slice(-quarter)) - median(samples.slice(-2 * quarter, -quarter));
}

/** Runs FUZZ_INPUTS inputs in sequence and prints the outcomes. Stops after `maxFailures`. */
export async function fuzz<Input>(name: string, target: Target<Input>): Promise<void> {
  const counts = new Map<string, number>();
  const startMs = Date.now();
  const samplesMb: number[] = [];
  let done = 0;
  const failures: string[] = [];
  for (let roundSeed = seed; done < inputs && Date.now() - startMs < maxDurationMs; roundSeed++) {
    if (target.memoryMb && done >= warmUp && done % sampleInputs === 0) samplesMb.push(await target.memoryMb());
    const reproduce = `FUZZ_SEED=${roundSeed} FUZZ_INPUTS=${roundInputs} npm run test:fuzz -- -t '${name}'`;
    const round = { seed: roundSeed, numRuns: Math.min(roundInputs, inputs - done), unbiased: true };
    for (const input of fc.sample(target.inputs, round)) {
      try {
        const outcome = await target.attempt(input);
        counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
      } catch (error) {
        if (
          failures.push(`${error}\n${inspect(input, { maxStringLength: 1500, depth: 5 })}\n${reproduce}`) ===
          maxFailures
        )
          break;
      }
    }
    done += round.numRuns;
    await Promise.resolve()
      .then(target.afterRound)
      .catch((error) => failures.push(`after the round: ${error}\n${reproduce}`));
    if (failures.length >= maxFailures) break;
  }
  if (failures.length > 0) throw new Error(`in ${done} inputs:\n${failures.join("\n\n")}`);
  const endMb = (await target.memoryMb?.()) ?? 0;
  const outcomes = [...counts].sort().map(([outcome, count]) => `${outcome}: ${count}`);
  const [warmMb, lateMb] = [samplesMb[0], lateGrowth(samplesMb)];
  const late = lateMb === undefined ? "" : `, ${lateMb.toFixed(2)} of it late`;
  const memory = warmMb === undefined ? "" : `${warmMb.toFixed(1)} → ${endMb.toFixed(1)} MB${late}`;
  const seconds = Math.round((Date.now() - startMs) / 1000);
  process.stdout.write(`| ${name} | ${done} | seed ${seed} | ${outcomes.join(", ")} | ${memory} | ${seconds} s |\n`);
  const acceptedCount = [...counts].reduce(
    (sum, [outcome, count]) => sum + (target.accepted.test(outcome) ? count : 0),
    0,
  );
  expect(acceptedCount, "inputs that passed validation").toBeGreaterThan(done / 10);
  expect(endMb - (warmMb ?? endMb), "memory growth in MB").toBeLessThan(maxGrowthMb);
  expect(lateMb ?? 0, "memory growth in the second half, in MB").toBeLessThan(maxLateGrowthMb);
}

/** Draws from `rare` once in `times`, and otherwise from `usual`. */
export function mostly<A, B>(usual: fc.Arbitrary<A>, times: number, rare: fc.Arbitrary<B>): fc.Arbitrary<A | B> {
  return fc.oneof({ arbitrary: usual, weight: times - 1 }, rare);
}

/** Replaces a few of the first 200 bytes, or truncates the buffer. */
export function damaged(whole: fc.Arbitrary<Buffer>): fc.Arbitrary<Buffer> {
  const changes = fc.array(fc.tuple(fc.nat(199), fc.nat(255)), { maxLength: 3 });
  return fc.tuple(whole, changes, fc.nat()).map(([bytes, some, end]) => {
    const copy = Buffer.from(bytes);
    for (const [at, byte] of some) copy[at % copy.length] = byte;
    return some.length > 0 ? copy : copy.subarray(0, end % copy.length);
  });
}
