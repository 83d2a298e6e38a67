import type { MarathonClient } from "@drover/lib/marathon/client";
import { MarathonError } from "@drover/lib/marathon/error";
import { ancestorsOf, parentOf } from "@drover/lib/marathon/model/path-id";
import type { Definitions, GroupDefinition } from "./definitions";
import { type GroupStep, isPodDefinition, type ServiceStep } from "./plan-services";

/**
 * Has Marathon validate the state that a restore leads to, with its own rules and settings.
 * @returns what it would reject
 */
export async function marathonProblems(
  marathon: MarathonClient,
  live: Definitions,
  groupSteps: readonly GroupStep[],
  serviceSteps: readonly ServiceStep[],
): Promise<string[]> {
  if (groupSteps.length === 0 && !serviceSteps.some(({ wanted }) => wanted)) return [];
  const services = new Map([...live.apps, ...live.pods].map((service) => [service.id, service]));
  for (const { id, action, wanted } of serviceSteps) {
    if (action === "remove") services.delete(id);
    // A replacement takes two requests, and Marathon would reject it as one.
    else if (wanted && action !== "replace") services.set(id, wanted);
  }
  const groups = new Map<string, GroupDefinition>(live.groups.map((group) => [group.id, group]));
  for (const { wanted } of groupSteps) {
    // So does a change of an existing group's role.
    groups.set(wanted.id, groups.has(wanted.id) ? { ...wanted, enforceRole: undefined } : wanted);
  }
  for (const id of [...services.keys(), ...groups.keys()].flatMap(ancestorsOf)) {
    if (!groups.has(id)) groups.set(id, { id, dependencies: [] });
  }

  const tree = (group: GroupDefinition): object => {
    const isChild = ({ id }: { id: string }) => id !== "/" && parentOf(id) === group.id;
    const members = [...services.values()].filter(isChild);
    return {
      ...group,
      apps: members.filter((member) => !isPodDefinition(member)),
      pods: members.filter(isPodDefinition),
      groups: [...groups.values()].filter(isChild).map(tree),
    };
  };
  try {
    const body = tree(groups.get("/") ?? { id: "/", dependencies: [] });
    await marathon.call("PUT", "/v2/groups", { query: { dryRun: "true" }, body });
    return [];
  } catch (error) {
    if (!(error instanceof MarathonError) || error.status !== 422) throw error;
    const { message, details } = error.body;
    const reasons = Array.isArray(details)
      ? details.map(({ path, errors }) => `${path}: ${errors.join(", ")}`)
      : [message];
    // Marathon names the app only if several are changed.
    const [only, ...others] = serviceSteps.filter(({ wanted }) => wanted);
    return reasons.map((reason) => `Marathon rejects ${only && others.length === 0 ? `${only.name}: ` : ""}${reason}`);
  }
}
