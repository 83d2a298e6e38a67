import { withMarathon } from "@drover/lib/remote/marathon";
import { describeVolume } from "@drover/lib/volumes/persistent-inventory";
import { type DeclaredApps, declaredApps } from "../../components/apps/declared-apps";
import { dataPlan } from "../../components/data-plan";
import { appLoss, type DataLoss, deletedData, distinct, recordedWorkloads } from "../../operations/data/losses";
import { Declared } from "../../operations/workloads/declared";
import { type Member, persistentPaths, type Tree } from "../../operations/workloads/members";
import { lostByDeploying, lostByRemoving } from "../../operations/workloads/stateful-apps";
import { mainResources } from "../../stacks/cluster-resources";
import type { DataName } from "../../stacks/delete-data";
import type { Environment } from "../../stacks/environment";
import { type PreviewStep, persistentVolumesAtRisk, type SlaveVolumes } from "../cluster/slave-volumes";
import { coreTargets } from "../cluster/ssh-targets";
import { say } from "../terminal/progress";
import { withDeleteData } from "./delete-data";
import { machineSteps } from "./machine-steps";
import { previewSteps } from "./preview";
import { isProvisioned } from "./recovery";
import { configFile } from "./stack";
import { nameOf, type Outputs, outputsIn, resourcesIn, type State } from "./state";

/** Empty when Marathon does not answer: the update may be what repairs it, and the provider checks again. */
async function runningApps(stack: string, values: Outputs): Promise<Member[]> {
  if (!values.ssh || !values.machines) return [];
  return withMarathon(coreTargets(stack, values), ({ marathon }) => marathon.apps()).catch(() => []);
}

/** Stateful apps that the state does not record, such as those deployed into a declared group, by the key that deletes them. */
function lostByKey(
  running: readonly Member[],
  recorded: readonly { urn: string; definition: Tree }[],
  wanted: DeclaredApps,
  declared: Declared,
): { key: string; loss: DataLoss }[] {
  const entries = (key: string, apps: Member[]) =>
    apps.map((app) => ({ key, loss: appLoss(app.id, persistentPaths(app)) }));
  return [
    ...recorded.flatMap((former) => entries(nameOf(former), lostByRemoving(running, former.definition, declared))),
    ...[...wanted.apps, ...wanted.groups].flatMap(({ name, definition }) =>
      entries(name, lostByDeploying(running, definition, declared)),
    ),
  ];
}

/**
 * Everything that an update would delete. A preview runs only when the cluster has persistent volumes that might be lost.
 * @param args what the update passes to Pulumi besides the usual, such as `--replace`
 * @param named data that the command line permits deleting. A named slave's volumes are deleted instead of moved.
 */
export async function dataAtRisk(
  environment: Environment,
  state: State,
  args: readonly string[],
  named: readonly DataName[] = [],
): Promise<DataLoss[]> {
  const { name: stack } = environment;
  const resources = mainResources(resourcesIn(state));
  const wanted = declaredApps(environment);
  const plan = dataPlan(environment, wanted);
  const known = deletedData(resources, plan);
  if (!isProvisioned(state)) return known;

  let preview: Promise<PreviewStep[] | undefined> | undefined;
  const steps = (): Promise<PreviewStep[] | undefined> => {
    if (preview) return preview;
    say(`${stack}: checking whether the update affects persistent volumes`);
    // Without the permission, the provider would reject the preview.
    const names = known.map(({ name }) => name);
    preview = withDeleteData(stack, configFile(stack), names, (more) => previewSteps(stack, [...args, ...more])).catch(
      () => {
        say(`${stack}: the preview failed, so persistent volumes are checked during the update instead`);
        return undefined;
      },
    );
    return preview;
  };
  const recorded = recordedWorkloads(resources);
  const hasApps =
    plan.apps.length + plan.groups.length > 0 || recorded.some(({ urn }) => urn.includes("MarathonGroup"));
  const [onSlaves, running] = await Promise.all([
    persistentVolumesAtRisk(environment, outputsIn(state), () => machineSteps(environment, state, args, steps)),
    hasApps ? runningApps(stack, outputsIn(state)) : [],
  ]);
  const suspected = lostByKey(running, recorded, wanted, new Declared().addPlan(plan)).filter(
    ({ loss }) => !known.some(({ name }) => name === loss.name),
  );
  const changed = ((suspected.length > 0 && (await steps())) || []).filter(({ urn }) =>
    /:Marathon(App|Group)::/.test(urn),
  );
  return distinct([
    ...known,
    ...suspected.filter(({ key }) => changed.some((step) => nameOf(step) === key)).map(({ loss }) => loss),
    ...lostWithSlaves(onSlaves, [...environment.policy.deleteData, ...named]),
  ]);
}

/** The volumes that are named or cannot move. Announces the moves of the others. */
function lostWithSlaves(onSlaves: readonly SlaveVolumes[], named: readonly string[]): DataLoss[] {
  return onSlaves.flatMap(({ name, volumes, obstacle }) => {
    const what = `the persistent volumes ${volumes.map(describeVolume).join(", ")}`;
    if (named.includes(name)) return { name, what };
    if (obstacle) return { name, what: `${what}. They cannot move: ${obstacle}.` };
    say(`${name.replace("slave:", "")}: ${what} will move to other slaves; their tasks stop during the copy`);
    return [];
  });
}
