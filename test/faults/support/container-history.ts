import type { FaultCluster } from "./cluster";

/** One run of a container, in nanoseconds of the clock that all local machines share. */
export interface Run {
  slave: string;
  container: string;
  start?: bigint;
  end?: bigint;
}

/** When labelled containers ran, from the `start` and `die` events of every slave's Docker engine. */
export class ContainerHistory {
  private readonly byContainer = new Map<string, Run>();
  private readonly sinceSeconds = Math.floor(Date.now() / 1000);

  constructor(
    private readonly cluster: FaultCluster,
    private readonly label: string,
  ) {}

  get runs(): Run[] {
    return [...this.byContainer.values()];
  }

  /** Reads the engines' recent events. An engine keeps only 256, and none across a power cut, so call this often. */
  async collect(): Promise<void> {
    const filters = `--filter label=${this.label} --filter event=start --filter event=die`;
    const script = `docker events --since ${this.sinceSeconds} --until $(date +%s.%N) ${filters} --format '{{.Actor.ID}} {{.Action}} {{.TimeNano}}'`;
    for (const slave of this.cluster.names("slave")) {
      for (const line of (await this.cluster.on(slave, script)).split("\n").filter(Boolean)) {
        const [container = "", action, time = ""] = line.split(" ");
        const run = this.byContainer.get(container) ?? { slave, container };
        this.byContainer.set(container, { ...run, [action === "start" ? "start" : "end"]: BigInt(time) });
      }
    }
  }

  /** Cuts a slave's power. Its containers get no `die` event, so their runs end once the machine is off. */
  async powerOff(slave: string): Promise<void> {
    await this.collect();
    await this.cluster.powerOff(slave);
    const now = BigInt(Date.now()) * 1_000_000n;
    for (const run of this.runs) if (run.slave === slave) run.end ??= now;
  }

  /** Pairs of runs that overlap. A missing event stretches its run without limit, so it cannot hide an overlap. */
  overlaps(): [Run, Run][] {
    const isBefore = ({ end }: Run, { start }: Run) => end !== undefined && start !== undefined && end <= start;
    return this.runs.flatMap((one, index, all) =>
      all
        .slice(index + 1)
        .filter((other) => !isBefore(one, other) && !isBefore(other, one))
        .map((other): [Run, Run] => [one, other]),
    );
  }
}
