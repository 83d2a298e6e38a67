import { isDeepStrictEqual } from "node:util";
import { assertVolumesKept, storageOf } from "@drover/lib/compose/volumes";
import { plainMessage } from "@drover/lib/definitions/explain";
import type { MarathonClient } from "@drover/lib/marathon/client";
import { empty, isSame, type Put, putApp, putGroup, strictProblems } from "@drover/lib/marathon/dry-run";
import { MarathonError } from "@drover/lib/marathon/error";
import { ApiError } from "@drover/lib/marathon/model/api-error";
import { absoluteId } from "@drover/lib/marathon/model/path-id";
import type { Root } from "@drover/lib/marathon/model/root";
import { isPod } from "@drover/lib/marathon/model/run-spec";
import { findServices } from "@drover/lib/marathon/read-services";
import type { ErrorDetail } from "@drover/lib/marathon/types";
import { withMarathon } from "@drover/lib/remote/marathon";
import { resealed } from "@drover/lib/sealed-secret";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { declaredIn, type Operation } from "../../../operations/operation";
import { canaryAdvice } from "../../../operations/workloads/canary";
import type { Declared } from "../../../operations/workloads/declared";
import {
  areAllReplaced,
  type Definition,
  notRemoved,
  sealed,
  withoutVariables,
  withVariables,
} from "../../../operations/workloads/definition";
import { Deployer } from "../../../operations/workloads/deployer";
import { groupRequests } from "../../../operations/workloads/group-requests";
import { appsIn, dropsApp } from "../../../operations/workloads/members";
import { type CanaryOptions, hasFailed, problemOf, Release } from "../../../operations/workloads/release";
import {
  assertMayDelete,
  lostByDeploying,
  lostByRemoving,
  obsoleteParts,
  releaseVolumes,
} from "../../../operations/workloads/stateful-apps";
import { volumeWarnings } from "../../../operations/workloads/volume-changes";
import type { Failure, ResourceHandler } from "../server/resource";
import { hasUnknown, isUnknown } from "../server/values";

export interface MarathonWorkloadInputs {
  core: SshTarget[];
  /** The app's or group's JSON. */
  definition: Definition;
  /** Secret environment variables for each of its apps. */
  secrets: Record<string, string>;
  /** The key that encrypts them. Without one, as for upstream's Marathon image, they are sent unencrypted. */
  secretsKey?: string;
  timeoutSeconds: number;
  /** Whether to undo a change that is not healthy in time. */
  rollBack: boolean;
  /** Tries a change on some new instances first. */
  canary?: CanaryOptions;
}

type Handler = ResourceHandler<MarathonWorkloadInputs, object>;

/** How apps and groups differ. */
interface Kind {
  /** The segment of the API's path. */
  collection: "apps" | "groups";
  put: Put;
  /** Extracts the definition from a response. */
  read(answer: Record<string, unknown>): Definition;
}

/** The definition as it is sent to Marathon. */
const withSecrets = ({ definition, secrets, secretsKey }: MarathonWorkloadInputs) =>
  withVariables(resealed(definition, secretsKey), sealed(secrets, secretsKey));

const pathOf = ({ collection }: Kind, { id }: Definition) => `/v2/${collection}/${id.replace(/^\/+/, "")}`;

/** The fields that Marathon would reject, with its own messages. */
function failures({ put }: Kind, news: MarathonWorkloadInputs): Failure[] {
  const noPod = ({ id }: { id: string }) => {
    return {
      property: "definition",
      reason: `${id} is a pod, which can't be declared: send it to Marathon's /v2/pods`,
    };
  };
  if (news.definition.containers) return [noPod(news.definition)];
  try {
    return [...put(empty, withSecrets(news)).specs.values()].filter(isPod).map(noPod);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const { details, message } = error.body;
    if (!Array.isArray(details)) return [{ property: "definition", reason: plainMessage(message) }];
    return details.map(failureOf);
  }
}

