import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { sendRequest } from "@drover/lib/http/client";
import { exitWithEngine } from "@drover/lib/pulumi/exit-with-engine";
import { speedUpStructs } from "@drover/lib/pulumi/fast-structs";
import { main, type Provider } from "@pulumi/pulumi/provider";
import { Struct, Value } from "google-protobuf/google/protobuf/struct_pb";
import { type CheckDataArgs, checkData } from "../../plugins/drover/server/check-data";
import { plain } from "../../plugins/drover/server/values";
import { answerOf, computedOutputs, idOf, replacedBy } from "./cloud";
import { type Change, type Fault, Store } from "./store";
import { changed, withSecretsOnly } from "./values";

/** The launcher sets the package to mock, the folder of its resources, and optionally a URL that gets each change. */
const { MOCK_PACKAGE = "", MOCK_FOLDER = "", MOCK_HOOK } = process.env;
const version = "99.0.0";
const store = new Store(MOCK_FOLDER);

/** urn:pulumi:stack::project::parentType$type::name */
function subject(urn: string): { type: string; name: string } {
  const [, , types = "", name = ""] = urn.split("::");
  return { type: types.split("$").pop() ?? "", name };
}

/** Applies the fault that a test has injected for a resource. */
async function meet(name: string, operation: Fault["operation"]): Promise<void> {
  const fault = store.fault(name, operation);
  if (fault?.delayMs) await delay(fault.delayMs);
  while (fault?.afterDeletionOf && store.read(fault.afterDeletionOf)) await delay(50);
  if (fault?.fail) throw new Error(fault.fail);
}

/** Lets a test carry a change out, for instance by booting a machine. @returns further outputs */
async function callHook(change: Change): Promise<object> {
  if (!MOCK_HOOK) return {};
  const { status, body } = await sendRequest(MOCK_HOOK, { method: "POST", json: change, timeoutMs: 3_600_000 });
  if (status !== 200) throw new Error(body);
  return JSON.parse(body);
}

async function keep(id: string, urn: string, given: unknown) {
  const { type, name } = subject(urn);
  const inputs = plain(given) as Record<string, unknown>;
  const actual = await callHook({ type, name, inputs });
  const outs = { ...computedOutputs(type, inputs, name), ...actual, ...(withSecretsOnly(given) as object) };
  store.write(id, { type, name, inputs, properties: outs });
  return outs;
}

const provider: Provider = {
  version,
  schema: JSON.stringify({ name: MOCK_PACKAGE, version }),
  async diff(id, urn, _olds, news) {
    const changes = changed(store.read(id)?.inputs ?? {}, news);
    // `replaceOnChanges` needs to know what differs. This SDK cannot report it, and without an answer the engine computes it.
    if (changes.join() === "flavorName") return {};
    return { changes: changes.length > 0, replaces: replacedBy(subject(urn).type, changes) };
  },
  async create(urn, inputs) {
    const { type, name } = subject(urn);
    await meet(name, "create");
    const id = idOf(type, name, randomBytes(4).toString("hex"));
    return { id, outs: await keep(id, urn, inputs) };
  },
  async read(id) {
    const kept = store.read(id);
    return kept ? { id, props: kept.properties, inputs: kept.inputs } : { id: "", props: {} };
  },
  async update(id, urn, _olds, news) {
    await meet(subject(urn).name, "update");
    return { outs: await keep(id, urn, news) };
  },
  async delete(id, urn) {
    await meet(subject(urn).name, "delete");
    await callHook(subject(urn));
    store.remove(id);
  },
  async invoke(token, inputs) {
    // It needs only the state, so the real one runs.
    if (token === "drover:index:checkData") return { outputs: await checkData(plain(inputs) as CheckDataArgs) };
    return { outputs: answerOf(token, plain(inputs) as Record<string, unknown>) };
  },
};

speedUpStructs({ Struct, Value });
exitWithEngine();
main(provider, process.argv.slice(2));
