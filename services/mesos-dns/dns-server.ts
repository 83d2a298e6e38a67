import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { lookup } from "node:dns";
import { createServer, isIPv6, type Server, type Socket } from "node:net";
import { FairShare } from "@drover/lib/fair-share";
import type { Logger } from "@drover/lib/log";
import { type DecodedPacket, decode, encode, type Packet } from "dns-packet";
import { absolute, answerFromZone, emptyAnswer, isInDomain, RCODE, type Zone } from "./answer";
import type { Config } from "./config";
import { EncodedResponse, MAX_TCP_BYTES, udpLimit } from "./encoded-response";
import { forward, resolversFor, type Transport } from "./forward";
import { framed, messagesIn } from "./tcp-messages";
import { VirtualNames } from "./virtual-names";

const ID_BYTES = 2;
/** Roughly what an entry's objects take on the heap, in addition to its query and response. */
const ENTRY_BYTES = 500;
const DEFAULT_MAX_BYTES = 4 * 1024 * 1024;

/**
 * The responses from one snapshot of the records. Decoding a query and encoding its response take longer than receiving
 * and sending them. Two queries share a response only if all their bytes but the id are equal.
 */
export class ResponseCache {
  private readonly responses = new Map<string, EncodedResponse>();
  private bytes = 0;

  constructor(private readonly maxBytes = DEFAULT_MAX_BYTES) {}

  get(query: Buffer, transport: Transport): EncodedResponse | undefined {
    return this.responses.get(keyOf(query, transport));
  }

  /** Empties a full cache, so that a flood of different names cannot exhaust the memory. */
  set(query: Buffer, transport: Transport, response: EncodedResponse): void {
    const bytes = ENTRY_BYTES + query.length + response.heldBytes;
    if (this.bytes + bytes > this.maxBytes) {
      this.responses.clear();
      this.bytes = 0;
    }
    this.responses.set(keyOf(query, transport), response);
    this.bytes += bytes;
  }
}

/** `queryTimeoutMs` covers sending a response and receiving the whole next query. */
const defaultLimits = { connections: 200, queryTimeoutMs: 30_000 };

const HEADER_BYTES = 12;
const RESPONSE_BIT = 0x80;
const RCODE_AT = 3;
const QUESTIONS_AT = 4;
/** Further queries get REFUSED while this many are being forwarded, so that a flood cannot exhaust the sockets. */
const MAX_FORWARDED = 500;
/** Holds the queries that arrive while the records are regenerated. The kernel caps it at net.core.rmem_max. */
const RECEIVE_BUFFER_BYTES = 4 * 1024 * 1024;

/** Serves DNS over UDP and TCP on one address and port. */
export class DnsServer {
  /** The number of responses, by response code. */
  readonly responses = new Map<number, number>();
  private udp: UdpSocket | undefined;
  private tcp: Server | undefined;
  /** The client address of each query that is being forwarded. */
  private readonly forwarded: string[] = [];
  private readonly caches = new WeakMap<Zone, ResponseCache>();
  private readonly virtual: VirtualNames | undefined;

  constructor(
    private readonly config: Config,
    private readonly zone: () => Zone | undefined,
    private readonly log: Logger,
  ) {
    this.virtual = config.marathonUrls.length > 0 ? new VirtualNames(config, log) : undefined;
  }

  /** @throws the system's error when the port cannot be bound */
  async listen(host: string, port: number): Promise<void> {
    const udp = createSocket({
      type: isIPv6(host) ? "udp6" : "udp4",
      recvBufferSize: RECEIVE_BUFFER_BYTES,
      // Node.js would pass the client's address through its resolver for every response.
      lookup: (address, options, done) => (address === host ? lookup(address, options, done) : done(null, address, 0)),
    });
    udp.on("message", (message, { address, port }) => {
      this.reply(message, "udp", address)
        .then((answer) => answer && udp.send(answer, port, address))
        // A spoofed source port may be invalid.
        .catch(() => {});
    });
    await new Promise<void>((resolve, reject) => {
      udp.once("error", reject);
      udp.bind(port, host, () => {
        udp.removeListener("error", reject);
        udp.on("error", (error) => this.log.warn({ reason: error.message }, "UDP socket error"));
        resolve();
      });
    });
    this.udp = udp;

    const tcp = tcpServer((message, client) => this.reply(message, "tcp", client));
    await new Promise<void>((resolve, reject) => {
      tcp.once("error", reject);
      tcp.listen(port, host, resolve);
    });
    this.tcp = tcp;
  }

  close(): void {
    this.udp?.close();
    this.tcp?.close();
  }

