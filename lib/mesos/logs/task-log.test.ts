import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Sandbox } from "../sandbox";
import { ModelSandbox } from "../test/model-sandbox";
import type { Line, Notice, Stream } from "./entry";
import { readLogs } from "./read-logs";
import { maxLineBytes } from "./stream-reader";
import { TaskLog, type TaskLogOptions } from "./task-log";

type Entry = Line | Notice;

async function drain(log: TaskLog, isLast: boolean, entries: Entry[] = []): Promise<Entry[]> {
  await log.read(isLast);
  for (let entry = await log.next(); entry; entry = await log.next()) entries.push(entry);
  return entries;
}

const textsOf = (entries: Entry[]): string[] => entries.map((it) => ("text" in it ? it.text : `! ${it.notice}`));
const linesOf = (entries: Entry[]): Line[] => entries.filter((entry) => "text" in entry);
const plain = (lines: Line[]): Line[] => lines.map(({ stream, text }) => ({ stream, text }));
const only = (lines: Line[], stream: Stream): string[] => textsOf(lines.filter((line) => line.stream === stream));

async function tail(sandbox: Sandbox, options: TaskLogOptions): Promise<string[]> {
  return textsOf(await drain(new TaskLog(sandbox, options), true));
}

const scenarios = fc.record({
  lines: fc.array(
    fc.record({
      stream: fc.constantFrom<Stream>("stdout", "stdout", "stderr"),
      length: fc.oneof({ weight: 40, arbitrary: fc.nat(200) }, { weight: 1, arbitrary: fc.nat(40_000) }),
    }),
    { maxLength: 120, size: "max" },
  ),
  writeSizes: fc.array(fc.integer({ min: 20, max: 16_384 }), { minLength: 1 }),
  maxBytes: fc.oneof(fc.integer({ min: 100, max: 4_000 }), fc.integer({ min: 4_000, max: 300_000 })),
  /** How many steps the writer takes before each access of the reader. */
  timing: fc.array(fc.oneof(fc.nat(2), fc.nat(30)), { minLength: 1 }),
  /** The reader's requests that fail. */
  failures: fc.uniqueArray(fc.nat(300), { maxLength: 5 }),
  endsWithNewline: fc.boolean(),
});

type Scenario = typeof scenarios extends fc.Arbitrary<infer T> ? T : never;

/** It never repeats, because without an index, files of the same size and beginning cannot be told apart. */
function filler(line: number, length: number): string {
  return Array.from({ length: length / 8 + 1 }, (_, word) => `é${line}€${word}`.padEnd(8))
    .join("")
    .slice(0, length);
}

/** Numbered lines with multi-byte characters, and the writes that cut them at arbitrary bytes. */
function scriptOf({ lines, writeSizes, endsWithNewline }: Scenario): { written: Line[]; writes: [Stream, Buffer][] } {
  const written = lines.map(({ stream, length }, index) => ({ stream, text: `${index} ${filler(index, length)}.` }));
  const writes: [Stream, Buffer][] = [];
  let run = "";
  for (const [index, { stream, text }] of written.entries()) {
    run += index < written.length - 1 || endsWithNewline ? `${text}\n` : text;
    if (written[index + 1]?.stream === stream) continue;
    for (let data = Buffer.from(run); data.length > 0; ) {
      const size = Math.max(writeSizes[writes.length % writeSizes.length] ?? 1, data.length >> 4);
      writes.push([stream, data.subarray(0, size)]);
      data = data.subarray(size);
    }
    run = "";
  }
  return { written, writes };
}

/**
 * Follows a log from its start while it is written.
 * @param keepsUp the writer rotates a stream only after the reader has caught up with the previous rotation
 */
