import { once } from "node:events";
import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { readText } from "@drover/lib/http/client";
import { docker } from "@drover/lib/test/image";
import type { Machines } from "../../../../plugins/drover/test/machines";
import { MockAzure } from "../../../../services/volumes/test/mock-azure";
import { answerOf } from "../../../mocks/cloud";
import { buildStage } from "../disks";
import { buildRegistry, TrustedCertificate } from "../registry";
import { addresses } from "./addresses";
import { accessTokenOf, type Instance } from "./instance";

const managementHost = "management.azure.com";
const registryNumber = 193;

/** The user that goes with a registry's refresh token. */
const tokenUser = "00000000-0000-0000-0000-000000000000";
const refreshToken = "refresh-token-0123456789";
const adminPassword = Object(answerOf("azure-native:containerregistry:listRegistryCredentials", {})).passwords[0].value;

/** Mocks of the services that Azure's machines call. They listen on the host's side of the machines' network. */
export class Platform {
  /** By address, which is how Azure knows who asks. */
  readonly instances = new Map<string, Instance>();
  /** The requests that the wire server or the metadata service has rejected. */
  readonly rejected: string[] = [];
  private readonly servers: (http.Server | https.Server)[] = [];

  private constructor(
    private readonly machines: Machines,
    private readonly tools: string,
    readonly management: MockAzure,
    readonly certificate: TrustedCertificate,
  ) {}

  static async create(machines: Machines): Promise<Platform> {
    const certificate = await TrustedCertificate.create(addresses.services, managementHost);
    return new Platform(machines, await buildStage("qemu"), await MockAzure.open(), certificate);
  }

  async start(): Promise<void> {
    const { machines, tools, certificate } = this;
    // The addresses disappear with the network's bridge.
    const addAddresses = `bridge=$(ip -o -4 address show to ${machines.gateway} | cut -d ' ' -f 2)
for address in ${Object.values(addresses).join(" ")}; do ip address add $address dev $bridge; done`;
    await docker("run", "--rm", "--network=host", "--cap-add=NET_ADMIN", tools, "sh", "-ec", addAddresses);
    await docker(
      ...["run", "--detach", "--network=host", ...machines.labels, tools, "dnsmasq", "--no-daemon", "--no-resolv"],
      ...["--no-hosts", "--bind-interfaces", `--listen-address=${addresses.platform}`, "--address=/#/"],
      `--host-record=${managementHost},${addresses.services}`,
    );
    await docker("run", "--detach", ...machines.membership(registryNumber), await buildRegistry());
    const tls = { key: readFileSync(certificate.keyFile), cert: readFileSync(certificate.file) };
    this.servers.push(
      http.createServer(this.forInstances("wireServer")).listen(80, addresses.platform),
      http.createServer(this.forInstances("metadataService")).listen(80, addresses.metadata),
      https.createServer(tls, (...exchange) => this.serve(...exchange)).listen(443, addresses.services),
    );
    await Promise.all(this.servers.map((server) => once(server, "listening")));
  }

  async stop(): Promise<void> {
    for (const server of this.servers) server.close().closeAllConnections();
    await this.management.http.close();
    await this.certificate.remove();
  }

  private forInstances(service: "wireServer" | "metadataService"): http.RequestListener {
    return async (request, response) => {
      const { method = "", url = "", headers } = request;
      const from = request.socket.remoteAddress ?? "";
      const body = await readText(request).catch(() => "");
      const answer = this.instances.get(from)?.[service]({ method, url: new URL(url, "http://mock"), headers, body });
      if (answer === undefined) this.rejected.push(`${from}: ${method} ${url}`);
      if (typeof answer === "object") response.setHeader("content-type", "application/json");
      response.statusCode = answer === undefined ? 400 : 200;
      response.end(typeof answer === "object" ? JSON.stringify(answer) : answer);
    };
  }

  /** Resource Manager, and a registry where the admin pushes and managed identities pull. */
  private async serve(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    const { method, url, headers, socket } = request;
    if (headers.host === managementHost) return forward(request, response, this.management.http.url);
    if (url === "/oauth2/exchange") {
      const identity = this.instances.get(socket.remoteAddress ?? "")?.args.identity;
      const token = new URLSearchParams(await readText(request)).get("access_token");
      if (identity && token === accessTokenOf(identity)) response.end(JSON.stringify({ refresh_token: refreshToken }));
      else response.writeHead(401).end();
      return;
    }
    const [user, password] = atob(headers.authorization?.replace("Basic ", "") ?? "").split(":");
    const isPull = (method === "GET" || method === "HEAD") && user === tokenUser && password === refreshToken;
    if (isPull || password === adminPassword) {
      forward(request, response, `http://${this.machines.address(registryNumber)}:5000`);
    } else {
      response.writeHead(401, { "www-authenticate": 'Basic realm="registry"' }).end();
    }
  }
}

function forward(request: http.IncomingMessage, response: http.ServerResponse, origin: string): void {
  const options = {
    method: request.method,
    headers: { ...request.headers, "x-forwarded-proto": "https" },
    agent: false,
  };
  const upstream = http.request(origin + request.url, options, (answer) => {
    answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
  });
  request.pipe(upstream.on("error", () => response.destroy()));
}
