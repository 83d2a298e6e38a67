import { type handleUnaryCall, Server, ServerCredentials, status } from "@grpc/grpc-js";
import { PluginInfo } from "@pulumi/pulumi/proto/plugin_pb";
import { ResourceProviderService } from "@pulumi/pulumi/proto/provider_grpc_pb";
import * as rpc from "@pulumi/pulumi/proto/provider_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { type JavaScriptValue, Struct } from "google-protobuf/google/protobuf/struct_pb";
import type { Operation } from "../../../operations/operation";
import { type Progress, progressTo } from "../../../operations/progress";
import { Declared } from "../../../operations/workloads/declared";
import { environmentOf } from "../../../stacks/environment";
import { version } from "../version";
import type { ResourceHandler } from "./resource";
import { plain } from "./values";

// The SDK's own provider server discards the provider's configuration, which the guards need.

export type AnyHandler = ResourceHandler<object, object>;

/** A function that the program invokes. Its arguments name the stack. */
export type ProviderFunction = (args: { stack: string }, progress: Progress, operation: Operation) => Promise<object>;

/** Resource handlers by type, and functions by token. */
export interface Implementation {
  handlers: Readonly<Record<string, AnyHandler>>;
  functions: Readonly<Record<string, ProviderFunction>>;
}

/** The largest message that Pulumi's engine sends, in bytes. */
const maxMessageBytes = 400 * 1024 * 1024;

const { DIFF_NONE, DIFF_SOME } = rpc.DiffResponse.DiffChanges;

const fromStruct = (struct: Struct | undefined): object => plain(struct?.toJavaScript() ?? {}) as object;
const toStruct = (value: object): Struct => Struct.fromJavaScript(value as Record<string, JavaScriptValue>);

/** The parts of `urn:pulumi:stack::project::parentType$type::name`. */
function parseUrn(urn: string): { stack: string; type: string; name: string } {
  const [head = "", , types = "", name = urn] = urn.split("::");
  return { stack: head.replace("urn:pulumi:", ""), type: types.split("$").pop() ?? "", name };
}

function unary<Request, Response>(answer: (request: Request) => Promise<Response>): handleUnaryCall<Request, Response> {
  return (call, callback) => {
    answer(call.request).then(
      (response) => callback(null, response),
      (error: Error) => callback({ code: status.UNKNOWN, details: error.message }),
    );
  };
}

/** One instance of the provider, which serves one Pulumi run. */
class Provider {
  /** The stack's `drover:*` keys: the project and the provider have the same name, so Pulumi passes them all. */
  private config: Record<string, string> = {};
  /** Pulumi checks only a configuration that a running program registers. Otherwise it comes from the state. */
  private isConfigCurrent = false;
  /** Filled by the program's first call, before it registers any resource. */
  private readonly declared = new Declared();

  constructor(
    private readonly implementation: Implementation,
    private readonly engine: string,
  ) {}

  async checkConfig(request: rpc.CheckRequest): Promise<rpc.CheckResponse> {
    this.isConfigCurrent = true;
    return new rpc.CheckResponse().setInputs(request.getNews());
  }

  /**
   * Always reports a change, which Pulumi neither shows nor counts. Otherwise `pulumi up --refresh` would keep the
   * instance that it configured from the state for the refresh.
   */
  async diffConfig(): Promise<rpc.DiffResponse> {
    return new rpc.DiffResponse().setChanges(DIFF_SOME);
  }

  async configure(request: rpc.ConfigureRequest): Promise<rpc.ConfigureResponse> {
    const variables = request.getVariablesMap().toArray();
    this.config = Object.fromEntries(variables.map(([key, text]) => [key.replace(":config:", ":"), text]));
    return new rpc.ConfigureResponse().setAcceptsecrets(true).setAcceptresources(true).setAcceptoutputs(true);
  }

  async check(request: rpc.CheckRequest): Promise<rpc.CheckResponse> {
    const handler = this.handlerOf(request.getUrn());
    const failures = handler.check?.(fromStruct(request.getOlds()), fromStruct(request.getNews())) ?? [];
    return new rpc.CheckResponse()
      .setInputs(request.getNews())
      .setFailuresList(
        failures.map(({ property, reason }) => new rpc.CheckFailure().setProperty(property).setReason(reason)),
      );
  }

