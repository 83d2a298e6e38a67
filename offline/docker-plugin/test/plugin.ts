import { promisify } from "node:util";
import { credentials } from "@grpc/grpc-js";
import { ResourceProviderClient } from "@pulumi/pulumi/proto/provider_grpc_pb";
import * as proto from "@pulumi/pulumi/proto/provider_pb";
import { startPlugin } from "../server/rpc";
import { decode, encode, type Path, type Values } from "../server/values";

/** Inputs as a program would write them. */
export type Inputs = { [name: string]: unknown };

/** A resource that the plugin has created. */
export interface Created {
  type: string;
  name: string;
  id: string;
  inputs: Values;
  outputs: Values;
  /** The secret paths in the create's outputs. */
  secrets?: Path[];
}

/** The plugin as Pulumi's engine sees it: every call goes over gRPC. */
export class TestPlugin {
  private constructor(
    private readonly client: ResourceProviderClient,
    readonly stop: () => void,
  ) {}

  static async start(config: Inputs = {}, engineAddress?: string): Promise<TestPlugin> {
    const running = await startPlugin(engineAddress);
    const client = new ResourceProviderClient(`127.0.0.1:${running.port}`, credentials.createInsecure(), {
      "grpc.max_receive_message_length": -1,
    });
    const plugin = new TestPlugin(client, () => {
      client.close();
      running.stop();
    });
    const request = new proto.ConfigureRequest();
    request.setArgs(encode(config, []));
    await plugin.call<proto.ConfigureRequest, proto.ConfigureResponse>("configure", request);
    return plugin;
  }

  /** Returns the checked inputs. @throws Error with the failures */
  async check(type: string, name: string, inputs: Inputs, olds: Values = {}, secrets: Path[] = []): Promise<Values> {
    const request = new proto.CheckRequest();
    this.identify(request, type, name);
    request.setOlds(encode(olds, []));
    request.setNews(encode(inputs, secrets));
    const response = await this.call<proto.CheckRequest, proto.CheckResponse>("check", request);
    const failures = response.getFailuresList().map((failure) => `${failure.getProperty()}: ${failure.getReason()}`);
    if (failures.length > 0) throw new Error(failures.join("\n"));
    return decode(response.getInputs()).values;
  }

  /** The properties that new inputs would update or replace. */
  async diff(
    created: Created,
    inputs: Inputs,
  ): Promise<{ updates: string[]; replaces: string[]; deleteBeforeReplace: boolean }> {
    const request = new proto.DiffRequest();
    this.identify(request, created.type, created.name);
    request.setId(created.id);
    request.setOlds(encode(created.outputs, []));
    request.setOldInputs(encode(created.inputs, []));
    request.setNews(encode(await this.check(created.type, created.name, inputs, created.inputs), []));
    const response = await this.call<proto.DiffRequest, proto.DiffResponse>("diff", request);
    const replaces = response.getReplacesList();
    return {
      updates: response.getDiffsList().filter((name) => !replaces.includes(name)),
      replaces,
      deleteBeforeReplace: response.getDeletebeforereplace(),
    };
  }

  /** Checks and creates a new resource. */
  async create(
    type: string,
    name: string,
    inputs: Inputs,
    options: { preview?: boolean; secrets?: Path[] } = {},
  ): Promise<Created> {
    const checked = await this.check(type, name, inputs);
    const request = new proto.CreateRequest();
    this.identify(request, type, name);
    request.setProperties(encode(checked, options.secrets ?? []));
    request.setPreview(options.preview ?? false);
    const response = await this.call<proto.CreateRequest, proto.CreateResponse>("create", request);
    const { values: outputs, secrets } = decode(response.getProperties());
    return { type, name, id: response.getId(), inputs: checked, outputs, secrets };
  }

  /** The refreshed resource; undefined when it no longer exists. */
  async read(created: Created): Promise<Created | undefined> {
    const request = new proto.ReadRequest();
    this.identify(request, created.type, created.name);
    request.setId(created.id);
    request.setInputs(encode(created.inputs, []));
    request.setProperties(encode(created.outputs, []));
    const response = await this.call<proto.ReadRequest, proto.ReadResponse>("read", request);
    if (response.getId() === "") return undefined;
    const [inputs, outputs] = [decode(response.getInputs()).values, decode(response.getProperties()).values];
    return { ...created, id: response.getId(), inputs, outputs };
  }

  async update(created: Created, inputs: Inputs): Promise<Created> {
    const checked = await this.check(created.type, created.name, inputs, created.inputs);
    const request = new proto.UpdateRequest();
    this.identify(request, created.type, created.name);
    request.setId(created.id);
    request.setOlds(encode(created.outputs, []));
    request.setOldInputs(encode(created.inputs, []));
    request.setNews(encode(checked, []));
    const response = await this.call<proto.UpdateRequest, proto.UpdateResponse>("update", request);
    return { ...created, inputs: checked, outputs: decode(response.getProperties()).values };
  }

  async delete(created: Created): Promise<void> {
    const request = new proto.DeleteRequest();
    this.identify(request, created.type, created.name);
    request.setId(created.id);
    request.setProperties(encode(created.outputs, []));
    await this.call("delete", request);
  }

  /** Calls any other RPC. */
  call<Request, Response>(method: keyof ResourceProviderClient, request: Request): Promise<Response> {
    const unary = this.client[method] as unknown as (
      request: Request,
      callback: (error: Error | null, response: Response) => void,
    ) => void;
    return promisify(unary.bind(this.client))(request);
  }

  private identify(
    request: { setUrn(urn: string): void; setType(type: string): void; setName(name: string): void },
    type: string,
    name: string,
  ): void {
    request.setUrn(`urn:pulumi:test::docker-plugin::${type}::${name}`);
    request.setType(type);
    request.setName(name);
  }
}
