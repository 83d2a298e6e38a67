import { type Answer, encode, encodingLength, type Packet, TRUNCATED_RESPONSE } from "dns-packet";

/** Without EDNS a message over UDP has at most 512 bytes (RFC 1035, 4.2.1). */
const PLAIN_UDP_BYTES = 512;
/** The UDP payload size that this server advertises in its OPT record. */
const OWN_UDP_BYTES = 1232;
/** The largest UDP payload over IPv4, whatever size a client advertises. */
const MAX_UDP_BYTES = 65_507;
/** The most that the two-byte length prefix can express (RFC 1035, 4.2.2). */
export const MAX_TCP_BYTES = 65_535;

/** The OPT record, in which the sender advertises its UDP payload size. */
function ednsOf(packet: Packet): { udpPayloadSize: number } | undefined {
  return (packet.additionals ?? []).find((record) => record.type === "OPT");
}

/** The maximum size of a UDP response to a query. */
export function udpLimit(query: Packet): number {
  return Math.min(Math.max(ednsOf(query)?.udpPayloadSize ?? 0, PLAIN_UDP_BYTES), MAX_UDP_BYTES);
}

/**
 * Encodes a response, dropping records that do not fit: first all additional records, then answers from the end.
 * @param setTruncateBit sets TC on a truncated response, so that the client retries over TCP
 */
export function encodeWithin(limitBytes: number, answer: Packet, query: Packet, setTruncateBit: boolean): Buffer {
  const whole = withEdns(answer, query);
  if (encodingLength(whole) <= limitBytes) return encode(whole);

  const flags = (answer.flags ?? 0) | (setTruncateBit ? TRUNCATED_RESPONSE : 0);
  const minimal = withEdns({ ...answer, answers: [], additionals: [], flags }, query);
  let freeBytes = limitBytes - encodingLength(minimal);
  const answers = answer.answers ?? [];
  const firstDropped = answers.findIndex((record) => {
    freeBytes -= recordBytes(record);
    return freeBytes < 0;
  });
  return encode({ ...minimal, answers: firstDropped === -1 ? answers : answers.slice(0, firstDropped) });
}

/** Names are not compressed, so a record's size does not depend on the others. */
function recordBytes(record: Answer): number {
  return encodingLength({ answers: [record] }) - encodingLength({});
}

/** A response to a query with an OPT record must have one too (RFC 6891, 6.1.1). */
function withEdns(answer: Packet, query: Packet): Packet {
  if (ednsOf(query) === undefined) return answer;
  const opt: Answer = {
    ...{ type: "OPT", name: ".", udpPayloadSize: OWN_UDP_BYTES, extendedRcode: 0, ednsVersion: 0, flags: 0 },
    ...{ flag_do: false, options: [] },
  };
  return { ...answer, additionals: [...(answer.additionals ?? []), opt] };
}
