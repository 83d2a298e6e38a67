import { modelOf } from "../clouds";
import type { ResourceRule } from "../rule";

/** Names by which clouds mean every address. */
const everywhere = ["*", "Internet", "Any", "0.0.0.0", "::"];

/** Networks shorter than this are no company's: they are the world in pieces. */
const shortestPrefix = { 4: 8, 6: 16 };

/** True when a source is the world, or a large part of it. */
function isWorld(source: string): boolean {
  if (everywhere.includes(source)) return true;
  const [address = "", prefix] = source.split("/");
  return prefix !== undefined && Number(prefix) < shortestPrefix[address.includes(":") ? 6 : 4];
}

/** Everything else is reached through the front door, or through the bastion from listed networks. */
export const openPorts: ResourceRule = {
  name: "open-ports",
  description: "Only the load balancer's ports are open to the internet.",
  level: "mandatory",
  resource(resource, { environment }) {
    const allowed = [...environment.policy.openPorts, ...environment.frontDoor.ports];
    const openings = modelOf(resource)?.openings(resource) ?? [];
    return openings.flatMap(({ name, from, to, sources }) => {
      const world = sources.find(isWorld);
      const fits = from === to && allowed.includes(from);
      if (world === undefined || fits) return [];
      const ports = from === to ? `port ${from}` : `ports ${from} to ${to}`;
      return [
        `${name} opens ${ports} to ${world}: only ${allowed.join(", ")} may be open to the world; name the networks that need it`,
      ];
    });
  },
};
