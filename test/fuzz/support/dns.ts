import { corrupted } from "@drover/lib/test/schema-arbitrary";
import { type Answer, encode, type RecordType } from "dns-packet";
import fc from "fast-check";
import { RCODE } from "../../../services/mesos-dns/answer";
import { forward, type Transport } from "../../../services/mesos-dns/forward";
import { damaged, mostly, type Target } from "./fuzz";

const headerBytes = 12;
const isQuery = (message: Buffer) => message.length >= headerBytes && message.readUInt8(2) < 0x80;

function messages(names: readonly string[]): fc.Arbitrary<Buffer> {
  const question = fc.record({
    name: mostly(fc.constantFrom(...names), 3, corrupted(fc.constantFrom(...names))),
    type: fc.constantFrom(...(["A", "AAAA", "SRV", "SOA", "NS", "ANY", "AXFR", "TXT", "OPT"] as RecordType[])),
  });
  const edns = fc.nat(65_535).map((udpPayloadSize) => ({ type: "OPT", name: ".", udpPayloadSize }) as Answer);
  const whole = fc
    .record({
      id: fc.nat(65_535),
      flags: mostly(fc.constant(0x100), 10, fc.nat(0x7fff)),
      questions: mostly(fc.tuple(question), 10, fc.array(question)),
      additionals: fc.array(edns, { maxLength: 2 }),
    })
    .map((packet) => encode(packet));
  // Extra questions whose names are compression pointers to the first name, or to themselves.
  const pointing = fc
    .tuple(question, fc.nat(200), mostly(fc.constant(headerBytes), 2, fc.nat(60)))
    .map(([first, more, at]) => {
      const message = Buffer.concat([
        encode({ questions: [first] }),
        Buffer.alloc(6 * more, Buffer.of(0xc0, at, 0, 1, 0, 1)),
      ]);
      message.writeUInt16BE(1 + more, 4);
      return message;
    });
  return mostly(whole, 3, mostly(damaged(whole), 5, pointing));
}

/** Messages over UDP and TCP. Every query must get a response, never SERVFAIL, and errors must not amplify. */
export function dnsTarget(port: number, names: readonly string[]): Target<[Buffer, Transport]> {
  const server = [{ address: "127.0.0.1", port }];
  return {
    inputs: fc.tuple(messages(names), mostly(fc.constant("udp"), 10, fc.constant("tcp"))),
    accepted: /noError/,
    async attempt([message, transport]) {
      if (!isQuery(message)) {
        if (await forward(message, transport, server, 3).catch(() => undefined))
          throw new Error("got a response to a message that is not a query");
        return "ignored";
      }
      const response = await forward(message, transport, server, 10_000);
      const [code = "unknown"] =
        Object.entries(RCODE).find(([, number]) => number === response.readUInt8(3) % 16) ?? [];
      if (/serverFailure|unknown/.test(code)) throw new Error(code);
      if (code !== "noError" && response.length > 512) throw new Error(`${code} has ${response.length} bytes`);
      return code;
    },
  };
}
