import { status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import * as proto from "@pulumi/pulumi/proto/provider_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { EngineLog, servePlugin, unary, withPartialState } from "../../../operations/plugin-server";
import { ResourceInitError } from "../resources/resource";
import type { AutoNaming } from "../schema/auto-name";
import type { Failure } from "../schema/check";
import { canonical } from "../schema/diff";
import { type Difference, Provider, type Subject } from "./provider";
import { checkConfig, parseConfig, providerInputs } from "./provider-config";
import { decode, encode, outputSecrets, type Path, secretsAfterRead, type Values } from "./values";

/** The version of the official plugin that this one replaces. */
const VERSION = "5.2.0";

const { DiffResponse, PropertyDiff } = proto;
const { DIFF_NONE, DIFF_SOME } = DiffResponse.DiffChanges;

/**
 * Serves the plugin on a free port of 127.0.0.1. Log messages go to `engineAddress`, if it is given.
 * `stop` cancels running operations and closes all connections.
 */
export async function startPlugin(engineAddress: string | undefined): Promise<{ port: number; stop(): void }> {
  const log = new EngineLog(engineAddress);
  const provider = new Provider(log);
  const { server, port } = await servePlugin("docker", VERSION, methods(provider, log));
  const stop = () => {
    provider.cancel();
    provider.close();
    server.forceShutdown();
  };
  return { port, stop };
}

function methods(provider: Provider, log: EngineLog): UntypedServiceImplementation {
  return {
    handshake: unary((request: proto.ProviderHandshakeRequest) => {
      log.attach(request.getEngineAddress());
      return new proto.ProviderHandshakeResponse().setAcceptSecrets(true).setSupportsAutonamingConfiguration(true);
    }),
    attach: unary((request: { getAddress(): string }) => {
      log.attach(request.getAddress());
      return new Empty();
    }),
    cancel: unary(() => {
      provider.cancel();
      return new Empty();
    }),

    checkConfig: unary((request: proto.CheckRequest) => {
      const { values, secrets } = decode(request.getNews());
      return checkResponse(values, secrets, checkConfig(values));
    }),
    // A new address reaches the same objects, so it never replaces them.
    diffConfig: unary((request: proto.DiffRequest) => {
      const [olds, news] = [request.getOldInputs() ?? request.getOlds(), request.getNews()].map((struct) =>
        canonical(parseConfig(decode(struct).values) as Values, { kind: "object", properties: providerInputs }),
      );
      return new DiffResponse().setChanges(olds === news ? DIFF_NONE : DIFF_SOME);
    }),
    configure: unary((request: proto.ConfigureRequest) => {
      provider.configure(decode(request.getArgs()).values);
      const response = new proto.ConfigureResponse().setAcceptsecrets(true).setSupportspreview(true);
      return response.setSupportsAutonamingConfiguration(true);
    }),

    check: unary(async (request: proto.CheckRequest) => {
      const { values, secrets } = decode(request.getNews());
      const [olds, seed] = [decode(request.getOlds()).values, request.getRandomseed_asU8()];
      const { inputs, failures } = await provider.check(subject(request), olds, values, seed, naming(request));
      return checkResponse(inputs, secrets, failures);
    }),
    diff: unary((request: proto.DiffRequest) =>
      diffResponse(
        provider.diff(
          subject(request),
          decode(request.getOlds()).values,
          decode(request.getNews()).values,
          request.getIgnorechangesList(),
        ),
      ),
    ),
    create: unary(async (request: proto.CreateRequest) => {
      const { values, secrets } = decode(request.getProperties());
      const { id, outputs } = await provider
        .create(subject(request), values, request.getPreview(), request.getTimeout())
        .catch((error) => rethrowWithState(error, secrets));
      return new proto.CreateResponse().setId(id).setProperties(encode(outputs, outputSecrets(secrets)));
    }),
    read: unary(async (request: proto.ReadRequest) => {
      const inputs = decode(request.getInputs());
      const previous = decode(request.getProperties());
      const state = await provider.read(subject(request), request.getId(), inputs.values, previous.values);
      if (state === undefined) return new proto.ReadResponse();
      const secrets = secretsAfterRead(inputs.secrets, inputs.values, state.inputs);
      const response = new proto.ReadResponse().setId(state.id).setInputs(encode(state.inputs, secrets));
      return response.setProperties(encode(state.outputs, outputSecrets(secrets)));
    }),
    update: unary(async (request: proto.UpdateRequest) => {
      const { values, secrets } = decode(request.getNews());
      const olds = decode(request.getOlds()).values;
      const outputs = await provider
        .update(subject(request), request.getId(), olds, values, request.getPreview(), request.getTimeout())
        .catch((error) => rethrowWithState(error, secrets));
      return new proto.UpdateResponse().setProperties(encode(outputs, outputSecrets(secrets)));
    }),
    delete: unary(async (request: proto.DeleteRequest) => {
      const state = decode(request.getProperties()).values;
      await provider.delete(subject(request), request.getId(), state, request.getTimeout());
      return new Empty();
    }),
    invoke: unary((request: proto.InvokeRequest) => {
      const message = `function ${request.getTok()} is not supported by Drover's fallback Docker plugin, which has resources only`;
      throw Object.assign(new Error(message), { grpcStatus: { code: status.UNIMPLEMENTED } });
    }),
  };
}

/** Adds the state of a resource that is not ready to its error, so that Pulumi keeps the resource. */
function rethrowWithState(error: unknown, secrets: readonly Path[]): never {
  if (!(error instanceof ResourceInitError)) throw error;
  throw withPartialState(error, error.state.id, encode(error.state.outputs, outputSecrets(secrets)));
}

function subject(request: { getUrn(): string; getType(): string; getName(): string }): Subject {
  return { urn: request.getUrn(), type: request.getType(), name: request.getName() };
}

function naming(request: proto.CheckRequest): AutoNaming | undefined {
  const options = request.getAutonaming();
  if (options === undefined) return undefined;
  const modes = ["propose", "enforce", "disable"] as const;
  return { mode: modes[options.getMode()] ?? "propose", proposed: options.getProposedName() };
}

function checkResponse(inputs: Values, secrets: readonly Path[], failures: Failure[]): proto.CheckResponse {
  const list = failures.map(({ property, reason }) => new proto.CheckFailure().setProperty(property).setReason(reason));
  return new proto.CheckResponse().setInputs(encode(inputs, secrets)).setFailuresList(list);
}

const KINDS = {
  add: [PropertyDiff.Kind.ADD, PropertyDiff.Kind.ADD_REPLACE],
  delete: [PropertyDiff.Kind.DELETE, PropertyDiff.Kind.DELETE_REPLACE],
  update: [PropertyDiff.Kind.UPDATE, PropertyDiff.Kind.UPDATE_REPLACE],
} as const;

function diffResponse({ changes, deleteBeforeReplace }: Difference): proto.DiffResponse {
  const response = new DiffResponse().setChanges(changes.length === 0 ? DIFF_NONE : DIFF_SOME);
  response.setDiffsList(changes.map(({ name }) => name));
  response.setReplacesList(changes.filter(({ replace }) => replace).map(({ name }) => name));
  response.setDeletebeforereplace(deleteBeforeReplace);
  response.setHasdetaileddiff(true);
  for (const { name, kind, replace } of changes) {
    const property = new PropertyDiff().setKind(KINDS[kind][replace ? 1 : 0]).setInputdiff(true);
    response.getDetaileddiffMap().set(name, property);
  }
  return response;
}
