import { useReadyTimeout } from "@drover/lib/ssh/timeouts";
import * as rpc from "@pulumi/pulumi/proto/provider_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { type JavaScriptValue, Struct } from "google-protobuf/google/protobuf/struct_pb";
import type { Operation } from "../../../operations/operation";
import { EngineLog, servePlugin, unary, withPartialState } from "../../../operations/plugin-server";
import { type Progress, progressTo } from "../../../operations/progress";
import { Declared } from "../../../operations/workloads/declared";
import { parseUrn } from "../../../stacks/cluster-resources";
import { environmentOfSettings, readyTimeoutOfProvider } from "../../../stacks/reader";
import type { CheckedCluster } from "./check-data";
import type { Explainer } from "./explainer";
import type { ResourceHandler } from "./resource";
import { plain } from "./values";

/** The provider's version. It is part of every resource's provider reference in the state, so it does not follow releases. */
const version = "0.1.0";

export type AnyHandler = ResourceHandler<object, object>;

/** A function that the program invokes. */
export type ProviderFunction = (args: object, progress: Progress, operation: Operation) => Promise<object>;

/** Resource handlers by type, and functions by token. */
export interface Implementation {
  handlers: Readonly<Record<string, AnyHandler>>;
  functions: Readonly<Record<string, ProviderFunction>>;
}

const { DIFF_NONE, DIFF_SOME } = rpc.DiffResponse.DiffChanges;

const fromStruct = (struct: Struct | undefined): object => plain(struct?.toJavaScript() ?? {}) as object;
const toStruct = (value: object): Struct => Struct.fromJavaScript(value as Record<string, JavaScriptValue>);

interface ServedCluster {
  implementation: Implementation;
  operation: Operation;
}

/** One instance of the provider, which serves one Pulumi run. */
class Provider {
  /** By the prefix of their resource names. */
  private readonly clusters = new Map<string, ServedCluster>();
  /** The prefixes of the clusters that the program has declared. */
  private declared: string[] | undefined;

  constructor(
    private readonly implement: () => Implementation,
    private readonly log: EngineLog,
    private readonly explainer?: Explainer,
  ) {}

  async checkConfig(request: rpc.CheckRequest): Promise<rpc.CheckResponse> {
    return new rpc.CheckResponse().setInputs(request.getNews());
  }

  /**
   * Always reports a change, which Pulumi neither shows nor counts. `pulumi up --refresh` then starts a new instance for
   * the update, without what the refresh left in the guards.
   */
  async diffConfig(): Promise<rpc.DiffResponse> {
    return new rpc.DiffResponse().setChanges(DIFF_SOME);
  }

  /** A destroy or refresh runs no program, so the timeout comes from the configuration that the last update recorded. */
  async configure(request: rpc.ConfigureRequest): Promise<rpc.ConfigureResponse> {
    const seconds = readyTimeoutOfProvider(request.getVariablesMap());
    if (seconds) useReadyTimeout(seconds);
    return new rpc.ConfigureResponse().setAcceptsecrets(true).setAcceptresources(true).setAcceptoutputs(true);
  }

  async check(request: rpc.CheckRequest): Promise<rpc.CheckResponse> {
    const handler = this.handlerOf(request.getUrn());
    this.explainer?.check(request.getUrn());
    const [olds, news] = [fromStruct(request.getOlds()), fromStruct(request.getNews())];
    let failures = handler.check?.(olds, news) ?? [];
    if (failures.length === 0 && handler.checkInCluster) failures = await handler.checkInCluster(olds, news);
    return new rpc.CheckResponse()
      .setInputs(request.getNews())
      .setFailuresList(
        failures.map(({ property, reason }) => new rpc.CheckFailure().setProperty(property).setReason(reason)),
      );
  }

  /**
   * Always asks to delete before replacing. Otherwise Pulumi, when it resumes an interrupted replacement, deletes the
   * resource a second time after creating its successor, and a guard would act on the new machine or container.
   */
  async diff(request: rpc.DiffRequest): Promise<rpc.DiffResponse> {
    const handler = this.handlerOf(request.getUrn());
    const [olds, news] = [fromStruct(request.getOlds()), fromStruct(request.getNews())];
    this.explainer?.diff(request.getUrn(), olds, news);
    return new rpc.DiffResponse()
      .setChanges(handler.changed(olds, news) ? DIFF_SOME : DIFF_NONE)
      .setReplacesList(handler.replacedBy?.(news, olds) ?? [])
      .setDeletebeforereplace(true);
  }

