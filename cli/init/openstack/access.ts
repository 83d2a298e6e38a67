import { randomBytes } from "node:crypto";
import { volumeAccessRules } from "../../../components/clouds/openstack/volume-access";
import type { Environment } from "../../../stacks/environment";
import type { Finding } from "../../terminal/format";
import type { OpenStackCredentials } from "./credentials";
import { logIn, type Session } from "./session";

/** How long the credential of the test would live if it could not be removed. */
const lifeMs = 5 * 60_000;

const refused = [401, 403];

/**
 * Whether the account may make load balancers: an order without an address is refused by every cloud, to those who may
 * make one as incomplete, to others as forbidden.
 */
export async function loadBalancerFindings(session: Session, environment: Environment): Promise<Finding[]> {
  if (environment.openstack?.loadBalancer !== "octavia") return [];
  const what = "load balancer";
  const octavia = session.endpoint("load-balancer")?.replace(/\/v2(\.0)?$/, "");
  if (!octavia) {
    return [{ what, ok: false, text: "this cloud has no Octavia: set openstack.loadBalancer to keepalived" }];
  }
  const { status } = await session.call("POST", `${octavia}/v2/lbaas/loadbalancers`, { loadbalancer: {} });
  const give = `openstack role add --user ${session.userId} --project ${session.projectId} load-balancer_member`;
  const role = `the account may not make one: ask an operator for \`${give}\`, and make credentials after that`;
  return [refused.includes(status) ? { what, ok: false, text: role } : { what, ok: true, text: "Octavia" }];
}

/**
 * Whether slaves will be able to handle volumes: makes a credential like theirs, uses it once and removes it. Some clouds
 * refuse all that have access rules.
 */
export async function credentialFindings(
  session: Session,
  environment: Environment,
  { authUrl, region, caFile }: OpenStackCredentials,
): Promise<Finding[]> {
  const what = "credential for volumes";
  const cinder = session.endpoint("block-storage", "volumev3");
  if (!cinder) return [];
  const hasRules = environment.openstack?.accessRules ?? true;
  const credentials = `${authUrl}/v3/users/${session.userId}/application_credentials`;
  const made = await session.call("POST", credentials, {
    application_credential: {
      name: `drover-check-${randomBytes(4).toString("hex")}`,
      expires_at: new Date(Date.now() + lifeMs).toISOString().replace("Z", ""),
      ...(hasRules && { access_rules: volumeAccessRules }),
    },
  });
  if (made.status !== 201) {
    const text = `Keystone answers ${made.status}: the account must be able to make application credentials; one of those itself must be made with --unrestricted`;
    return [{ what, ok: false, text }];
  }
  const { id, secret } = (made.body as { application_credential: { id: string; secret: string } })
    .application_credential;
  try {
    const auth = {
      auth: { identity: { methods: ["application_credential"], application_credential: { id, secret } } },
    };
    const slave = await logIn({ authUrl, region, caFile, auth });
    const { status } = await slave.call("GET", `${cinder}/volumes?limit=1`);
    if (status === 200) return [{ what, ok: true, text: hasRules ? "limited to volumes" : "without access rules" }];
    const advice = hasRules ? ": this cloud may not know access rules, leave them out with --access-rules false" : "";
    return [{ what, ok: false, text: `Cinder answers ${status} to it${advice}` }];
  } finally {
    await session.call("DELETE", `${credentials}/${id}`);
  }
}

/** Names that are the account's, and that an earlier cluster of the same name may have left. */
export async function nameFindings(
  session: Session,
  { name }: Environment,
  { authUrl }: OpenStackCredentials,
): Promise<Finding[]> {
  const [key, credential] = [`drover-${name}-key`, `drover-${name}-volumes`];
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
  return [{ what, ok: false, text: `an earlier ${name} has left something: ${remove.join("; ")}` }];
}
