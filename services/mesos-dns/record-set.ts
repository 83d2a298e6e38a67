import { isIPv6 } from "node:net";

export interface SrvTarget {
  host: string;
  port: number;
}

/** A record in the `/v1/enumerate` format. */
export interface TaskRecord {
  name: string;
  host: string;
  rtype: "A" | "AAAA" | "SRV";
}

/** A snapshot of all records, without duplicates. Names are lower case with a trailing dot. */
export class RecordSet {
  readonly a = new Map<string, Set<string>>();
  readonly aaaa = new Map<string, Set<string>>();
  readonly srv = new Map<string, Map<string, SrvTarget>>();
  /** Empty non-terminals: names that have only descendants. They exist, so they must not get NXDOMAIN. */
  private readonly nonTerminals = new Set<string>();

  /** @returns the record, or undefined for a duplicate */
  addAddress(name: string, address: string): TaskRecord | undefined {
    const rtype = isIPv6(address) ? "AAAA" : "A";
    const table = rtype === "AAAA" ? this.aaaa : this.a;
    const addresses = table.get(name) ?? new Set();
    if (addresses.has(address)) return undefined;
    table.set(name, addresses.add(address));
    this.addNonTerminals(name);
    return { name, host: address, rtype };
  }

  /** @returns the record, or undefined for a duplicate */
  addService(name: string, host: string, port: number): TaskRecord | undefined {
    const key = `${host}:${port}`;
    const targets = this.srv.get(name) ?? new Map<string, SrvTarget>();
    if (targets.has(key)) return undefined;
    this.srv.set(name, targets.set(key, { host, port }));
    this.addNonTerminals(name);
    return { name, host: key, rtype: "SRV" };
  }

  exists(name: string): boolean {
    return this.a.has(name) || this.aaaa.has(name) || this.srv.has(name) || this.nonTerminals.has(name);
  }

  private addNonTerminals(name: string): void {
    for (let dot = name.indexOf("."); dot !== -1; dot = name.indexOf(".", dot + 1)) {
      const parent = name.slice(dot + 1);
      if (parent !== "") this.nonTerminals.add(parent);
    }
  }
}