async function follow(scenario: Scenario, hasIndex: boolean, keepsUp: boolean): Promise<[Line[], Entry[]]> {
  const { written, writes } = scriptOf(scenario);
  let [accesses, requests, reads, isWritten] = [0, 0, 0, false];
  const step = (count: number): void => {
    for (let done = 0; done < count; done++) isWritten = writer.next().done === true;
  };
  const beforeAccess = (): void => step(scenario.timing[accesses++ % scenario.timing.length] ?? 0);
  const model = new ModelSandbox({ maxBytes: scenario.maxBytes, hasIndex, beforeAccess });
  const writer = (function* (): Generator<void> {
    const rotatedAt = { stdout: 0, stderr: 0 };
    for (const [stream, data] of writes) {
      const rotates = model.wouldRotate(stream, data.length);
      while (keepsUp && rotates && reads < rotatedAt[stream] + 2) yield;
      yield* model.writeInSteps(stream, data);
      if (rotates || rotatedAt[stream] === 0) rotatedAt[stream] = reads + 1;
    }
  })();
  const unreliable = <T>(result: () => Promise<T>): Promise<T> =>
    scenario.failures.includes(requests++) ? Promise.reject(new Error("timeout")) : result();
  const sandbox: Sandbox = {
    read: (...args) => unreliable(() => model.read(...args)),
    list: (name) => unreliable(() => model.list(name)),
  };
  const log = new TaskLog(sandbox, { lines: Infinity });
  const entries: Entry[] = [];
  for (let isDone = false; !isDone; step(1)) {
    const isLast: boolean = isWritten;
    try {
      await drain(log, isLast, entries);
      [isDone, reads] = [isLast, reads + 1];
    } catch (error) {
      expect((error as Error).message).toMatch(/timeout|rotated faster/);
    }
  }
  return [written, entries];
}

/** `LOG_SEED` and `LOG_RUNS` explore further. */
const settings = { seed: Number(process.env.LOG_SEED ?? 54), numRuns: Number(process.env.LOG_RUNS ?? 100) };
const holds = (check: (scenario: Scenario) => Promise<void>): Promise<void> =>
  fc.assert(fc.asyncProperty(scenarios, check), settings);

describe("for any line lengths, rotations, timing and failed requests", { timeout: 600_000 }, () => {
  it("a reader that keeps up gets every line once, in order", () =>
    holds(async (scenario) => {
      const [written, entries] = await follow(scenario, true, true);
      expect(textsOf(entries)).toEqual(textsOf(written));
      expect(plain(linesOf(entries))).toEqual(written);
    }));

  it("a reader that falls behind repeats and cuts no line, and announces every gap", () =>
    holds(async (scenario) => {
      const [written, entries] = await follow(scenario, true, false);
      for (const stream of ["stdout", "stderr"] as const) {
        const expected = only(written, stream);
        let [next, isAnnounced] = [0, false];
        for (const entry of entries) {
          if ("notice" in entry) isAnnounced ||= entry.notice.includes(`of ${stream} are missing`);
          else if (entry.stream === stream) {
            const index = expected.indexOf(entry.text, next);
            expect(index).toBeGreaterThanOrEqual(next);
            expect(index > next).toBe(isAnnounced);
            [next, isAnnounced] = [index + 1, false];
          }
        }
        expect(next < expected.length).toBe(isAnnounced);
      }
    }));

  it("each stream of an earlier executor is complete", () =>
    holds(async (scenario) => {
      const [written, entries] = await follow(scenario, false, true);
      for (const stream of ["stdout", "stderr"] as const) {
        expect(only(linesOf(entries), stream)).toEqual(only(written, stream));
      }
    }));

  it("the last lines are exactly those that were written last", () =>
    holds(async (scenario) => {
      const { written, writes } = scriptOf(scenario);
      const sizeOf = (stream: Stream): number =>
        writes.reduce((sum, [of, it]) => sum + (of === stream ? it.length : 0), 0);
      // The larger stream is rotated once, so nothing is lost.
      const largest = Math.max(0, ...writes.map(([, data]) => data.length));
      const model = new ModelSandbox({ maxBytes: Math.max(sizeOf("stdout"), sizeOf("stderr")) / 2 + largest });
      for (const [stream, data] of writes) model.write(stream, data);
      const lines = scenario.maxBytes % 130;
      expect(await tail(model, { lines })).toEqual(lines === 0 ? [] : textsOf(written.slice(-lines)));
    }));
});

const numbered = (count: number): string[] => Array.from({ length: count }, (_, n) => `${n} `.padEnd(99, "x"));

it.each([true, false])("reads 5,000 lines across a rotation (index: %s)", async (hasIndex) => {
  const model = new ModelSandbox({ maxBytes: 400_050, hasIndex });
  for (const line of numbered(6000)) model.write("stdout", `${line}\n`);
  expect(await tail(model, { lines: 5000 })).toEqual(numbered(6000).slice(1000));
});

it("selects lines by time and by stream", async () => {
  const model = new ModelSandbox();
  const times = numbered(3000).map((line, index) => {
    model.write(index % 3 === 0 ? "stderr" : "stdout", `${line}\n`);
    return model.nowMs - 1;
  });
  const since = await drain(new TaskLog(model, { lines: Infinity, sinceMs: times[700] }), true);
  expect(linesOf(since).map(({ timeMs }) => timeMs)).toEqual(times.slice(700));
  expect(await tail(model, { lines: 2, stream: "stderr" })).toEqual([numbered(3000)[2994], numbered(3000)[2997]]);
});

