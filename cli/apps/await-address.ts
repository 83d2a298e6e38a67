import { appAddress } from "@drover/lib/marathon/app-address";
import type { App } from "@drover/lib/marathon/types";
import { poll } from "@drover/lib/poll";
import type { ClusterApi } from "../cluster/api";

/** How long the ingress proxy may take to route to a new app. */
const routing = { timeoutMs: 5_000, intervalMs: 500 };

const maxLabelLength = 63;

/** An app's address, once the ingress proxy routes to it. Undefined if it has no port or cannot be served. */
export async function awaitAddress(
  cluster: Pick<ClusterApi, "endpoints" | "getPublic">,
  app: App,
  warn: (message: string) => void = () => {},
): Promise<string | undefined> {
  const address = appAddress(app, cluster.endpoints.frontDoor ?? "");
  if (!address?.startsWith("https://")) return address;
  if (app.id.split(/[./]/).some((label) => label.length > maxLabelLength)) {
    warn(`${app.id.slice(1)} is not served: each part of a host name is limited to ${maxLabelLength} characters`);
    return undefined;
  }
  if (app.instances === 0) return address;
  try {
    // An app may have no page at /, so a timeout is not a failure.
    await poll(async () => ![404, 503].includes((await cluster.getPublic(address)).status), routing);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    warn(
      code === "ERR_TLS_CERT_ALTNAME_INVALID"
        ? `the cluster's own certificate does not cover ${new URL(address).hostname}. Use ACME, or add a HAPROXY_0_VHOST label with a name directly below the domain`
        : `cannot check ${address}: ${message}`,
    );
  }
  return address;
}
