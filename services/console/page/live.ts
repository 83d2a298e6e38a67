import { useEffect, useState } from "preact/hooks";
import type { Change, TableName, Tables } from "../live/rows";
import { type ApiError, call } from "./api";
import { subscribe } from "./subscribe";

/** Shorter interruptions, such as a proxy reload, are not reported. */
const graceMs = 4_000;

/** A table's rows by key; undefined until the first response. */
export type Rows<Name extends TableName> = ReadonlyMap<string, Tables[Name]> | undefined;

export type Connection = "good" | "lost" | "logged out";

/** The page's copy of the live tables, and the state of its connection. */
class Live {
  private readonly tables = new Map<TableName, ReadonlyMap<string, Tables[TableName]>>();
  private readonly listeners = new Set<() => void>();
  private isFrameRequested = false;
  private graceTimer: ReturnType<typeof setTimeout> | undefined;
  connection: Connection = "good";

  constructor() {
    subscribe("live", {
      onOpen: () => this.setConnection("good"),
      onMessage: (change) => this.apply(change as Change),
      onLost: () => {
        this.graceTimer ??= setTimeout(() => void this.diagnose(), graceMs);
      },
    });
  }

  rows<Name extends TableName>(name: Name): Rows<Name> {
    return this.tables.get(name) as Rows<Name>;
  }

  listen(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** EventSource does not expose the HTTP status, so a separate request finds the cause. */
  private async diagnose(): Promise<void> {
    const error = await call("HEAD", "/health").catch((error: ApiError) => error);
    this.graceTimer = undefined;
    if (error) this.setConnection(error.status === 401 ? "logged out" : "lost");
  }

  private setConnection(connection: Connection): void {
    clearTimeout(this.graceTimer);
    this.graceTimer = undefined;
    this.connection = connection;
    this.notify();
  }

  private apply({ table, isWhole, rows, gone }: Change): void {
    const known = new Map(isWhole ? [] : this.tables.get(table));
    for (const [key, row] of Object.entries(rows)) known.set(key, row);
    for (const key of gone) known.delete(key);
    this.tables.set(table, known);
    this.notify();
  }

  /** Batches changes into the next animation frame. */
  private notify(): void {
    if (this.isFrameRequested) return;
    this.isFrameRequested = true;
    requestAnimationFrame(() => {
      this.isFrameRequested = false;
      for (const listener of this.listeners) listener();
    });
  }
}

const live = new Live();

/** Re-renders the component whenever the result of `read` changes. */
function useLive<T>(read: () => T): T {
  const [value, setValue] = useState(read);
  useEffect(() => {
    const update = () => setValue(read);
    update();
    return live.listen(update);
  }, []);
  return value;
}

export function useTable<Name extends TableName>(name: Name): Rows<Name> {
  return useLive(() => live.rows(name));
}

/** A table's rows as a list, which is empty until the first response. */
export function useRows<Name extends TableName>(name: Name): Tables[Name][] {
  return [...(useTable(name)?.values() ?? [])];
}

export function useCluster(): Tables["cluster"] | undefined {
  return useTable("cluster")?.get("");
}

/** Maps a slave's address to its name. An unknown address is returned unchanged. */
export function useSlaveName(): (address: string) => string {
  const slaves = useRows("slaves");
  return (host) => slaves.find(({ address }) => address === host)?.name ?? host;
}

/** False for a read-only user. */
export function useCanWrite(): boolean {
  return useTable("user")?.get("")?.mayChange ?? false;
}

export function useConnection(): Connection {
  return useLive(() => live.connection);
}
