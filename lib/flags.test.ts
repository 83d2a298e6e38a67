import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { booleanFlag, choiceFlag, integerFlag, parseFlags, requiredFlag, textFlag } from "./flags";

const table = {
  zk: requiredFlag((text) => text),
  port: integerFlag(5050, 1, 65535),
  hostname: textFlag(),
  hostname_lookup: booleanFlag(true),
  registry: choiceFlag(["replicated_log", "in_memory"], "replicated_log"),
};
const parse = (environment: Record<string, string>) => parseFlags(table, environment, { prefix: "MESOS_" });

it("parses values, applies defaults and ignores variables without the prefix", () => {
  const { values, texts } = parse({ MESOS_ZK: "zk://a/b", MESOS_PORT: "5051", PATH: "/bin" });
  expect(values).toEqual({
    zk: "zk://a/b",
    port: 5051,
    hostname_lookup: true,
    registry: "replicated_log",
  });
  expect(texts.port).toBe("5051");
});

it("disables a boolean flag with false or with the negated name", () => {
  expect(parse({ MESOS_ZK: "x", MESOS_HOSTNAME_LOOKUP: "false" }).values.hostname_lookup).toBe(false);
  expect(parse({ MESOS_ZK: "x", MESOS_NO_HOSTNAME_LOOKUP: "" }).values.hostname_lookup).toBe(false);
});

it("reports all errors at once and suggests the nearest name for an unknown variable", () => {
  expect(() => parse({ MESOS_PORTS: "1", MESOS_PORT: "0", MESOS_REGISTRY: "disk" })).toThrow(
    [
      "MESOS_PORTS is not a known flag; did you mean MESOS_PORT?",
      "MESOS_ZK is required",
      "MESOS_PORT: '0' is not a whole number from 1 to 65535",
      "MESOS_REGISTRY: 'disk' is not one of replicated_log, in_memory",
    ].join("\n"),
  );
});

it("reads a value from a file:// URL", () => {
  const folder = mkdtempSync(join(tmpdir(), "flags-"));
  writeFileSync(join(folder, "zk"), "zk://a:1/b\n");
  expect(parse({ MESOS_ZK: `file://${folder}/zk` }).values.zk).toBe("zk://a:1/b");
  rmSync(folder, { recursive: true });
});
