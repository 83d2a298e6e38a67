import type { TableName, Tables } from "./rows";

/** Receives each `Change` as JSON. */
export type Listener = (change: string) => void;

/** The rows that the page shows. A listener receives all rows once, and then only changes. */
export class LiveTables {
  /** Rows are stored as JSON, which is compact and ready to compare and send. */
  private readonly tables = new Map<TableName, Map<string, string>>();
  private readonly listeners = new Set<Listener>();

  /** Replaces all rows of a table. */
  replace<Name extends TableName>(name: Name, rows: ReadonlyMap<string, Tables[Name]>): void {
    const known = this.tables.get(name);
    if (!known) {
      this.tables.set(name, new Map([...rows].map(([key, row]) => [key, JSON.stringify(row)])));
      this.publish(this.whole(name));
      return;
    }
    const gone = [...known.keys()].filter((key) => !rows.has(key));
    this.update(
      name,
      new Map<string, Tables[Name] | undefined>([...rows, ...gone.map((key) => [key, undefined] as const)]),
    );
  }

  /** Updates some rows; undefined deletes a row. Has no effect before the table's first `replace`. */
  update<Name extends TableName>(name: Name, rows: ReadonlyMap<string, Tables[Name] | undefined>): void {
    const known = this.tables.get(name);
    if (!known) return;
    const changed: [string, string][] = [];
    const gone: string[] = [];
    for (const [key, row] of rows) {
      const json = row && JSON.stringify(row);
      if (known.get(key) === json) continue;
      if (json === undefined) {
        known.delete(key);
        gone.push(key);
      } else {
        known.set(key, json);
        changed.push([key, json]);
      }
    }
    if (changed.length > 0 || gone.length > 0) this.publish(changeJson(name, false, changed, gone));
  }

  /** @returns a function that unsubscribes */
  listen(listener: Listener): () => void {
    for (const name of this.tables.keys()) listener(this.whole(name));
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  clear(): void {
    this.tables.clear();
  }

  private whole(name: TableName): string {
    return changeJson(name, true, [...(this.tables.get(name) ?? [])], []);
  }

  private publish(change: string): void {
    for (const listener of this.listeners) listener(change);
  }
}

function changeJson(table: TableName, isWhole: boolean, rows: [string, string][], gone: string[]): string {
  const members = rows.map(([key, json]) => `${JSON.stringify(key)}:${json}`).join(",");
  return `{"table":"${table}","isWhole":${isWhole},"rows":{${members}},"gone":${JSON.stringify(gone)}}`;
}