function failureOf({ path, errors }: ErrorDetail): Failure {
  return { property: "definition", reason: `${path}: ${errors.map((each) => plainMessage(each)).join(", ")}` };
}

/** What the strict validation of Drover's Marathon would reject. @param core empty if the cluster does not exist yet */
export async function strictFailures(wanted: Root, core: readonly SshTarget[]): Promise<Failure[]> {
  const problems =
    core.length > 0
      ? withMarathon(core, ({ marathon }) => strictProblems(wanted, marathon))
      : strictProblems(wanted, undefined);
  return (await problems).map(failureOf);
}

async function find(marathon: MarathonClient, kind: Kind, definition: Definition): Promise<Definition | undefined> {
  try {
    return kind.read(await marathon.call("GET", pathOf(kind, definition)));
  } catch (error) {
    if (error instanceof MarathonError && error.status === 404) return undefined;
    throw error;
  }
}

/** Removes what a former definition has and the update no longer declares, under this key or another. */
async function removeFormer(
  marathon: MarathonClient,
  kind: Kind,
  former: Definition,
  { declared, operation }: { declared: Declared; operation?: Operation },
): Promise<void> {
  const { ids, group } = obsoleteParts(former, declared);
  if (group === undefined && ids.length === 0) return;
  const found = await find(marathon, kind, former);
  if (!found) return;
  assertMayDelete(lostByRemoving(appsIn(found), former, declared), operation);
  if (group) await marathon.call("DELETE", pathOf(kind, former), { query: { force: "true" } });
  else for (const id of ids) await marathon.deleteApp(id);
}

/** The fields of an app that have drifted; for a group, all its fields. */
function drifted(declared: Definition, found: Definition, before: Root, after: Root): string[] {
  const [current, wanted] = [before, after].map(({ specs }) => Object(specs.get(absoluteId(declared.id))));
  const fields = Object.keys({ ...current, ...wanted }).filter((key) => !isDeepStrictEqual(current[key], wanted[key]));
  return (fields.length > 0 ? fields : Object.keys(declared)).filter(
    (key) => key in found && !/^(id|version.*)$/.test(key),
  );
}

