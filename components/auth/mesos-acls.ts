import type { Credentials } from "@drover/lib/credentials";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { ownFrameworks } from "../../stacks/internal-auth";
import { type Logins, loginSetting, principalOf, type Role } from "./logins";

/** The actions of a master's ACLs, each with the name of its objects. */
type Actions = Readonly<Record<string, string>>;

const view: Actions = { view_frameworks: "users", view_tasks: "users", view_executors: "users", view_roles: "roles" };
const run: Actions = { run_tasks: "users" };
const useRoles: Actions = {
  register_frameworks: "roles",
  reserve_resources: "roles",
  create_volumes: "roles",
  resize_volumes: "roles",
};
const undo: Actions = {
  teardown_frameworks: "framework_principals",
  unreserve_resources: "reserver_principals",
  destroy_volumes: "creator_principals",
};
/** A slave that drains itself for maintenance must also return by itself. */
const drain: Actions = {
  deactivate_agents: "agents",
  drain_agents: "agents",
  mark_agents_gone: "agents",
  reactivate_agents: "agents",
};
const operate: Actions = {
  get_endpoints: "paths",
  view_flags: "flags",
  access_mesos_logs: "logs",
  set_log_level: "level",
  get_quotas: "roles",
  update_quotas: "roles",
  update_weights: "roles",
  get_maintenance_schedules: "machines",
  get_maintenance_statuses: "machines",
  update_maintenance_schedules: "machines",
  start_maintenances: "machines",
  stop_maintenances: "machines",
};

const any = { type: "ANY" };

/** A master's `--acls`. Everything that is not listed is denied. */
export function masterAcls(environment: Environment, logins: Logins): object {
  const acls: Record<string, object[]> = {};
  const allow = (principals: string[], actions: Actions, values?: readonly string[]) => {
    for (const [action, objects] of Object.entries(actions)) {
      const rule = { principals: { values: principals }, [objects]: values ? { values } : any };
      acls[action] = [...(acls[action] ?? []), rule];
    }
  };
  const names = (role: Role) => logins.accepted(role).map(({ user }) => user);
  allow(names("core"), { ...view, ...run, ...useRoles, ...undo, ...drain, ...operate });
  allow(names("reader"), view);
  allow(names("slave"), { register_agents: "agents", ...(cloudFacts(environment).slavesDrainThemselves && drain) });
  for (const name of frameworksOf(environment)) {
    const itself = [principalOf(name)];
    // Marathon and Chronos run tasks as any user and in any role.
    const limits = environment.frameworks[name];
    allow(itself, run, limits?.users);
    allow(itself, useRoles, limits?.roles);
    allow(itself, undo, itself);
  }
  // Marathon lists persistent volumes from the agents' reservations.
  allow([principalOf("marathon")], { view_roles: "roles" });
  return { permissive: false, ...acls };
}

/** An agent's `--acls`. Known principals may read and open shells, but not launch standalone containers. */
export const agentAcls = { launch_standalone_containers: [{ principals: any, users: { type: "NONE" } }] };

const frameworksOf = ({ frameworks }: Environment) => [...ownFrameworks, ...Object.keys(frameworks)];

/** Credentials in Mesos's JSON format. */
export const mesosCredential = ({ user, password }: Credentials) => ({ principal: user, secret: password });

/** A master's `--credentials`. */
export function masterCredentials(environment: Environment, logins: Logins): object {
  const roles = (["core", "reader", "slave"] as const).flatMap((role) => logins.accepted(role).map(mesosCredential));
  return { credentials: [...roles, ...frameworksOf(environment).map((name) => logins.framework(name))] };
}

/** For masters and agents. */
export const mesosAuthEnv = {
  MESOS_AUTHENTICATE_HTTP_READONLY: "true",
  MESOS_AUTHENTICATE_HTTP_READWRITE: "true",
  // Messages between them carry only the sender's name, so without this check anyone could launch a task as the master.
  LIBPROCESS_REQUIRE_PEER_ADDRESS_IP_MATCH: "true",
};

/** For masters. */
export const masterAuthEnv = {
  ...mesosAuthEnv,
  MESOS_CREDENTIALS: loginSetting("credentials"),
  MESOS_ACLS: loginSetting("acls"),
  MESOS_AUTHENTICATE_AGENTS: "true",
  MESOS_AUTHENTICATE_FRAMEWORKS: "true",
  MESOS_AUTHENTICATE_HTTP_FRAMEWORKS: "true",
  MESOS_HTTP_FRAMEWORK_AUTHENTICATORS: "basic",
};
