import { createSocket } from "node:dgram";
import { connect } from "node:net";
import { type DecodedPacket, decode, encode, type RecordType, streamDecode, streamEncode } from "dns-packet";

export type Reply = DecodedPacket & { rcode: string };

const timeoutMs = 3_000;

export class DnsClient {
  constructor(
    private readonly address: string,
    private readonly port: number,
  ) {}

  /** Sends one query over UDP. */
  query(name: string, type: RecordType): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const socket = createSocket("udp4");
      const end = (then: () => void) => {
        clearTimeout(timer);
        socket.close();
        then();
      };
      const timer = setTimeout(() => end(() => reject(new Error(`no response for ${name}`))), timeoutMs);
      socket.once("message", (message) => end(() => resolve(decode(message) as Reply)));
      socket.send(encode(queryPacket(name, type)), this.port, this.address);
    });
  }

  queryTcp(name: string, type: RecordType): Promise<Reply> {
    return new Promise((resolve, reject) => {
      let received = Buffer.alloc(0);
      const socket = connect(this.port, this.address, () => socket.write(streamEncode(queryPacket(name, type))));
      socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`no response for ${name}`)));
      socket.on("error", reject);
      socket.on("data", (chunk) => {
        received = Buffer.concat([received, chunk]);
        if (received.length < 2 || received.length < 2 + received.readUInt16BE(0)) return;
        socket.destroy();
        resolve(streamDecode(received) as Reply);
      });
    });
  }
}

function queryPacket(name: string, type: RecordType) {
  return { type: "query" as const, id: 4711, flags: 0x100, questions: [{ name, type }] };
}

/** The answer records' values, sorted. */
export function valuesOf({ answers }: DecodedPacket): string[] {
  return (answers ?? []).map((answer) => ("data" in answer ? String(answer.data) : "")).sort();
}
