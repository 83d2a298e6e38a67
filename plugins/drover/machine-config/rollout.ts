import type { Progress } from "../../../operations/progress";
import type { Configuration } from "./archive";
import type { MachineConfigurator, Plan } from "./machine";

/** How a machine of one role leaves the cluster for a change, and shows that it works afterwards. */
export interface HealthGate {
  /** Resolves once the cluster can do without whatever the plan interrupts. */
  before(plan: Plan): Promise<void>;
  /** @throws Error unless the machine works and is back in service */
  after(plan: Plan): Promise<void>;
  close(): void;
}

/** Changes at most a number of machines at a time, and none after one has failed. */
export class Rollout {
  private preparing = 0;
  private changing = 0;
  private failedAt: string | undefined;
  /** The machines that wait for their turn, in the order of their names. */
  private readonly queue: string[] = [];
  private readonly waiting: (() => void)[] = [];

  constructor(private readonly limit: number) {}

  /**
   * Gives a machine a configuration.
   * @param copied the images to copy from the host
   * @throws Error that says in which state the machine was left
   */
  async configure(
    machine: MachineConfigurator,
    configuration: Configuration,
    copied: readonly string[],
    gate: HealthGate,
    progress: Progress,
  ): Promise<void> {
    const { hostname, stack } = machine.target;
    const unchanged = ({ message }: Error) => {
      throw new Error(
        `cannot update ${hostname}: ${message}\nIt was not changed. Fix the cause, then run: drover up ${stack}`,
      );
    };
    this.preparing++;
    try {
      const plan = await machine
        .prepare(configuration, copied)
        .catch(unchanged)
        .finally(() => this.preparing--);
      if (plan.isNew) {
        this.wake();
        return await machine.setUp(copied);
      }
      await this.inTurn(hostname, plan, progress, async () => {
        await gate.before(plan).catch(unchanged);
        await change(machine, plan, gate, progress);
      });
    } catch (error) {
      this.failedAt ??= hostname;
      throw error;
    } finally {
      gate.close();
      machine.close();
      this.wake();
    }
  }

  /**
   * Turns start once all machines are prepared, because only then is it known which ones an interrupted update has left
   * halfway. Those are unavailable already, and are finished at once. Every wait ends, because each step has a timeout.
   */
  private async inTurn(hostname: string, plan: Plan, progress: Progress, work: () => Promise<void>): Promise<void> {
    const isHalfway = plan.isUnfinished || plan.isDrained;
    const mustWait = () => this.preparing > 0 || this.queue.indexOf(hostname) >= this.limit - this.changing;
    this.queue.push(hostname);
    this.queue.sort();
    this.wake();
    while (!isHalfway && !this.failedAt && mustWait()) {
      progress("waiting for its turn");
      await new Promise<void>((resolve) => this.waiting.push(resolve));
    }
    this.queue.splice(this.queue.indexOf(hostname), 1);
    if (this.failedAt && !isHalfway)
      throw new Error(`${hostname} was not changed, because the update failed at ${this.failedAt}`);
    this.changing++;
    await work().finally(() => this.changing--);
  }

  private wake(): void {
    if (this.preparing === 0) for (const resolve of this.waiting.splice(0)) resolve();
  }
}

async function change(machine: MachineConfigurator, plan: Plan, gate: HealthGate, progress: Progress): Promise<void> {
  const { hostname, stack } = machine.target;
  try {
    await machine.apply();
    await gate.after(plan);
    await machine.verify();
  } catch (error) {
    progress("rolling back");
    const outcome = await machine
      .rollBack()
      .then(() => gate.after(plan))
      .then(
        () => `${hostname} was rolled back to its previous configuration.`,
        ({ message }: Error) => `${hostname} does not work after the rollback either: ${message}`,
      );
    throw new Error(
      `cannot update ${hostname}: ${(error as Error).message}\n${outcome}\nThe update has stopped. Fix or revert the change, then run: drover up ${stack}`,
    );
  }
  await machine.commit();
}
