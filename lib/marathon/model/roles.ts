import { segmentsOf } from "./path-id";
import type { GroupInfo } from "./root";

/** The Mesos roles that an app or pod may have. */
export interface Roles {
  /** The default role. */
  initial: string;
  allowed: string[];
}

/**
 * Members of a top-level group may use the group's name as their role, and must if the group has `enforceRole`.
 * @param frameworkRole `--mesos_role`
 */
export function rolesFor(id: string, groups: ReadonlyMap<string, GroupInfo>, frameworkRole: string): Roles {
  const [top, ...rest] = segmentsOf(id);
  if (top === undefined || rest.length === 0) return { initial: frameworkRole, allowed: [frameworkRole] };
  if (groups.get(`/${top}`)?.enforceRole) return { initial: top, allowed: [top] };
  return { initial: frameworkRole, allowed: [...new Set([frameworkRole, top])] };
}
