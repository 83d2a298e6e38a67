import { setTimeout as pause } from "node:timers/promises";
import type { Logger } from "@drover/lib/log";
import { postJson, readRecords } from "@drover/lib/mesos/stream";
import type { Config } from "./config";

/** Three of the master's 15 s heartbeats. */
const idleTimeoutMs = 45_000;
const retryMs = 1_000;
/** The first record is the whole state, about 2 KB per task. */
const maxRecordBytes = 256 * 1024 * 1024;

/**
 * Subscribes to the leading master's events, so that task and agent changes appear before the next poll. If the stream
 * is unavailable, for example with TLS, only polling is used.
 */
export class ChangeStream {
  private readonly closing = new AbortController();

  /** @param onChange called on every change, and once when the stream starts */
  constructor(
    private readonly masters: () => readonly string[],
    private readonly config: Pick<Config, "credentials" | "tls">,
    private readonly onChange: () => void,
    private readonly log: Logger,
  ) {
    if (!config.tls) void this.follow();
  }

  close(): void {
    this.closing.abort();
  }

  private async follow(): Promise<void> {
    const { signal } = this.closing;
    while (!signal.aborted) {
      for (const master of this.masters()) {
        await this.read(master).catch(({ message: reason }: Error) => {
          if (!signal.aborted) this.log.debug({ master, reason }, "event stream unavailable; relying on polling");
        });
      }
      await pause(retryMs, undefined, { signal }).catch(() => {});
    }
  }

  private async read(master: string): Promise<void> {
    const { credentials } = this.config;
    const basic = credentials && Buffer.from(`${credentials.principal}:${credentials.secret}`).toString("base64");
    const headers = basic ? { authorization: `Basic ${basic}` } : {};
    const { signal } = this.closing;
    const call = { type: "SUBSCRIBE" };
    const { response } = await postJson(`http://${master}/api/v1`, call, { agent: false, headers, signal });
    const onRecord = (record: unknown) => {
      if ((record as { type: string }).type !== "HEARTBEAT") this.onChange();
    };
    await readRecords(response, onRecord, () => idleTimeoutMs, maxRecordBytes);
  }
}
