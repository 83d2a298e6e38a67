import type { Mapper, OperationSpec, ServiceClient } from "@azure/core-client";
import { type Schema, schemaProblems } from "./arm-schema";

/** A request to a mock of Azure Resource Manager, and its response. */
export interface Exchange {
  method: string;
  /** The path and the query. */
  url: string;
  body: unknown;
  response: { status: number; headers?: Readonly<Record<string, string>>; body?: unknown };
}

/** For SDK clients that only describe their operations. */
export const noCredential = { getToken: () => Promise.reject(new Error("this client must send no request")) };

/** The HTTP operations in some of an `@azure/arm-*` client's operation groups. It sends no request. */
export async function operationsOf<Client extends ServiceClient>(
  client: Client,
  ...groups: (keyof Client)[]
): Promise<OperationSpec[]> {
  const specs = new Set<OperationSpec>();
  // The SDKs do not export their specifications, but every method passes one to this function.
  client.sendOperationRequest = (_args, spec) => {
    specs.add(spec);
    return Promise.reject(new Error("recorded"));
  };
  for (const name of groups) {
    const group = client[name] as Record<string, () => unknown>;
    for (const method of Object.getOwnPropertyNames(Object.getPrototypeOf(group))) {
      if (method !== "constructor") await Promise.allSettled([group[method]?.()]);
    }
  }
  return [...specs].filter(({ path }) => path?.startsWith("/"));
}

const parseUrl = (url: string) => new URL(url, "http://mock.invalid");

function pathAndQuery(url: string): string {
  const { pathname, search } = parseUrl(url);
  return pathname + search;
}

/** Resource Manager ignores the case of paths. */
function matches({ httpMethod, path = "" }: OperationSpec, { method, url }: Exchange): boolean {
  const pattern = path.replace(/\/$/, "").replaceAll(".", "\\.").replace(/{\w+}/g, "[^/]+");
  return httpMethod === method && new RegExp(`^${pattern}$`, "i").test(parseUrl(url).pathname);
}

function isError(value: unknown): boolean {
  const { code, message } = (value ?? {}) as Record<string, unknown>;
  return typeof code === "string" && typeof message === "string";
}

/** Checks exchanges against Microsoft's published API models. */
export class ArmApi {
  constructor(
    private readonly operations: readonly OperationSpec[],
    private readonly enums: Schema["enums"] = {},
  ) {}

  /** Everything that the models do not allow. @param exchanges in their order, because responses link to later requests */
  problems(exchanges: readonly Exchange[]): string[] {
    const linked = new Map<string, OperationSpec | "status">();
    return exchanges.flatMap((exchange) => {
      const { method, url, response } = exchange;
      const link = linked.get(pathAndQuery(url));
      const operation = link ?? this.operations.find((spec) => matches(spec, exchange));
      if (!operation) return [`${method} ${url}: there is no such operation`];
      // The status of an asynchronous operation is a convention of Resource Manager, and has no model.
      if (operation === "status") return [];
      for (const [name, value] of Object.entries(response.headers ?? {})) {
        if (/^azure-asyncoperation$/i.test(name)) linked.set(pathAndQuery(value), "status");
        if (/^location$/i.test(name)) linked.set(pathAndQuery(value), operation);
      }
      const { nextLink } = (response.body ?? {}) as { nextLink?: string };
      if (nextLink) linked.set(pathAndQuery(nextLink), operation);
      return [
        ...(link ? [] : this.requestProblems(operation, exchange)),
        ...this.responseProblems(operation, exchange),
      ].map((problem) => `${method} ${url}: ${problem}`);
    });
  }

  private check(spec: OperationSpec, value: unknown, mapper: Mapper, at: string): string[] {
    const schema = { models: spec.serializer.modelMappers, enums: this.enums, isRequest: at !== "response" };
    return schemaProblems(value, mapper, schema, at);
  }

  private requestProblems(spec: OperationSpec, { url, body }: Exchange): string[] {
    const { searchParams } = parseUrl(url);
    const query = [...new Set(["api-version", ...searchParams.keys()])].flatMap((name) => {
      const parameter = spec.queryParameters?.find(({ mapper }) => mapper.serializedName === name);
      return parameter
        ? this.check(spec, searchParams.get(name), parameter.mapper, name)
        : [`there is no query parameter ${name}`];
    });
    if (spec.requestBody) return [...query, ...this.check(spec, body, spec.requestBody.mapper, "request")];
    return body === undefined ? query : [...query, "the request must have no body"];
  }

  private responseProblems(spec: OperationSpec, { response: { status, body } }: Exchange): string[] {
    const mapper = (spec.responses[status] ?? (status >= 400 ? spec.responses.default : undefined))?.bodyMapper;
    if (status >= 400) {
      // Not every operation has a model of its errors.
      const isValid = isError((body as { error?: unknown } | undefined)?.error);
      if (!isValid) return [`the ${status} response lacks error.code or error.message`];
    } else if (!spec.responses[status]) {
      return [`the operation never returns ${status}`];
    }
    return mapper && (body !== undefined || status === 200) ? this.check(spec, body, mapper, "response") : [];
  }
}
