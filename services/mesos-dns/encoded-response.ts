import { type Answer, encode, encodingLength, type Packet, TRUNCATED_RESPONSE } from "dns-packet";

/** Without EDNS a message over UDP has at most 512 bytes (RFC 1035, 4.2.1). */
const PLAIN_UDP_BYTES = 512;
/** The UDP payload size that this server advertises in its OPT record. */
const OWN_UDP_BYTES = 1232;
/** The largest UDP payload over IPv4, whatever size a client advertises. */
const MAX_UDP_BYTES = 65_507;
/** The most that the two-byte length prefix can express (RFC 1035, 4.2.2). */
export const MAX_TCP_BYTES = 65_535;
const ANSWERS_AT = 6;
/** Roughly what a {@link Span} takes on the heap. */
const SPAN_BYTES = 50;

/** The OPT record, in which the sender advertises its UDP payload size. */
function ednsOf(packet: Packet): { udpPayloadSize: number } | undefined {
  return (packet.additionals ?? []).find((record) => record.type === "OPT");
}

/** The maximum size of a UDP response to a query. */
export function udpLimit(query: Packet): number {
  return Math.min(Math.max(ednsOf(query)?.udpPayloadSize ?? 0, PLAIN_UDP_BYTES), MAX_UDP_BYTES);
}

/** Where an answer is in the encoded message. */
interface Span {
  start: number;
  length: number;
}

/**
 * A response that is encoded once, and sent many times. Drops records that do not fit: first all additional records, then
 * answers.
 */
export class EncodedResponse {
  /** The message with all answers, which may exceed the limit. */
  private readonly message: Buffer;
  private readonly answers: Span[] = [];
  private readonly answersStart: number;
  private readonly answersEnd: number;

  /** @param setTruncateBit sets TC on a truncated response, so that the client retries over TCP */
  constructor(
    private readonly limitBytes: number,
    response: Packet,
    query: Packet,
    setTruncateBit: boolean,
  ) {
    const whole = withEdns(response, query);
    const flags = (response.flags ?? 0) | (setTruncateBit ? TRUNCATED_RESPONSE : 0);
    const fits = encodingLength(whole) <= limitBytes;
    this.message = encode(fits ? whole : withEdns({ ...response, additionals: [], flags }, query));
    this.answersStart = encodingLength({ questions: response.questions });
    let start = this.answersStart;
    for (const record of response.answers ?? []) {
      const length = recordBytes(record);
      this.answers.push({ start, length });
      start += length;
    }
    this.answersEnd = start;
  }

  /** Roughly how much memory it holds. */
  get heldBytes(): number {
    return this.message.length + this.answers.length * SPAN_BYTES;
  }

  /**
   * The message for one query. The answers are shuffled each time, which balances the load from clients that use the first
   * record, and varies the records of a truncated response.
   */
  render(id: number): Buffer {
    const { message, answers, answersStart, answersEnd } = this;
    const tailBytes = message.length - answersEnd;
    const rendered = Buffer.allocUnsafe(Math.max(answersStart + tailBytes, Math.min(message.length, this.limitBytes)));
    let end = message.copy(rendered, 0, 0, answersStart);
    let count = 0;
    for (; count < answers.length; count++) {
      const { start, length } = draw(answers, count);
      if (end + length + tailBytes > rendered.length) break;
      end += message.copy(rendered, end, start, start + length);
    }
    end += message.copy(rendered, end, answersEnd);
    rendered.writeUInt16BE(id, 0);
    rendered.writeUInt16BE(count, ANSWERS_AT);
    return rendered.subarray(0, end);
  }
}

/** One step of a Fisher-Yates shuffle: moves a random item at or after `index` there, and returns it. */
function draw<T>(items: T[], index: number): T {
  const other = index + Math.floor(Math.random() * (items.length - index));
  const item = items[other] as T;
  items[other] = items[index] as T;
  items[index] = item;
  return item;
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
