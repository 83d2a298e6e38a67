import type { Root } from "@drover/lib/marathon/model/root";
import { VersionClock } from "@drover/lib/marathon/model/timestamp";
import type { RunningDeployment } from "../deployments/running-deployment";

/** The desired apps, pods and groups, and the running deployments. */
export class DesiredState {
  readonly deployments = new Map<string, RunningDeployment>();
  readonly clock = new VersionClock();

  constructor(public root: Root) {
    for (const { version } of [...root.specs.values(), ...root.groups.values()]) this.clock.observe(version);
  }

  deploymentsOf(appId: string): RunningDeployment[] {
    return [...this.deployments.values()].filter((deployment) => deployment.affects(appId));
  }
}
