import { randomUUID } from "node:crypto";
import { expect, it } from "vitest";
import { exclusively } from "./mutex";
import { platforms, stubPlatform } from "./test/other-hosts";

it.each(platforms)("makes the second caller wait for the first, even if that one fails, on %s", async (platform) => {
  stubPlatform(platform);
  const name = randomUUID();
  const events: string[] = [];
  let second: Promise<unknown> | undefined;
  const holdUntilContended = async () => {
    await new Promise<string>((onWaiting) => {
      second = exclusively(name, onWaiting, async () => events.push("second"));
    });
    events.push("first");
    throw new Error("failed");
  };
  await expect(exclusively(name, () => {}, holdUntilContended)).rejects.toThrow("failed");
  await second;
  expect(events).toEqual(["first", "second"]);
});
