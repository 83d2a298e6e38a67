import { exitWithEngine } from "@drover/lib/pulumi/exit-with-engine";
import { summarize } from "../../../plugins/drover/machine-config/summary";
import { certificate } from "../../../plugins/drover/resources/certificate";
import { identity } from "../../../plugins/drover/resources/identity";
import { type AnyHandler, type Implementation, serve } from "../../../plugins/drover/server/serve";
import type { ConfigPart } from "../../../templates/machine/config";
import { answerOf, computedOutputs } from "../../mocks/cloud";

// Creates a state that the real provider can preview on, without contacting a machine.

const real: Record<string, AnyHandler> = { "drover:index:Identity": identity, "drover:index:Certificate": certificate };

function mockHandler(type: string): AnyHandler {
  const create = async (news: { parts?: ConfigPart[] }) => ({
    ...computedOutputs(type, news, ""),
    ...(news.parts && { summary: summarize(news.parts) }),
  });
  return { changed: () => false, create, update: (_olds, news) => create(news) };
}

const implement = (): Implementation => ({
  handlers: new Proxy(real, { get: (handlers, type: string) => handlers[type] ?? mockHandler(type) }),
  functions: { "drover:index:checkData": async () => answerOf("drover:index:checkData", {}) },
});

exitWithEngine();
serve(implement, process.argv.at(-1) ?? "").then((port) => process.stdout.write(`${port}\n`));
