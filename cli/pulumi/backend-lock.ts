import { promisify } from "node:util";
import type * as Grpc from "@grpc/grpc-js";
import type * as LanguageService from "@pulumi/pulumi/proto/language_grpc_pb";
import type * as Language from "@pulumi/pulumi/proto/language_pb";
import type * as Plugin from "@pulumi/pulumi/proto/plugin_pb";
import { ExecError, tail } from "../host/exec";
import { backendFolder } from "./backend";
import { describeHolder, fileLocks, type Lock } from "./file-backend";
import { pulumi } from "./stack";

type Reply = Grpc.sendUnaryData<object>;

const timeoutMs = 15 * 60_000;

/** Another update holds the backend's lock. `holders` is empty for Pulumi Cloud, whose error names nobody. */
class LockedError extends Error {
  constructor(
    stack: string,
    readonly holders: Lock[],
  ) {
    const who = holders.map(describeHolder).join("; ") || "another update";
    super(
      `cannot lock ${stack}, so nothing was changed: it is locked by ${who}.\nWait for that update. If it was killed, run \`drover unlock ${stack}\`.`,
    );
  }
}

/** The holders that an error of Pulumi names. */
export function holdersIn(output: string): Lock[] {
  return [...output.matchAll(/: created by (.*)@(\S+) \(pid (\d+)\) at (\S+)/g)].map(
    ([, username = "", hostname = "", pid, timestamp = ""]) => ({ username, hostname, pid: Number(pid), timestamp }),
  );
}

/**
 * Runs `work` while the backend's own lock on the stack is held. Pulumi has no command for that, but on every backend it
 * holds the lock while an update's program runs. So this process serves as the program, as with the Automation API. It
 * registers no resource and then aborts the update, which therefore changes nothing.
 * @throws Error, without calling `work`, when another update holds the lock
 */
export async function withBackendLock<T>(stack: string, work: () => Promise<T>): Promise<T> {
  // Loaded only here: gRPC would slow the start of every command.
  const { Server, ServerCredentials } = require("@grpc/grpc-js") as typeof Grpc;
  const { LanguageRuntimeService } = require("@pulumi/pulumi/proto/language_grpc_pb") as typeof LanguageService;
  const { GetRequiredPluginsResponse, RunResponse } = require("@pulumi/pulumi/proto/language_pb") as typeof Language;
  const { PluginInfo } = require("@pulumi/pulumi/proto/plugin_pb") as typeof Plugin;

  let result: Promise<T> | undefined;
  const server = new Server();
  server.addService(LanguageRuntimeService, {
    getPluginInfo: (_call: unknown, reply: Reply) => reply(null, new PluginInfo()),
    getRequiredPlugins: (_call: unknown, reply: Reply) => reply(null, new GetRequiredPluginsResponse()),
    run(_call: unknown, reply: Reply) {
      const abort = () => reply(null, new RunResponse().setBail(true));
      result = work();
      result.then(abort, abort);
    },
  });
  const port = await promisify(server.bindAsync.bind(server))("127.0.0.1:0", ServerCredentials.createInsecure());
  const args = [
    ...["up", "--yes", "--skip-preview", "--refresh=false", "--stack", stack, `--client=127.0.0.1:${port}`],
    // An empty program that succeeded would delete everything. With a target that matches nothing, it cannot.
    "--target=urn:pulumi:no-resource*",
    "--message=drover: hold the lock (aborted on purpose, changes nothing)",
  ];
  const failure = await pulumi(args, { timeoutMs }).catch((error: unknown) => error);
  server.forceShutdown();
  if (result) return result;
  const output = failure instanceof ExecError && failure.code !== undefined ? failure.output : undefined;
  if (output && /currently locked|update is currently in progress/.test(output)) {
    throw new LockedError(stack, holdersIn(output));
  }
  throw new Error(`cannot lock ${stack}, so nothing was changed:\n${output ? tail(output) : String(failure)}`);
}

/** Who holds a stack's lock; undefined when it is free. Only a file backend can be asked without taking the lock. */
export async function lockHolders(stack: string): Promise<Lock[] | undefined> {
  if (backendFolder() !== undefined) {
    const locks = fileLocks(stack);
    return locks.length > 0 ? locks : undefined;
  }
  try {
    return await withBackendLock(stack, async () => undefined);
  } catch (error) {
    if (error instanceof LockedError) return error.holders;
    throw error;
  }
}
