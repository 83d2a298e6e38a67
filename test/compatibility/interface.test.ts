import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { environmentIn } from "../../cli/config/environment";
import { type ExecError, exec } from "../../cli/host/exec";
import { root } from "../../cli/host/paths";
import { readArgs } from "../../cli/init/questions";
import { program } from "../../cli/program";
import { scripts } from "../../package.json";
import { releases } from "../upgrade/support/releases";
import { missing } from "./support/fields";
import { fixtureJson, fixturePath, fixtureText } from "./support/fixture";
import { benchmarksIn, flagsIn, type Interface, type Usage, unknownFlag, usagesOf } from "./support/interface";
import { builders, listRoutes } from "./support/routes";

function presentCommands(): Record<string, Usage> {
  const commands = usagesOf(program());
  try {
    readArgs([unknownFlag]);
  } catch (error) {
    commands.init?.flags.push(...flagsIn((error as Error).message));
  }
  return commands;
}

/** Whether every argument list that the released usage allowed is still allowed. */
function acceptsArguments(present: readonly string[], released: readonly string[]): boolean {
  const required = (names: readonly string[]) => names.filter((name) => name.startsWith("<")).length;
  const most = (names: readonly string[]) => (names.at(-1)?.includes("...") ? Number.POSITIVE_INFINITY : names.length);
  return required(present) <= required(released) && most(present) >= most(released);
}

const commands = presentCommands();
const routes = await listRoutes((path) => import(join(root, path)), builders);
const benchmarks = exec(process.execPath, ["--require", "tsx/cjs", "bench/main.ts"], { cwd: root, timeoutMs: 80_000 })
  .catch((error: ExecError) => error.output)
  .then(benchmarksIn);

describe.each(releases)("the interface of $commit", ({ commit }) => {
  const released = fixtureJson<Interface>(commit, "interface.json");

  it.each(readdirSync(fixturePath(commit, "environments")))("its environment file %s is accepted", (file) => {
    const name = file.split(".")[1] ?? "";
    const text = fixtureText(commit, `environments/${file}`);
    const warnings: string[] = [];
    const { cloud, subnet } = environmentIn(name, text, (warning) => warnings.push(warning));
    expect(warnings.some((warning) => warning.includes("drover:engine is deprecated"))).toBe(
      text.includes("drover:engine:"),
    );
    expect(text).toContain(`drover:cloud: ${cloud}`);
    expect(text).toContain(`subnet: ${subnet.cidr}`);
  });

  it("its npm scripts exist", () => {
    expect(missing(released.scripts, Object.keys(scripts))).toEqual([]);
  });

  it("its commands accept the same flags and arguments", () => {
    const problems = Object.entries(released.commands).flatMap(([name, usage]) => {
      const present = commands[name];
      if (!present) return [`drover ${name}`];
      return [
        ...missing(usage.flags, present.flags).map((flag) => `drover ${name} ${flag}`),
        ...(acceptsArguments(present.arguments, usage.arguments)
          ? []
          : [`drover ${name} ${usage.arguments.join(" ")}`]),
      ];
    });
    expect(problems).toEqual([]);
  });

  it("its benchmarks exist", async () => {
    expect(missing(released.benchmarks, await benchmarks)).toEqual([]);
  });

  // The routes of the Mesos master need a real one: test/cluster requests them.
  it.each(Object.keys(released.routes).filter((service) => service !== "mesos-master"))(
    "its HTTP routes of %s exist",
    (service) => {
      expect(released.routes[service]).not.toEqual([]);
      expect(missing(released.routes[service] ?? [], routes[service] ?? [])).toEqual([]);
    },
  );
});