/** An app or a group on the cluster's Marathon. It completes when all instances are healthy. */
function workload(kind: Kind): Handler {
  const deploy: Handler["create"] = async (news, progress, operation) => {
    const { definition, core, timeoutSeconds, rollBack, canary } = news;
    const ids = [...kind.put(empty, definition).specs.keys()];
    // Drover's own apps are in no plan, and `--replace` deletes a resource after it has created it again.
    const declared = declaredIn(operation).add(definition);
    await withMarathon(core, async (cluster) => {
      const { marathon } = cluster;
      const deployer = new Deployer(cluster, { timeoutSeconds, progress, force: true });
      const former = await find(marathon, kind, definition);
      const lost = former ? lostByDeploying(appsIn(former), definition, declared) : [];
      assertMayDelete(lost, operation);
      if (former) assertVolumesKept(storageOf(appsIn(former)), storageOf(appsIn(definition)));
      for (const warning of former ? volumeWarnings(former, definition) : []) progress(warning, "warning");
      const { group: body, apps } = groupRequests(withSecrets(news), declared);
      const dropped = former ? appsIn(former).filter(({ id }) => dropsApp(body, id)) : [];
      // They would be gone although the canary fails, or stay after its promotion.
      const [blocking] = canary?.promote === false ? dropped : canary ? lost : [];
      if (blocking)
        throw new Error(
          `${blocking.id.slice(1)} cannot be removed, or lose its volumes, in a release with this canary. Do that in an update without \`canary\``,
        );
      // Marathon would keep the volumes of an app that a group merely omits.
      for (const { id } of lost) if (!ids.includes(id)) await marathon.deleteApp(id);
      const submissions = [
        { kind: kind.collection === "apps" ? "app" : "group", id: absoluteId(definition.id), value: body } as const,
        ...apps.map((value) => ({ kind: "app" as const, id: value.id, value })),
      ];
      const { outcomes, waiting, rolledBack } = await new Release(deployer, submissions, { canary, rollBack }).run();
      if (waiting) progress(`The canary is waiting. ${canaryAdvice(waiting)}`);
      const failed = outcomes.filter(hasFailed);
      if (failed.length > 0) {
        const retrying = failed.some(({ isFinal }) => !isFinal) ? "Marathon keeps retrying the deployment." : [];
        throw new Error(
          failed
            .map(problemOf)
            .concat(rolledBack ?? retrying)
            .join("\n"),
        );
      }
      await releaseVolumes(marathon, lost);
    });
    return {};
  };
  /** What Marathon would store. A new key changes it only if there are secrets. */
  const storedSpecs = (inputs: MarathonWorkloadInputs) => kind.put(empty, withSecrets(inputs)).specs;
  /** A key rotation only reseals secrets, also those of apps that cannot have a canary. It must not promote a pending one. */
  const withoutNeedlessCanary = async (olds: MarathonWorkloadInputs, news: MarathonWorkloadInputs) => {
    const rotated = { ...olds, secretsKey: news.secretsKey };
    if (!news.canary || !isDeepStrictEqual(storedSpecs(rotated), storedSpecs(news))) return news;
    const running = await withMarathon(news.core, ({ marathon }) =>
      findServices(marathon, [...storedSpecs(news).keys()]),
    );
    const hasCanary = [...storedSpecs(news).keys()].some((id) => running.get(id)?.canary);
    return hasCanary ? news : { ...news, canary: undefined };
  };
  return {
    check: (_olds, news) => (isUnknown(news.definition) ? [] : failures(kind, news)),
    async checkInCluster(olds, news) {
      const { definition, core, secretsKey } = news;
      // Only upstream's image has no key.
      if (isUnknown(definition) || secretsKey === undefined) return [];
      return strictFailures(kind.put(empty, withSecrets(news)), hasUnknown(core) ? (olds.core ?? []) : core);
    },
    changed: (olds, news) =>
      isUnknown(news.definition) ||
      !isDeepStrictEqual(storedSpecs(olds), storedSpecs(news)) ||
      areAllReplaced(olds.core, news.core),
    create: deploy,
    async update(olds, news, progress, operation) {
      if (isDeepStrictEqual(storedSpecs(olds), storedSpecs(news))) return {};
      await deploy(await withoutNeedlessCanary(olds, news), progress, operation);
      const run = { declared: declaredIn(operation).add(news.definition), operation };
      await withMarathon(news.core, ({ marathon }) => removeFormer(marathon, kind, olds.definition, run));
      return {};
    },
    async remove({ core, definition }, _progress, operation) {
      const run = { declared: declaredIn(operation), operation };
      await withMarathon(core, ({ marathon }) => removeFormer(marathon, kind, definition, run)).catch(
        notRemoved(definition.id),
      );
    },
    read: (olds) =>
      withMarathon(olds.core, async ({ marathon }) => {
        const found = await find(marathon, kind, olds.definition);
        if (!found) return undefined;
        const before = kind.put(empty, found);
        const after = kind.put(before, withSecrets(olds));
        if (isSame(before, after)) return olds;
        const { definition, secrets } = olds;
        const open = withoutVariables(found, Object.keys(secrets));
        const fields = drifted(definition, open, before, after).map((key) => [key, open[key]]);
        // Clearing the secrets forces the next update to send the definition, whichever field drifted.
        return { ...olds, definition: { ...definition, ...Object.fromEntries(fields) }, secrets: {} };
      }),
  };
}

export const marathonApp = workload({
  collection: "apps",
  put: putApp,
  read: (answer) => answer.app as Definition,
});

export const marathonGroup = workload({ collection: "groups", put: putGroup, read: (answer) => answer as Definition });