  /** A resource's id is its name, since it exists only in the state. */
  async create(request: rpc.CreateRequest): Promise<rpc.CreateResponse> {
    const [urn, news] = [request.getUrn(), fromStruct(request.getProperties())];
    const outs = await this.handlerOf(urn).create(
      news,
      progressTo(this.log, urn),
      this.clusterOf(parseUrn(urn).prefix).operation,
    );
    return new rpc.CreateResponse().setId(parseUrn(urn).name).setProperties(toStruct({ ...news, ...outs }));
  }

  async update(request: rpc.UpdateRequest): Promise<rpc.UpdateResponse> {
    const [urn, olds, news] = [request.getUrn(), fromStruct(request.getOlds()), fromStruct(request.getNews())];
    const handler = this.handlerOf(urn);
    const { operation } = this.clusterOf(parseUrn(urn).prefix);
    const outs = await handler.update(olds, news, progressTo(this.log, urn), operation).catch((error: Error) => {
      // The previous outputs are passed on as they came, so that their secrets stay secret.
      throw handler.repeatsFailedUpdate
        ? withPartialState(error, request.getId(), request.getOlds() ?? new Struct())
        : error;
    });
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
    await this.handlerOf(urn).remove?.(olds, progressTo(this.log, urn), this.clusterOf(parseUrn(urn).prefix).operation);
    return new Empty();
  }

  async invoke(request: rpc.InvokeRequest): Promise<rpc.InvokeResponse> {
    const args = fromStruct(request.getArgs()) as { clusters?: CheckedCluster[]; prefixes?: string[] };
    if (args.clusters) this.declare(args.clusters);
    const { implementation, operation } = this.clusterOf(args.prefixes?.[0] ?? "");
    const called = implementation.functions[request.getTok()];
    if (!called) throw new Error(`the drover provider has no function ${request.getTok()}`);
    return new rpc.InvokeResponse().setReturn(toStruct(await called(args, progressTo(this.log, ""), operation)));
  }

  /** The program's first call, before it registers any resource, lists its clusters with their actual arguments. */
  private declare(clusters: readonly CheckedCluster[]): void {
    const declared = clusters.map(({ settings }) => settings.prefixes[0] ?? "");
    if (this.declared && String(this.declared) !== String(declared)) {
      throw new Error("all clusters must be created together, with no await between them and outside apply()");
    }
    this.declared = declared;
    let slowest = 0;
    for (const { settings, deleteData, plan } of clusters) {
      const environment = environmentOfSettings(settings, deleteData);
      slowest = Math.max(slowest, environment.readyTimeoutSeconds);
      const operation: Operation = { kind: "update", environment, declared: new Declared().addPlan(plan) };
      const cluster = { implementation: this.implement(), operation };
      for (const prefix of settings.prefixes) this.clusters.set(prefix, cluster);
    }
    useReadyTimeout(slowest);
  }

  /** A cluster that no program has declared is being destroyed or refreshed, and nothing permits deleting its data. */
  private clusterOf(prefix: string): ServedCluster {
    const cluster = this.clusters.get(prefix) ?? { implementation: this.implement(), operation: { kind: "destroy" } };
    this.clusters.set(prefix, cluster);
    return cluster;
  }

  private handlerOf(urn: string): AnyHandler {
    const { type, prefix } = parseUrn(urn);
    const { handlers } = this.clusterOf(prefix).implementation;
    const handler = handlers[type];
    if (handler) return handler;
    throw new Error(`the drover provider has no resource type ${type}; it has ${Object.keys(handlers).join(", ")}`);
  }
}

/**
 * Serves the provider on a free port of 127.0.0.1.
 * @param implement called once for each cluster, because guards keep state
 * @param engine the address that Pulumi starts a provider with
 * @returns the port
 */
export async function serve(implement: () => Implementation, engine: string, explainer?: Explainer): Promise<number> {
  const provider = new Provider(implement, new EngineLog(engine), explainer);
  const { port } = await servePlugin("drover", version, {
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
  return port;
}