  /** Never rejects, so that one query cannot crash the process. */
  private async reply(message: Buffer, transport: Transport, client: string): Promise<Buffer | undefined> {
    try {
      const answer = await this.answer(message, transport, client);
      if (answer === undefined) return undefined;
      const rcode = (answer[RCODE_AT] ?? 0) & 0x0f;
      this.responses.set(rcode, (this.responses.get(rcode) ?? 0) + 1);
      return answer;
    } catch (error) {
      this.log.error({ transport, error: (error as Error).message }, "could not answer a query");
      return undefined;
    }
  }

  /** A client may hold no more forwarding slots than remain free. */
  private mayForward(client: string): boolean {
    return this.forwarded.filter((other) => other === client).length < MAX_FORWARDED - this.forwarded.length;
  }

  private cacheOf(zone: Zone): ResponseCache {
    const known = this.caches.get(zone);
    if (known) return known;
    const cache = new ResponseCache();
    this.caches.set(zone, cache);
    return cache;
  }

  /** Returns undefined if the message is not a query. */
  private async answer(message: Buffer, transport: Transport, client: string): Promise<Buffer | undefined> {
    // Replying to responses could start an endless loop between two servers.
    if (message.length < HEADER_BYTES || message.readUInt8(2) & RESPONSE_BIT) return undefined;
    const id = message.readUInt16BE(0);
    const zone = this.zone();
    const cache = zone && this.cacheOf(zone);
    const cached = cache?.get(message, transport);
    if (cached) return cached.render(id);
    // Responses repeat the questions uncompressed, so several questions would allow amplification.
    if (message.readUInt16BE(QUESTIONS_AT) > 1) return formatError(message);
    let query: DecodedPacket;
    try {
      query = decode(message);
    } catch {
      return formatError(message);
    }
    const [question] = query.questions ?? [];
    // Invalid UTF-8 cannot be echoed unchanged.
    if (question?.name.includes("\ufffd")) return formatError(message);
    const limitBytes = transport === "udp" ? udpLimit(query) : MAX_TCP_BYTES;
    const prepared = (answer: Packet) => new EncodedResponse(limitBytes, answer, query, this.config.setTruncateBit);
    const encoded = (answer: Packet) => prepared(answer).render(id);

    if ((query as { opcode?: string }).opcode !== "QUERY") return encoded(emptyAnswer(query, RCODE.notImplemented));
    if (question === undefined) return encoded(emptyAnswer(query, RCODE.formatError));
    // A framework may be named `vip`, and keeps its records.
    const virtual = !zone?.records.exists(absolute(question.name)) && (await this.virtual?.answer(query, question));
    if (virtual) return encoded(virtual);
    if (isInDomain(question.name, this.config.domain)) {
      const response = prepared(answerFromZone(query, question, zone, this.config));
      cache?.set(message, transport, response);
      return response.render(id);
    }
    const { external } = this.config;
    if (external === undefined || !this.mayForward(client)) return encoded(emptyAnswer(query, RCODE.refused));
    const resolvers = resolversFor(question.name, external.zoneResolvers, external.resolvers);
    this.forwarded.push(client);
    try {
      return await forward(message, transport, resolvers, external.timeoutSeconds * 1000);
    } catch (error) {
      this.log.warn({ name: question.name, reason: (error as Error).message }, "could not forward a query");
      return encoded(emptyAnswer(query, RCODE.serverFailure));
    } finally {
      this.forwarded.splice(this.forwarded.indexOf(client), 1);
    }
  }
}

/** A FORMERR response with only a header. */
function formatError(message: Buffer): Buffer {
  return encode({ type: "response", id: message.readUInt16BE(0), flags: RCODE.formatError });
}

/**
 * DNS over TCP. The next query is read only after the previous response is written, so a client that does not read
 * holds at most one response.
 * @param answer returns undefined to send no response
 */
export function tcpServer(
  answer: (query: Buffer, client: string) => Promise<Buffer | undefined>,
  limits = defaultLimits,
): Server {
  const connections = new FairShare(limits.connections, ([oldest]) => oldest?.[0]);
  const serve = async (socket: Socket) => {
    const timer = setTimeout(() => socket.destroy(), limits.queryTimeoutMs);
    socket.once("close", () => clearTimeout(timer));
    for await (const query of messagesIn(socket)) {
      if (socket.destroyed) return;
      timer.refresh();
      const message = await answer(query, socket.remoteAddress ?? "");
      if (message) await new Promise((resolve) => socket.write(framed(message), resolve));
    }
  };
  return createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    serve(socket).catch(() => socket.destroy());
    connections.hold(socket, 1);
  });
}

/** The transport decides how large a response may be. */
function keyOf(query: Buffer, transport: Transport): string {
  return transport + query.toString("latin1", ID_BYTES);
}
