import { parseUserData } from "../model/user-data";
import { records, text } from "../resource";
import { type CloudModel, kindOf, type NameLimit, type Opening } from "./cloud";

const name: NameLimit = {
  key: "name",
  pattern: /^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,127}$/,
  allowed: "letters, digits, dots, dashes and underscores",
};

/** A published port is open to everyone unless it is bound to loopback. */
function publishedPort(port: Readonly<Record<string, unknown>>, container: string): Opening[] {
  const ip = text(port.ip) ?? "0.0.0.0";
  if (ip.startsWith("127.") || ip === "::1" || typeof port.external !== "number") return [];
  return [{ name: container, from: port.external, to: port.external, sources: ["0.0.0.0/0"] }];
}

/** Docker. A container with a cloud-init seed is a machine. */
export const dockerModel: CloudModel = {
  kinds: {
    Container: { tags: "labels", name },
    Network: { tags: "labels" },
    Volume: { tags: "labels", name, volume: { fixed: ["cluster", "driver", "driverOpts", "labels", "name"] } },
  },
  machine(resource) {
    if (kindOf(resource) !== "Container") return undefined;
    const seed = records(resource.inputs.uploads).find(({ file }) => text(file)?.endsWith("/seed/nocloud/user-data"));
    if (!seed) return undefined;
    const userData = text(seed.content);
    return { count: 1, zones: [], userData: parseUserData(userData), cloudLogin: { password: false } };
  },
  openings: ({ inputs, name: container }) => records(inputs.ports).flatMap((port) => publishedPort(port, container)),
  billed: () => [],
  unencryptedDisks: () => [],
  disksDeletedWithMachine: () => 0,
  isPublicAddress: () => false,
  publicSlave: () => [],
};
