import { FirstSeen } from "./first-seen";
import type { LiveTables } from "./live-tables";
import type { Probe } from "./probes";
import type { ServiceRow } from "./rows";

export interface WatchedService extends Pick<ServiceRow, "name" | "url" | "elects"> {
  members: readonly string[];
  probe: Probe;
}

/** Tracks which members of the core services are up, and which ones lead. */
export class ServicesWatch {
  private readonly firstSeen = new FirstSeen();

  constructor(
    private readonly services: readonly WatchedService[],
    private readonly machineName: (address: string) => string,
    private readonly tables: LiveTables,
  ) {}

  async read(): Promise<void> {
    const rows = await Promise.all(this.services.map((service) => this.row(service)));
    this.tables.replace("services", new Map(rows.map((row) => [row.name, row])));
  }

  private async row({ name, url, elects, members, probe }: WatchedService): Promise<ServiceRow> {
    const results = await Promise.all(
      members
        .map((base) => new URL(base))
        .map(async (member) => ({ machine: this.machineName(member.hostname), ...(await probe(member)) })),
    );
    const leader = results.find(({ leader }) => leader)?.leader;
    return {
      name,
      url,
      elects,
      members: results.map(({ machine, answers }) => ({
        machine,
        answers,
        since: this.firstSeen.since(`${name} ${machine}`, !answers),
      })),
      leader: leader && this.machineName(leader),
      since: this.firstSeen.since(name, elects && !leader),
    };
  }
}
