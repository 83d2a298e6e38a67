import type { Root } from "@drover/lib/marathon/model/root";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { AppDefinition, Deployment, DeploymentAction, ReadinessCheckResult } from "@drover/lib/marathon/types";
import type { StoredDeployment } from "../state/store";
import { type Action, type AppChange, actionView, planSteps } from "./plan";

interface Plan {
  id: string;
  version: string;
  steps: { actions: DeploymentAction[] }[];
}

/** A root group that contains only the apps that a deployment changes. */
interface PlannedState {
  id: "/";
  apps: AppDefinition[];
  groups: never[];
  pods: never[];
  dependencies: never[];
  version: string;
}

export class RunningDeployment {
  readonly id: string;
  readonly version: string;
  readonly changes: readonly AppChange[];
  readonly steps: readonly Action[][];
  /** The index of the current step; past the end when all are done. */
  step = 0;
  /** By app: the instances whose task ran and failed during this deployment. */
  private readonly failures = new Map<string, Set<string>>();

  constructor({ id, version, changes }: StoredDeployment, target: Root) {
    this.id = id;
    this.version = version;
    this.changes = changes;
    this.steps = planSteps(changes, target);
  }

  get currentActions(): readonly Action[] {
    return this.steps[this.step] ?? [];
  }

  affects(appId: string): boolean {
    return this.changes.some((change) => change.id === appId);
  }

  /** The app's action in the current step, if any. */
  actionFor(appId: string): Action | undefined {
    return this.currentActions.find((action) => action.id === appId);
  }

  /** Records an instance whose task ran and failed. */
  failed(appId: string, instanceId: string): void {
    this.failures.set(appId, (this.failures.get(appId) ?? new Set()).add(instanceId));
  }

  /** Counts the app's instances that failed and are not serving again. */
  countFailed(appId: string, serving: ReadonlySet<string>): number {
    return [...(this.failures.get(appId) ?? [])].filter((id) => !serving.has(id)).length;
  }

  /** True once the last action for an app is done. */
  hasFinished(appId: string): boolean {
    return !this.steps.slice(this.step).some((step) => step.some((action) => action.id === appId));
  }

  /** The plan in events. Uses the format of Marathon before 1.8, with the changed apps before and after. */
  plan(): Plan & { original: PlannedState; target: PlannedState } {
    const state = (specs: readonly (RunSpec | undefined)[]): PlannedState => ({
      id: "/",
      apps: specs.filter((spec): spec is AppDefinition => spec !== undefined && !isPod(spec)),
      groups: [],
      pods: [],
      dependencies: [],
      version: this.version,
    });
    return {
      ...this.lightPlan(),
      original: state(this.changes.map(({ from }) => from)),
      target: state(this.changes.map(({ to }) => to)),
    };
  }

  private lightPlan(): Plan {
    return {
      id: this.id,
      version: this.version,
      steps: this.steps.map((actions) => ({ actions: actions.map(actionView) })),
    };
  }

  /** The entry in `GET /v2/deployments`. */
  describe(readinessOf: (appId: string) => ReadinessCheckResult[]): Deployment {
    const currentActions: DeploymentAction[] = this.currentActions.map((action) => ({
      ...actionView(action),
      readinessCheckResults: readinessOf(action.id),
    }));
    return {
      ...this.lightPlan(),
      affectedApps: this.affected(false),
      affectedPods: this.affected(true),
      currentActions,
      currentStep: Math.min(this.step + 1, this.steps.length),
      totalSteps: this.steps.length,
    };
  }

  /** The current step in the format of events. */
  currentStep(): { actions: DeploymentAction[] } {
    return { actions: this.currentActions.map(actionView) };
  }

  private affected(pods: boolean): string[] {
    const isWanted = (spec: RunSpec | undefined) => spec !== undefined && isPod(spec) === pods;
    return this.changes.filter(({ from, to }) => isWanted(to ?? from)).map(({ id }) => id);
  }
}
