import { randomBytes } from "node:crypto";
import { poll } from "@drover/lib/poll";
import { volumeAccessRules, volumeCredentialName } from "../../../components/clouds/openstack/volume-access";
import { volumeZones } from "../../../stacks/clouds/openstack";
import type { Environment } from "../../../stacks/environment";
import type { Finding } from "../../terminal/format";
import type { OpenStackCredentials } from "./credentials";
import { logIn, type Session } from "./session";

/** The trial credential expires even if deleting it fails. */
const lifeMs = 5 * 60_000;

const volumePolling = { timeoutMs: 120_000, intervalMs: 1_000 };

/** Octavia lists its providers, but does not say which is the default. OVN lacks features that Drover uses. */
async function providerProblem(session: Session, lbaas: string, wanted?: string): Promise<string | undefined> {
  const { providers } = await session.get<{ providers: { name: string }[] }>(`${lbaas}/providers`, "providers");
  const usable = providers.map(({ name }) => name).filter((name) => name !== "ovn");
  if (usable.length === 0) return "Octavia has only the OVN provider: pass --load-balancer keepalived";
  const choose = `pass --octavia-provider with one of ${usable.join(", ")}`;
  if (wanted) return usable.includes(wanted) ? undefined : `Octavia has no provider ${wanted}: ${choose}`;
  return usable.length < providers.length ? `Octavia may default to OVN, which is unsupported: ${choose}` : undefined;
}

/** Checks Octavia. An empty create request always fails: with 400 if the account has permission, else with 401 or 403. */
export async function loadBalancerFindings(session: Session, { openstack }: Environment): Promise<Finding[]> {
  if (openstack?.loadBalancer !== "octavia") return [];
  const what = "load balancer";
  const octavia = session.endpoint("load-balancer")?.replace(/\/v2(\.0)?$/, "");
  if (!octavia) return [{ what, ok: false, text: "this cloud has no Octavia: pass --load-balancer keepalived" }];
  const { status } = await session.call("POST", `${octavia}/v2/lbaas/loadbalancers`, { loadbalancer: {} });
  const grant = `openstack role add --user ${session.userId} --project ${session.projectId} load-balancer_member`;
  const problem = [401, 403].includes(status)
    ? `the account cannot create one: ask an operator for \`${grant}\`, then create new credentials`
    : await providerProblem(session, `${octavia}/v2/lbaas`, openstack.loadBalancerProvider);
  return [{ what, ok: !problem, text: problem ?? "Octavia" }];
}

/**
 * Creates a volume of the environment's type as a slave, and deletes it as the owner. For an encrypted type, Cinder
 * passes the slave's token to Barbican.
 * @returns why it failed
 */
async function tryVolume(
  { owner, slave }: Record<"owner" | "slave", Session>,
  cinder: string,
  name: string,
  { openstack }: Environment,
): Promise<string | undefined> {
  const volume = {
    name,
    size: 1,
    volume_type: openstack?.volumeType,
    availability_zone: volumeZones({ ...openstack })[0],
  };
  const { status, body } = await slave.call("POST", `${cinder}/volumes`, { volume }).catch((error: Error) => {
    throw new Error(`${error.message}; if Cinder created the trial volume, run: openstack volume delete ${name}`);
  });
  if (status !== 202) return `Cinder returned ${status} for a 1 GB volume (${JSON.stringify(body)})`;
  const { id } = (body as { volume: { id: string } }).volume;
  const url = `${cinder}/volumes/${id}`;
  const readState = async () => {
    const state = ((await owner.call("GET", url)).body as { volume?: { status: string } } | undefined)?.volume?.status;
    return state !== "creating" && state;
  };
  const state = await poll(readState, volumePolling).catch((error: Error) => error.message);
  const deleted = await owner.call("DELETE", url).catch(() => undefined);
  if (deleted?.status !== 202) throw new Error(`the trial volume remains; run: openstack volume delete ${id}`);
  // The volume counts against the quota until it is gone.
  await poll(async () => (await owner.call("GET", url)).status === 404, volumePolling);
  return state === "available" ? undefined : `a 1 GB volume ended in state ${state}`;
}

/**
 * Checks that slaves can manage volumes, with a temporary credential like theirs. Some clouds reject all credentials
 * that have access rules.
 * @param createVolume false when another check has shown that creating a volume may fail
 */
export async function credentialFindings(
  session: Session,
  environment: Environment,
  { authUrl, region, caFile }: OpenStackCredentials,
  createVolume: boolean,
): Promise<Finding[]> {
  const what = "credential for volumes";
  const cinder = session.cinder();
  if (!cinder) return [];
  const hasRules = environment.openstack?.accessRules ?? true;
  const credentials = `${authUrl}/v3/users/${session.userId}/application_credentials`;
  const name = `drover-check-${randomBytes(4).toString("hex")}`;
  const created = await session.call("POST", credentials, {
    application_credential: {
      name,
      expires_at: new Date(Date.now() + lifeMs).toISOString().replace("Z", ""),
      ...(hasRules && { access_rules: volumeAccessRules }),
    },
  });
  if (created.status !== 201) {
    const text = `Keystone returned ${created.status}: the account must be able to create application credentials; if it uses one itself, create that with --unrestricted`;
    return [{ what, ok: false, text }];
  }
  const { id, secret } = (created.body as { application_credential: { id: string; secret: string } })
    .application_credential;
  try {
    const auth = {
      auth: { identity: { methods: ["application_credential"], application_credential: { id, secret } } },
    };
    const slave = await logIn({ authUrl, region, caFile, auth });
    // Each service's own configuration decides whether it accepts access rules.
    const refusal = async (service: string, list: string) => {
      const { status } = await slave.call("GET", `${list}?limit=1`);
      return status === 200 ? undefined : `${service} returned ${status}`;
    };
    let problem = await refusal("Cinder", `${cinder}/volumes`);
    problem ??= await refusal("Nova", `${slave.endpoint("compute")}/servers/detail`);
    if (!problem && createVolume) problem = await tryVolume({ owner: session, slave }, cinder, name, environment);
    if (!problem) return [{ what, ok: true, text: hasRules ? "limited to volumes" : "without access rules" }];
    const advice = hasRules ? ": if this cloud does not support access rules, pass --access-rules false" : "";
    return [{ what, ok: false, text: problem + advice }];
  } finally {
    await session.call("DELETE", `${credentials}/${id}`);
  }
}

/** Checks for per-user names that an earlier cluster with the same name may have left. */
export async function nameFindings(
  session: Session,
  { name, openstack }: Environment,
  { authUrl }: OpenStackCredentials,
): Promise<Finding[]> {
  const key = `drover-${name}-key`;
  const credential = `drover-${name}-${volumeCredentialName(openstack?.accessRules ?? true)}`;
  const credentials = `${authUrl}/v3/users/${session.userId}/application_credentials?name=${credential}`;
  const [{ status }, { body }] = await Promise.all([
    session.call("GET", `${session.endpoint("compute")}/os-keypairs/${key}`),
    session.call("GET", credentials),
  ]);
  const { application_credentials: found = [] } = (body ?? {}) as { application_credentials?: object[] };
  const remove = [
    ...(status === 200 ? [`openstack keypair delete ${key}`] : []),
    ...(found.length > 0 ? [`openstack application credential delete ${credential}`] : []),
  ];
  const what = "names";
  if (remove.length === 0) return [{ what, ok: true, text: "free" }];
  return [{ what, ok: false, text: `left by an earlier ${name}; run: ${remove.join("; ")}` }];
}
