import { randomBytes } from "node:crypto";
import type { Fields } from "@drover/lib/definitions/problem";
import { nameOf, type Workload } from "@drover/lib/definitions/workloads";
import { resolveSecretRefs } from "@drover/lib/marathon/model/secrets";
import type { Secrets, Variables } from "@drover/lib/marathon/types";
import { type Settings, withSettings } from "../../components/apps/app-settings";
import { withVariables } from "../../operations/workloads/definition";
import { type JobDefinition, type Variable, withJobVariables } from "../../operations/workloads/job-definition";
import type { ClusterApi } from "../cluster/api";
import type { RunningCluster } from "../cluster/cluster";
import { sealInCluster } from "../secrets/reseal";
import { say } from "../terminal/progress";
import { isForeign, running, volumesWithData } from "./existing";
import { appsOf, readService, type Service } from "./service";

export const generateSecret = (): string => randomBytes(24).toString("hex");

/** The variables of an app, pod or job. Secrets are sealed. */
export function variablesOf({ env, environment, environmentVariables, secrets }: Fields): Record<string, string> {
  if (!environmentVariables) return resolveSecretRefs((env ?? environment ?? {}) as Variables, secrets as Secrets);
  return Object.fromEntries((environmentVariables as Variable[]).map(({ name, value }) => [name, value]));
}

export function withSecrets({ kind, value }: Workload, secrets: Settings): Fields {
  if (kind === "group" || Object.keys(secrets).length === 0) return value;
  if (kind === "job") return withJobVariables(value as JobDefinition, secrets);
  if (kind === "pod") return { ...value, environment: { ...(value.environment as Fields), ...secrets } };
  return withVariables(value, secrets);
}

const valueIn = (workloads: readonly Workload[], variable: string): string | undefined =>
  workloads.map(({ value }) => variablesOf(value)[variable]).find((value) => value !== undefined);

const howToPass = (variable: string): string =>
  `Seal the value with \`drover secrets seal\`, and add --set ${variable}=<the result>. Nothing was changed`;

async function copied(cluster: ClusterApi, variable: string, from: { service: string; variable: string }) {
  const value = valueIn(await running(cluster, readService(from.service)), from.variable);
  if (value !== undefined) return value;
  throw new Error(`${from.service} runs without ${from.variable}, so ${variable} is unknown. ${howToPass(variable)}`);
}

/** The value that the service runs with. @throws Error if there is none, but its clients or its data may depend on one */
export async function secretInUse(
  cluster: RunningCluster,
  service: Service,
  variable: string,
  given: Settings,
): Promise<string | undefined> {
  const current = await running(cluster, service);
  const value = valueIn(current, variable);
  if (value !== undefined) return value;
  // Such an app may have chosen its own password, which its clients use.
  const foreign = current.find((each) => isForeign(each, service));
  if (foreign) {
    throw new Error(
      `${nameOf(foreign)} already runs without ${variable}, and a new value could lock out its clients. ${howToPass(variable)}`,
    );
  }
  const apps = appsOf(service).map(({ value }) => ({ value: withSettings(value, given) }));
  const volumes = current.some(({ kind }) => kind === "app") ? [] : await volumesWithData(cluster, apps);
  if (volumes.length === 0) return undefined;
  throw new Error(
    `the data in ${volumes.join(", ")} may depend on an earlier ${variable}, and a new value could lock out its clients. Use the value that \`drover uninstall\` printed, or choose one. ${howToPass(variable)}`,
  );
}

async function keptOrGenerated(
  cluster: RunningCluster,
  service: Service,
  variable: string,
  given: Settings,
): Promise<string> {
  const value = (await secretInUse(cluster, service, variable, given)) ?? valueIn(service.workloads, variable);
  if (value !== undefined) return value;
  say(`${service.name}: generating ${variable}`);
  return sealInCluster(cluster, generateSecret());
}

/** The service's secrets, sealed. Only a value that is neither given nor in use is generated. */
export async function secretsOf(cluster: RunningCluster, service: Service, given: Settings): Promise<Settings> {
  const secrets: Record<string, string> = {};
  for (const [variable, source] of Object.entries(service.secrets)) {
    secrets[variable] =
      given[variable] ??
      (await (source === "generate"
        ? keptOrGenerated(cluster, service, variable, given)
        : copied(cluster, variable, source)));
  }
  return secrets;
}
