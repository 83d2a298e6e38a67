import { ComputeManagementClient } from "@azure/arm-compute";
import type { OperationOptions } from "@azure/core-client";
import { createDefaultHttpClient, type HttpClient, isRestError, RestError } from "@azure/core-rest-pipeline";
import { ManagedIdentityCredential, type TokenCredential } from "@azure/identity";
import * as z from "zod";
import { CloudError } from "../cloud-error";
import type { CloudHttp } from "../http-call";

/** The same address on every Azure machine. */
const metadataUrl = "http://169.254.169.254/metadata";

export interface ManagementArgs {
  /** For instance https://management.azure.com. */
  url: string;
  subscription: string;
  /** Client id of the managed identity, where the machine has several. */
  clientId?: string;
  /** Default: the machine's managed identity. */
  credential?: TokenCredential;
  httpClient?: HttpClient;
}

/** Starts a long-running operation. */
export type Begin = (
  client: ComputeManagementClient,
  options: OperationOptions,
) => Promise<{ poll(): Promise<void>; isDone(): boolean }>;

/** Microsoft's compute client, with timeouts, and with errors that name the volume, the slave and the request. */
export class Management {
  private readonly client: ComputeManagementClient;

  constructor(
    private readonly http: CloudHttp,
    { url, subscription, clientId, credential, httpClient: inner = createDefaultHttpClient() }: ManagementArgs,
  ) {
    const httpClient = withTimeout(inner, http.timings.responseTimeoutMs);
    const identity = credential ?? new ManagedIdentityCredential({ clientId, httpClient });
    const retryOptions = { maxRetries: 5, retryDelayInMs: http.timings.firstPauseMs };
    this.client = new ComputeManagementClient(identity, subscription, { endpoint: url, httpClient, retryOptions });
  }

  /** @throws CloudError with Azure's message */
  call<T>(volume: string, send: (client: ComputeManagementClient) => Promise<T>): Promise<T> {
    return send(this.client).catch((error: Error) => {
      throw this.described(error, volume, "request");
    });
  }

  /** @returns undefined if the resource does not exist */
  find<T>(volume: string, send: (client: ComputeManagementClient) => Promise<T>): Promise<T | undefined> {
    return this.call(volume, send).catch((error: CloudError) => {
      if (error.status === 404) return undefined;
      throw error;
    });
  }

  /** Waits for an operation, which the SDK would do without a timeout. @throws CloudError when it fails */
  async change(volume: string, what: string, begin: Begin, timeoutMs?: number): Promise<void> {
    let requestId: string | undefined;
    try {
      const operation = await begin(this.client, {
        onResponse: ({ headers }) => {
          requestId ??= headers.get("x-ms-request-id");
        },
      });
      const isDone = () => operation.poll().then(() => operation.isDone() || undefined);
      await this.http.until(volume, what, isDone, () => `request ${requestId} is in progress`, timeoutMs);
    } catch (error) {
      throw this.described(error as Error, volume, what, requestId);
    }
  }

  private described(error: Error, volume: string, what: string, requestId?: string): CloudError {
    if (error instanceof CloudError) return error;
    const context = { volume, slave: this.http.slave, call: what };
    if (!isRestError(error) || !error.request) return new CloudError(context, error.message, undefined, requestId);
    const { request, response, code, message, statusCode } = error;
    const call = `${request.method} ${new URL(request.url).pathname}`;
    const detail = code ? `${code}: ${message}` : message;
    return new CloudError({ ...context, call }, detail, statusCode, response?.headers.get("x-ms-request-id"));
  }
}

/** The SDK's own timeout does not cover a response's body, and is not retried. */
function withTimeout(inner: HttpClient, timeoutMs: number): HttpClient {
  return {
    async sendRequest(request) {
      const abortSignal = AbortSignal.timeout(timeoutMs);
      try {
        return { ...(await inner.sendRequest({ ...request, abortSignal })), request };
      } catch (error) {
        if (!abortSignal.aborted) throw error;
        throw new RestError(`no response within ${timeoutMs} ms`, { code: "ETIMEDOUT", request });
      }
    },
  };
}

/** This machine, according to the metadata service. */
export interface OwnMachine {
  /** Resource id: of a virtual machine, or of an instance of a scale set. */
  id: string;
  location: string;
  /** Empty in a region without zones. */
  zone: string;
  subscription: string;
  /** The name of its resource group. */
  group: string;
}

const compute = z.object({
  resourceId: z.string(),
  location: z.string(),
  zone: z.string().default(""),
  subscriptionId: z.string(),
  resourceGroupName: z.string(),
});

export async function ownMachine(http: CloudHttp, metadata: string = metadataUrl): Promise<OwnMachine> {
  const { body } = await http.call({
    volume: "-",
    method: "GET",
    url: `${metadata}/instance/compute?api-version=2021-02-01`,
    headers: { Metadata: "true" },
  });
  const { resourceId, location, zone, subscriptionId, resourceGroupName } = compute.parse(body);
  return { id: resourceId, location, zone, subscription: subscriptionId, group: resourceGroupName };
}
