import { findOpenStackCredentials } from "../../../cli/init/openstack/credentials";
import { logIn } from "../../../cli/init/openstack/session";
import type { account } from "./control-plane";

/** A cloud resource. Its kind is the API's name for the collection. */
export interface Item {
  kind: string;
  id: string;
  name: string;
}

/** Lists all resources of an account. */
export async function inventory(variables: typeof account): Promise<Item[]> {
  const session = await logIn(findOpenStackCredentials(undefined, variables));
  const ofNetwork = [
    "networks",
    "subnets",
    "ports",
    "routers",
    "floatingips",
    "security-groups",
    "security-group-rules",
  ];
  const octavia = session.endpoint("load-balancer");
  const urls = [
    ...["servers", "os-server-groups", "os-keypairs"].map((path) => `${session.endpoint("compute")}/${path}`),
    ...ofNetwork.map((path) => `${session.endpoint("network")}/v2.0/${path}?project_id=${session.projectId}`),
    `${session.cinder()}/volumes`,
    `${session.cinder()}/snapshots`,
    ...(octavia ? [`${octavia}/v2/lbaas/loadbalancers`] : []),
    `${variables.OS_AUTH_URL}/users/${session.userId}/application_credentials`,
  ];
  const items: Item[] = [];
  // Sequential, because Neutron creates a project's default group and rules when groups are first listed.
  for (const url of urls) {
    for (const [kind, list] of Object.entries(await session.get<Record<string, Item[]>>(url, "inventory"))) {
      if (!kind.endsWith("links")) items.push(...list.map(({ id, name }) => ({ kind, id, name })));
    }
  }
  return items;
}