  async diff(request: rpc.DiffRequest): Promise<rpc.DiffResponse> {
    const handler = this.handlerOf(request.getUrn());
    const [olds, news] = [fromStruct(request.getOlds()), fromStruct(request.getNews())];
    return new rpc.DiffResponse()
      .setChanges(handler.changed(olds, news) ? DIFF_SOME : DIFF_NONE)
      .setReplacesList(handler.replacedBy?.(news, olds) ?? []);
  }

  /** A resource's id is its name, since it exists only in the state. */
  async create(request: rpc.CreateRequest): Promise<rpc.CreateResponse> {
    const [urn, news] = [request.getUrn(), fromStruct(request.getProperties())];
    const outs = await this.handlerOf(urn).create(
      news,
      progressTo(this.engine, urn),
      this.operation(parseUrn(urn).stack),
    );
    return new rpc.CreateResponse().setId(parseUrn(urn).name).setProperties(toStruct({ ...news, ...outs }));
  }

  async update(request: rpc.UpdateRequest): Promise<rpc.UpdateResponse> {
    const [urn, olds, news] = [request.getUrn(), fromStruct(request.getOlds()), fromStruct(request.getNews())];
    const outs = await this.handlerOf(urn).update(
      olds,
      news,
      progressTo(this.engine, urn),
      this.operation(parseUrn(urn).stack),
    );
    return new rpc.UpdateResponse().setProperties(toStruct({ ...news, ...outs }));
  }

  async read(request: rpc.ReadRequest): Promise<rpc.ReadResponse> {
    const handler = this.handlerOf(request.getUrn());
    const response = new rpc.ReadResponse();
    if (!handler.read) return response.setId(request.getId()).setProperties(request.getProperties());
    const found = await handler.read(fromStruct(request.getProperties()));
    return response.setId(found ? request.getId() : "").setProperties(toStruct(found ?? {}));
  }

  async delete(request: rpc.DeleteRequest): Promise<Empty> {
    const [urn, olds] = [request.getUrn(), fromStruct(request.getProperties())];
    await this.handlerOf(urn).remove?.(olds, progressTo(this.engine, urn), this.operation(parseUrn(urn).stack));
    return new Empty();
  }

  async invoke(request: rpc.InvokeRequest): Promise<rpc.InvokeResponse> {
    const called = this.implementation.functions[request.getTok()];
    if (!called) throw new Error(`the drover provider has no function ${request.getTok()}`);
    const args = fromStruct(request.getArgs()) as { stack: string };
    const result = await called(args, progressTo(this.engine, ""), this.operation(args.stack));
    return new rpc.InvokeResponse().setReturn(toStruct(result));
  }

  private operation(stack: string): Operation {
    if (!this.isConfigCurrent) return { kind: "destroy" };
    return { kind: "update", environment: environmentOf(stack, this.config), declared: this.declared };
  }

  private handlerOf(urn: string): AnyHandler {
    const { type } = parseUrn(urn);
    const { handlers } = this.implementation;
    const handler = handlers[type];
    if (handler) return handler;
    throw new Error(`the drover provider has no resource type ${type}; it has ${Object.keys(handlers).join(", ")}`);
  }
}

/**
 * Serves the provider on a free port of 127.0.0.1.
 * @param engine the address that Pulumi starts a provider with
 * @returns the port
 */
export function serve(implementation: Implementation, engine: string): Promise<number> {
  const provider = new Provider(implementation, engine);
  const server = new Server({ "grpc.max_receive_message_length": maxMessageBytes });
  server.addService(ResourceProviderService, {
    getPluginInfo: unary(async () => new PluginInfo().setVersion(version)),
    getSchema: unary(async () => new rpc.GetSchemaResponse().setSchema(JSON.stringify({ name: "drover", version }))),
    cancel: unary(async () => new Empty()),
    checkConfig: unary(provider.checkConfig.bind(provider)),
    diffConfig: unary(provider.diffConfig.bind(provider)),
    configure: unary(provider.configure.bind(provider)),
    invoke: unary(provider.invoke.bind(provider)),
    check: unary(provider.check.bind(provider)),
    diff: unary(provider.diff.bind(provider)),
    create: unary(provider.create.bind(provider)),
    update: unary(provider.update.bind(provider)),
    read: unary(provider.read.bind(provider)),
    delete: unary(provider.delete.bind(provider)),
  });
  return new Promise((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) =>
      error ? reject(error) : resolve(port),
    );
  });
}
