import { createHash } from "node:crypto";
import { isTransient } from "../marathon/error";
import { retry } from "../poll";
import { type ChronosPlacement, withChronos } from "../remote/chronos";
import { withMarathon } from "../remote/marathon";
import { secretsKeyFile } from "../sealed-secret";
import type { SshTarget } from "../ssh/connection";
import { machineTimeout } from "../ssh/timeouts";
import { responseFrom } from "../waits";
import { type Definitions, definitionsSchema } from "./contents";
import { type MachineAccess, onAnyCore, runScript } from "./machine-access";

/** Outlasts the election that follows the loss of a core machine. */
export const election = () => ({ timeoutMs: machineTimeout(60_000), intervalMs: 1_000 });

/** Prints nothing when neither container has a key, as with upstream's images. Any other problem fails. */
export const readKeyScript = `found=no
for service in marathon chronos; do
  docker ps -a --format '{{.Names}}' | grep -qx $service || continue
  found=yes
  if problem=$(docker cp $service:${secretsKeyFile} - 2>&1 >/dev/null); then
    key=$(docker cp $service:${secretsKeyFile} - | tar -xOf -)
    [ -n "$key" ] || { echo "the key of $service is empty" >&2; exit 1; }
    echo "$key"
    exit
  fi
  case $problem in
    *"Could not find the file"*|*"No such container:path"*) ;;
    *) echo "$problem" >&2; exit 1 ;;
  esac
done
[ $found = yes ] || { echo "Docker lists neither Marathon nor Chronos" >&2; exit 1; }`;

const cannotRead = (what: string) => (error: Error) => {
  throw new Error(`cannot read ${what}: ${error.message}`);
};

/** The key ring that seals the cluster's secrets; undefined when the cluster has none. */
export async function readSecretsKey(core: readonly SshTarget[]): Promise<string | undefined> {
  const key = onAnyCore(core, (machine) => runScript(machine, readKeyScript, 60_000));
  return (await key.catch(cannotRead("the key of the apps' secrets"))).trim() || undefined;
}

/** Marathon answers this from one immutable version of its state, however many deployments are running. */
async function readRootGroup(core: readonly SshTarget[]): Promise<unknown> {
  const query = { embed: ["group.groups", "group.apps", "group.pods"] };
  return withMarathon(core, ({ marathon }) =>
    retry(() => marathon.call("GET", "/v2/groups", { query }), { ...election(), retryIf: isTransient }),
  ).catch(cannotRead("the apps from Marathon"));
}

async function readJobs(core: readonly SshTarget[], placement: ChronosPlacement): Promise<unknown> {
  const read = async () => {
    const { status, body } = await withChronos(core, placement, (request) => request("GET", "/v1/scheduler/jobs"));
    if (status !== 200) throw new Error(`it returned HTTP ${status}: ${body.trim()}`);
    return JSON.parse(body) as unknown;
  };
  return retry(read, election()).catch(cannotRead("the jobs from Chronos"));
}

/** The definitions of all apps, pods, groups and jobs, with the key to their secrets. */
export async function readDefinitions(
  { core }: Pick<MachineAccess, "core">,
  placement: ChronosPlacement,
): Promise<Definitions> {
  const [marathon, jobs, secretsKey] = await Promise.all([
    readRootGroup(core),
    readJobs(core, placement),
    readSecretsKey(core),
  ]);
  return definitionsSchema.parse({ marathon, jobs, secretsKey });
}

/** Derived from Marathon's framework id, which lasts as long as the cluster's ZooKeeper data. */
export async function readClusterId(core: readonly SshTarget[]): Promise<string> {
  const registered = withMarathon(core, ({ marathon }) =>
    retry(async () => {
      const info = await marathon.info();
      if (!info.frameworkId) throw new Error("Marathon has not registered with Mesos");
      return info.frameworkId;
    }, election()),
  );
  const frameworkId = await responseFrom("Marathon", registered).catch(cannotRead("the apps from Marathon"));
  return createHash("sha256").update(frameworkId).digest("hex").slice(0, 8);
}

interface GroupTree {
  apps?: unknown[];
  pods?: unknown[];
  groups?: GroupTree[];
}

export function countDefinitions({ marathon, jobs }: Definitions): Record<"apps" | "pods" | "groups" | "jobs", number> {
  const flatten = (group: GroupTree): GroupTree[] => [group, ...(group.groups ?? []).flatMap(flatten)];
  const groups = flatten(marathon);
  return {
    apps: groups.flatMap(({ apps = [] }) => apps).length,
    pods: groups.flatMap(({ pods = [] }) => pods).length,
    groups: groups.length - 1,
    jobs: jobs.length,
  };
}
