import type { EncodedResponse } from "./encoded-response";
import type { Transport } from "./forward";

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

/** The transport decides how large a response may be. */
function keyOf(query: Buffer, transport: Transport): string {
  return transport + query.toString("latin1", ID_BYTES);
}
