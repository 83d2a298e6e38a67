import type { Confinement } from "../../framework/confinement";
import type { ErrorDetail } from "../types";
import { assertValid } from "./api-error";
import { withVersion } from "./app-change";
import { appProblems } from "./app-validation";
import { confinementProblems } from "./confinement";
import { podProblems } from "./pod-validation";
import { rolesFor } from "./roles";
import { appOf, type GroupInfo, type Root, withAncestors } from "./root";
import { rootProblems } from "./root-validation";
import { isPod, type RunSpec, type Unversioned } from "./run-spec";
import { nameProblems } from "./service-names";
import { assignServicePorts, type PortRange } from "./service-ports";
import { strictValidationProblems } from "./strict-validation";

/** A requested state. Apps and pods without a version get one if they differ from the stored definition. */
export interface Draft {
  specs: ReadonlyMap<string, Unversioned | RunSpec>;
  groups: ReadonlyMap<string, GroupInfo>;
}

export interface ChangeRules {
  servicePorts: PortRange;
  /** `--mesos_role` */
  defaultRole: string;
  confinement?: Confinement;
  /** Also rejects what can never work. Off for callers that replay definitions which an earlier release accepted. */
  strictValidation?: boolean;
}

/**
 * Computes the next state from a draft: assigns service ports and versions, and validates it.
 * @throws ApiError 422 listing every violation
 */
export function prepareChange(root: Root, draft: Draft, version: string, rules: ChangeRules): Root {
  const withPorts = assignServicePorts([...draft.specs.values()], root.specs, rules.servicePorts);
  const specs = withPorts.map((spec) =>
    "version" in spec ? spec : withVersion(spec, root.specs.get(spec.id), version),
  );
  const changed = specs.filter((spec) => root.specs.get(spec.id) !== spec);
  const groups = changed.reduce((all, spec) => withAncestors(all, spec.id, version), draft.groups);
  const after = { groups, specs: new Map(specs.map((spec) => [spec.id, spec])) };
  const problems = changed.flatMap((spec) => {
    // A rollback restores a stored version as it was.
    const isStrict = rules.strictValidation && spec.version === version;
    const found = [
      ...problemsIn(spec, root, groups, rules),
      ...(isStrict ? strictValidationProblems(spec, root.specs.get(spec.id)) : []),
    ];
    return changed.length > 1 ? found.map((problem) => withId(problem, spec.id)) : found;
  });
  assertValid([...problems, ...rootProblems(after), ...nameProblems(root, after)]);
  return after;
}

function problemsIn(spec: RunSpec, root: Root, groups: Root["groups"], rules: ChangeRules): ErrorDetail[] {
  // An app keeps its role when its group starts to enforce another.
  const storedRole = root.specs.get(spec.id)?.role ?? [];
  const allowed = [...new Set(rolesFor(spec.id, groups, rules.defaultRole).allowed.concat(storedRole))];
  return [
    ...(isPod(spec) ? podProblems(spec, allowed) : appProblems(spec, allowed, appOf(root, spec.id))),
    ...confinementProblems(spec, rules.confinement),
  ];
}

/** Prefixes errors with the app's id, because the paths are ambiguous in a request with several apps. */
export function withId({ path, errors }: ErrorDetail, id: string): ErrorDetail {
  return { path, errors: errors.map((error) => `${id}: ${error}`) };
}
