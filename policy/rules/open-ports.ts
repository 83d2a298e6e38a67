import { modelOf } from "../clouds";
import type { ResourceRule } from "../rule";

/** The clouds' keywords for any address. */
const everywhere = ["*", "Internet", "Any", "0.0.0.0", "::"];

/** A network with a shorter prefix is too large to be one organization's. */
const shortestPrefix = { 4: 8, 6: 16 };

/** Whether a source is the internet, or a large part of it. */
function isInternet(source: string): boolean {
  if (everywhere.includes(source)) return true;
  const [address = "", prefix] = source.split("/");
  return prefix !== undefined && Number(prefix) < shortestPrefix[address.includes(":") ? 6 : 4];
}

/** Everything else is reached through the load balancer or the bastion. */
export const openPorts: ResourceRule = {
  name: "open-ports",
  description: "Only the load balancer's ports are open to the internet.",
  level: "mandatory",
  resource(resource, { environment }) {
    const allowed = [...environment.policy.openPorts, ...environment.frontDoor.ports];
    const openings = modelOf(resource)?.openings(resource) ?? [];
    return openings.flatMap(({ name, from, to, sources }) => {
      const world = sources.find(isInternet);
      const fits = from === to && allowed.includes(from);
      if (world === undefined || fits) return [];
      const ports = from === to ? `port ${from}` : `ports ${from} to ${to}`;
      return [
        `${name} opens ${ports} to ${world}: only ${allowed.join(", ")} may be open to the internet; list the networks that need it`,
      ];
    });
  },
};
