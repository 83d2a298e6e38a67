import { promisify } from "node:util";
import type * as Grpc from "@grpc/grpc-js";
import type * as LanguageService from "@pulumi/pulumi/proto/language_grpc_pb";
import type * as Language from "@pulumi/pulumi/proto/language_pb";
import type * as Plugin from "@pulumi/pulumi/proto/plugin_pb";
import { ExecError, tail } from "../host/exec";
import { pulumi } from "./stack";

type Reply = Grpc.sendUnaryData<object>;

const timeoutMs = 15 * 60_000;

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
    "--message=drover: hold the lock during recovery (aborted on purpose, changes nothing)",
  ];
  const failure = await pulumi(args, { limitMs: timeoutMs }).catch((error: unknown) => error);
  server.forceShutdown();
  if (result) return result;
  const cause = failure instanceof ExecError && failure.code !== undefined ? tail(failure.output) : String(failure);
  throw new Error(
    `cannot lock ${stack}, so nothing was changed:\n${cause}\nIf another update is running, wait for it. If it was killed, run \`pulumi cancel -s ${stack}\`.`,
  );
}
