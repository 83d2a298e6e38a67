import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it } from "vitest";
import { wantsDebugLog } from "./no-traces";
import { replace } from "./patch";

const tsx = ["--require", "tsx/cjs"];
const nodeargs = [...tsx, "--require", "@drover/lib/pulumi/quick-start.ts"];

function run(program: string, args = nodeargs): string {
  return execFileSync(process.execPath, [...args, "-e", program], { encoding: "utf8", stdio: "pipe" }).trim();
}

it("loads the SDK's compiler and dependency resolver only on use, and keeps its debug log", () => {
  const program = `const { log } = require("@pulumi/pulumi");
    console.log(Object.keys(require.cache).some((file) => /node_modules.(typescript|@npmcli.arborist)./.test(file)));
    console.log(typeof require("typescript").transpile, typeof require("@npmcli/arborist").Arborist);
    console.log(String(log.debug).includes("DEBUG"));`;
  expect(run(program)).toBe("false\nfunction function\ntrue");
});

it("loads one copy of the SDK's runtime for a policy pack", () => {
  const program = `require("@pulumi/policy");
    console.log(Object.keys(require.cache).filter((file) => file.endsWith("/pulumi/runtime/rpc.js")).length);`;
  expect(run(program)).toBe("1");
});

it.each([
  [["up", "--yes", "--diff", "-s", "dev"], {}, false],
  [["up", "--debug"], {}, true],
  [["up", "-yd"], {}, true],
  [["preview", "--event-log", "events.json"], {}, true],
  [["up"], { PULUMI_OPTION_DEBUG: "true" }, true],
])("sends debug messages only when Pulumi uses them: %j %j", (args, variables, expected) => {
  expect(wantsDebugLog(args, variables)).toBe(expected);
});

it.runIf(process.version.startsWith("v20."))("sets V8's flags before it loads the first cached module", () => {
  const program = `const v8 = require("node:v8"), vm = require("node:vm"), tags = new Set();
    vm.Script = class extends vm.Script { constructor(...args) { super(...args); tags.add(v8.cachedDataVersionTag()); } };
    require("@drover/lib/pulumi/quick-start.ts");
    require("./components");
    console.log([...tags].join() === String(v8.cachedDataVersionTag()));`;
  expect(run(program, tsx)).toBe("true");
});

it("leaves other versions of the SDK alone", () => {
  const program = `const Module = require("node:module"), load = Module._load;
    require("@pulumi/pulumi/version").version = "3.999.0";
    require("@drover/lib/pulumi/quick-start.ts");
    console.log(Module._load === load);`;
  expect(run(program, tsx)).toBe("true");
});

it("rejects a patch of a function that does not exist", () => {
  expect(() => replace({}, "stackTrace", () => [])).toThrow("cannot patch stackTrace");
});

it("keeps the stack traces of a program's errors, with TypeScript line numbers", () => {
  const program = `
    require("source-map-support/register");
    const { debuggablePromise } = require("@pulumi/pulumi/runtime/debuggable");
    debuggablePromise(Promise.resolve()).then(function later() {
      require("./stacks/environment.ts").environmentOf("one", { "drover:slaves": "-1" });
    }).catch(({ stack }) => console.log(stack));`;
  // Compiled code has only two or three long lines.
  expect(run(program)).toMatch(/at \S*environmentOf .*environment\.ts:\d{2,}:\d+\)\n.*at later/);
});

it("exits when standard error is closed, although the SDK catches every error", async () => {
  const program = 'process.on("uncaughtException", () => {}); setInterval(() => console.error("lost"), 10)';
  const child = spawn(process.execPath, [...nodeargs, "-e", program], { timeout: 60_000 });
  child.stderr.destroy();
  expect(await once(child, "exit")).toEqual([1, null]);
});
