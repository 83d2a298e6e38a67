import type { Environment } from "../stacks/environment";
import type { Mirrors } from "../templates/cloud-init/mirrors";

/** The mirrors and the proxy through which an environment reaches the internet. */
export function mirrorsOf({ registryMirror, aptMirror, httpProxy, subnet, domain }: Environment): Mirrors {
  return { registryMirror, aptMirror, httpProxy, noProxy: [subnet.cidr, `.${domain}`, ".mesos"] };
}
