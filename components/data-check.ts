import { setImmediate } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import type { CheckDataResult, CheckedCluster } from "../plugins/drover/server/check-data";
import { qualifiedStack } from "./recorded-cluster";

export type PlannedCluster = Omit<CheckedCluster, "urn"> & { urn?: pulumi.Output<string> };

/** A program's clusters share no argument, so they find their check through its connection to the engine. */
const checks = new WeakMap<object, DataCheck>();
const currentRun = (): object => pulumi.runtime.getMonitor() ?? pulumi;

/**
 * Fails the program if the update would delete data that nobody has named. A missing cluster is such a loss, so one
 * check covers all clusters. It starts in the next turn of the event loop, when the program has declared them.
 */
export class DataCheck {
  /** The check of the running program, if clusters can still join it. */
  static open(): DataCheck | undefined {
    const check = checks.get(currentRun());
    return check?.isOpen ? check : undefined;
  }

  /** Whether clusters, and apps in their plans, can still be added. */
  isOpen = true;
  readonly clusters: PlannedCluster[] = [];
  readonly passed = this.run();

  constructor() {
    checks.set(currentRun(), this);
  }

  private async run(): Promise<CheckDataResult> {
    await setImmediate();
    this.isOpen = false;
    const args = { stack: pulumi.getStack(), qualifiedStack: qualifiedStack(), clusters: this.clusters };
    const result: CheckDataResult = await pulumi.runtime.invoke("drover:index:checkData", args);
    if (result.refusal) throw new pulumi.RunError(result.refusal);
    return result;
  }
}
