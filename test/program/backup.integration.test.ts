import { expect, it } from "vitest";
import { build, shipped } from "./program";

const backup = { repository: "s3:s3.example.org/b", password: "the-password", variables: { KEY: "the-key" } };
const consoleKey = "docker:index/container:Container::console-ops100";

it("scheduled backups add one service, change no machine, and keep their credentials secret", async () => {
  const before = (await build("ci")).resources;
  const after = (await build("ci", { ...shipped("ci"), "drover:backup": backup })).resources;
  expect([...before.keys()].filter((key) => key.includes("backup"))).toEqual([]);
  expect([...after.keys()].filter((key) => !before.has(key) && !key.includes("::backup"))).toEqual([]);
  expect(after.has("docker:index/container:Container::backup-ops100")).toBe(true);
  for (const [key, { type, inputs }] of before) {
    if (type.startsWith("docker:") && key !== consoleKey) expect(after.get(key)?.inputs, key).toEqual(inputs);
  }
  expect(after.get(consoleKey)?.inputs.envs).toContain("CONSOLE_BACKUP_URL=http://127.0.0.1:8094");
  const exposed = [...after.values()].flatMap(({ name, inputs, secret }) =>
    Object.keys(inputs)
      .filter((key) => !secret.has(key) && /the-(password|key)/.test(JSON.stringify([inputs[key]])))
      .map((key) => `${name}.${key}`),
  );
  expect(exposed).toEqual([]);
});
