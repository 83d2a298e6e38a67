import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { exitWithEngine } from "@drover/lib/pulumi/exit-with-engine";
import { SshConnection } from "@drover/lib/ssh/connection";
import { rollingResources } from "../../../plugins/drover/resources/rolling";
import {
  type AnyHandler,
  type Implementation,
  type ProviderFunction,
  serve,
} from "../../../plugins/drover/server/serve";
import { mockConnection } from "../../../plugins/drover/test/mock-cluster";
import { withoutWaiting } from "../../../plugins/drover/test/operation";
import { answerOf, computedOutputs } from "../../mocks/cloud";

// The drover provider with its real guards. They query the mock cluster in cluster.json; all other types are mocks.

const file = join(process.env.MOCK_FOLDER ?? "", "..", "cluster.json");
SshConnection.connect = async () => mockConnection(() => JSON.parse(readFileSync(file, "utf8")));

function mockHandler(type: string): AnyHandler {
  const outputs = async (news: object) => computedOutputs(type, { ...news }, "");
  return {
    changed: (olds, news) => !isDeepStrictEqual(olds, { ...olds, ...news }),
    create: outputs,
    update: (_olds, news) => outputs(news),
  };
}

/** Refuses at once instead of waiting for the cluster to recover. */
function impatient(handler: AnyHandler): AnyHandler {
  return {
    ...handler,
    remove: async (olds, progress, operation) =>
      handler.remove?.(
        { ...olds, timeoutSeconds: 0 },
        progress,
        operation?.kind === "update" ? withoutWaiting(operation) : operation,
      ),
  };
}

function implement(): Implementation {
  const guards = rollingResources();
  // These run scripts on machines.
  const { "drover:index:MachineConfig": _machine, "drover:index:PoolConfig": _pool, ...handlers } = guards.handlers;
  return {
    handlers: new Proxy(handlers, {
      get: (real, type: string): AnyHandler => (real[type] ? impatient(real[type]) : mockHandler(type)),
    }),
    functions: new Proxy(guards.functions, {
      get: (real, token: string): ProviderFunction => real[token] ?? (async (args) => answerOf(token, { ...args })),
    }),
  };
}

exitWithEngine();
serve(implement, process.argv.at(-1) ?? "").then((port) => process.stdout.write(`${port}\n`));