it("announces the lines that were asked for but are gone, and drops the rest of a cut line", async () => {
  const model = new ModelSandbox({ maxBytes: 10 });
  for (const text of ["one\ntwo\nth", "ree\nfour\n", "five\n"]) model.write("stdout", text);
  const gap = "! 10 bytes of stdout are missing here, because the log was rotated";
  expect(await tail(model, { lines: 3 })).toEqual([gap, "four", "five"]);
  expect(await tail(model, { lines: 2 })).toEqual(["four", "five"]);
});

it("says what it cannot do for a task of an earlier executor", async () => {
  const model = new ModelSandbox({ hasIndex: false });
  for (const stream of ["stderr", "stdout"] as const) model.write(stream, `old\n${stream}\n`);
  expect(await tail(model, { lines: 1, timestamps: true })).toEqual([
    "! the times of its lines were not recorded, so stdout and stderr are read separately, stdout first, and there are no timestamps",
    "stdout",
    "stderr",
  ]);
});

it("without an index, a rotation right before a read does not pass off the new file as the old one", async () => {
  const model = new ModelSandbox({ maxBytes: 10, hasIndex: false });
  model.write("stdout", "one\n");
  const log = new TaskLog(model, { lines: Infinity });
  await log.read(false);
  model.write("stdout", "number two\n");
  expect(await log.next()).toMatchObject({ text: "one" });
  expect(textsOf(await drain(log, true))).toEqual(["number two"]);
});

it("following from the end does not begin in the middle of a line, and survives the deletion of the index", async () => {
  const model = new ModelSandbox({ maxBytes: 12 });
  for (const text of ["old\n", "older one\n", "hal"]) model.write("stdout", text);
  const log = new TaskLog(model, { lines: 0 });
  expect(await drain(log, false)).toEqual([]);
  for (const path of model.files.keys()) if (path.startsWith(".")) model.files.delete(path);
  model.write("stdout", "f\n");
  expect(textsOf(await drain(log, true))).toEqual(["half"]);
});

it("splits endless output without a newline between characters", async () => {
  const model = new ModelSandbox();
  const text = "€".repeat(maxLineBytes / 2);
  model.write("stdout", text);
  const pieces = await tail(model, { lines: 1 });
  expect([pieces.length, pieces.join("") === text]).toEqual([2, true]);
});

it("shows output without newlines whose beginning is gone", async () => {
  const model = new ModelSandbox({ maxBytes: maxLineBytes });
  for (const letter of "abc") model.write("stdout", letter.repeat(maxLineBytes));
  const [gap, ...pieces] = await tail(model, { lines: 5 });
  expect([gap, pieces.join("") === "c".repeat(maxLineBytes)]).toEqual([expect.stringContaining("are missing"), true]);
});

it.each([255, 256, 257, 40_000])("counts %i very short and empty lines", async (lines) => {
  const model = new ModelSandbox();
  const written = Array.from({ length: 50_000 }, (_, n) => (n % 3 === 0 ? "" : String(n % 97)));
  model.write("stdout", `${written.join("\n")}\n`);
  expect((await tail(model, { lines })).join()).toBe(written.slice(-lines).join());
});

it("memory does not grow with the log", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const used = (): number => {
    collect();
    collect();
    return process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers;
  };
  const [lineBytes, lines] = [2048, 50_000];
  const size = lineBytes * lines;
  const pattern = Buffer.from(`${"x".repeat(lineBytes - 1)}\n`.repeat(34));
  const samples: number[] = [];
  let reads = 0;
  const sandbox: Sandbox = {
    list: async () => [{ name: "stdout.0", size }],
    read: async (file, offset, length) => {
      if (file.endsWith(".times")) return { data: Buffer.alloc(16), size: 16 };
      if (reads++ % 500 === 100) samples.push(used());
      return { data: Buffer.from(pattern.subarray(offset % lineBytes, (offset % lineBytes) + length)), size };
    },
  };
  let count = 0;
  const sources = { tasks: [{ taskId: "task", name: "task", sandbox }], isOpen: false };
  await readLogs(
    async () => sources,
    { lines: lines - 1, follow: false },
    (entries) => {
      count += entries.length;
    },
  );
  expect(count).toBe(lines - 1);
  // The log has 100 MB, which is read backwards to count the lines, and then forwards.
  expect(samples.length).toBeGreaterThan(5);
  expect(Math.max(...samples) - Math.min(...samples)).toBeLessThan(4 << 20);
}, 120_000);
