import { mesosName } from "../../marathon/model/path-id";
import { type Fields, isFields, type Note, type Path } from "../problem";
import type { Workload } from "../workloads";

interface Text {
  path: Path;
  text: string;
  /** The object that holds the map or list in which the text is, such as a port for its label. */
  owner: unknown;
}

function textsIn(value: unknown, path: Path = [], parents: readonly unknown[] = []): Text[] {
  if (typeof value === "string") return [{ path, text: value, owner: parents.at(-2) }];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    textsIn(each, [...path, Array.isArray(value) ? Number(key) : key], [...parents, value]),
  );
}

const isVip = ({ path }: Text): boolean => path.at(-2) === "labels" && /^VIP_?\d+$/i.test(String(path.at(-1)));

/** How Drover serves the port that has a VIP label. */
function addressOf({ id, kind }: Workload, port: Fields): string {
  if (kind === "pod") return `${mesosName(id)}.marathon.mesos and the endpoint's host port`;
  return `${mesosName(id)}.marathon.mesos:${port.servicePort || port.port || "<service port>"}`;
}

/**
 * Finds the uses of DC/OS service discovery, which Drover does not serve.
 * @param all the workloads that may define a VIP
 * @returns a function that lists the warnings for one workload
 */
export function dcosWarnings(all: readonly Workload[]): (workload: Workload) => Note[] {
  const vips = new Map<string, string>();
  const ids = new Map(all.map(({ id }) => [id.split("/").filter(Boolean).reverse().join("-"), id]));
  for (const workload of all) {
    for (const { text, owner } of textsIn(workload.value).filter(isVip)) {
      // DC/OS removes the slashes from a VIP's name.
      if (isFields(owner)) vips.set(text.replaceAll("/", "").toLowerCase(), addressOf(workload, owner));
    }
  }
  const replacement = (host: string, port: string | undefined): string => {
    const [name = "", service] = host.toLowerCase().split(".marathon.");
    if (service === undefined) return "the service's name under .mesos";
    if (!service.startsWith("l4lb.")) return `${mesosName(ids.get(name) ?? name)}.marathon.mesos`;
    const anyPort = port ? undefined : [...vips].find(([vip]) => vip.startsWith(`${name}:`))?.[1];
    return vips.get(`${name}:${port}`) ?? anyPort ?? "<app>.marathon.mesos:<service port>";
  };
  return (workload) =>
    textsIn(workload.value).flatMap((found): Note[] => {
      const { path, text, owner } = found;
      if (isVip(found)) {
        return [{ path, message: `VIPs are not served. Clients must use ${addressOf(workload, Object(owner))}` }];
      }
      return text.split(/[^\w.:-]+/).flatMap((word) => {
        const parts = word.split(":");
        return parts.flatMap((host, index) => {
          if (!/\.thisdcos\.directory\.?$/i.test(host)) return [];
          return { path, message: `${host} does not resolve. Use ${replacement(host, parts[index + 1])}` };
        });
      });
    });
}
