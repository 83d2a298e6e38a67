import { exitWithEngine } from "@drover/lib/pulumi/exit-with-engine";
import { mayDelete } from "../../../operations/operation";
import { type AnyHandler, serve } from "../../../plugins/drover/server/serve";

/** A resource that is deleted only with permission. */
const probe: AnyHandler = {
  changed: () => false,
  create: async () => ({}),
  update: async () => ({}),
  async remove(_olds, _progress, operation) {
    if (!mayDelete(operation, "volume:data")) throw new Error(`not permitted in this ${operation?.kind}`);
  },
};

exitWithEngine();
const functions = { "drover:index:checkData": async () => ({ refusal: "" }) };
serve(() => ({ handlers: { "drover:index:Probe": probe }, functions }), process.argv.at(-1) ?? "").then((port) =>
  process.stdout.write(`${port}\n`),
);
