import { nearest } from "../../nearest";
import { servicePorts as served } from "../../ports";
import { type AppLabels, type Labelled, readLabels } from "../../routing/labels";
import { deploymentLabels } from "../../routing/other-labels";
import { portLabels } from "../../routing/port-labels";
import { type Note, noteIf, type Path } from "../problem";

/** Why a service port stays closed; undefined if it is served or assigned by Marathon. */
export function whyClosed(port: number): string | undefined {
  if (port === 0 || (port >= served.first && port <= served.last)) return undefined;
  return `service port ${port} stays closed, because only ${served.first} to ${served.last} are served`;
}

/**
 * Reads routing labels as the route controller does.
 * @param isTcp for each port of the app or pod, whether it can be proxied
 */
export function labelNotes(workload: Omit<Labelled, "version">, isTcp: readonly boolean[]): Note[] {
  let labels: AppLabels;
  try {
    labels = readLabels({ ...workload, version: "" });
  } catch (error) {
    const [, name, reason] = /^label (\w+): (.*)/s.exec((error as Error).message) ?? [];
    return [notServed(name, reason ?? (error as Error).message)];
  }
  const names = Object.keys(workload.labels);
  const misspelt = names.filter((name) => /^\s*ha_?proxy[_.-]/i.test(name) && !name.startsWith("HAPROXY_"));
  return [
    ...[...labels.unknown, ...misspelt].map(unknownLabel),
    ...[...labels.ports].flatMap(([index, { mode, httpLabel, servicePort = 0, wantsTls }]) => {
      const prefix = `HAPROXY_${index}_`;
      const first = names.find((name) => name.startsWith(prefix));
      if (!isTcp[index]) return notServed(first, `there is no TCP port with the index ${index}. The first port has 0`);
      if (mode === "tcp" && httpLabel) return notServed(httpLabel, `it needs HTTP, but ${prefix}MODE is tcp`);
      const closed = whyClosed(servicePort);
      return [
        ...noteIf(closed, ["labels", `${prefix}PORT`], `${closed}`),
        ...noteIf(
          wantsTls,
          ["labels", `${prefix}SSL_CERT`],
          "is not read, and keeps the service port closed. Remove it",
        ),
      ];
    }),
  ];
}

/** Finds routing labels on a port or a container. */
export function misplacedLabels(labels: Labelled["labels"], path: Path): Note[] {
  return Object.keys(labels).flatMap((name) =>
    noteIf(name.startsWith("HAPROXY_"), [...path, "labels", name], "is ignored here. Move it to the labels next to id"),
  );
}

function notServed(label: string | undefined, reason: string): Note {
  return { path: label ? ["labels", label] : ["labels"], message: `${reason}. No port is served with this label` };
}

function unknownLabel(name: string): Note {
  const index = /\d{1,3}/.exec(name)?.[0] ?? "0";
  const known = [
    "HAPROXY_GROUP",
    ...deploymentLabels,
    ...Object.keys(portLabels).map((key) => `HAPROXY_${index}_${key}`),
  ];
  const meant = nearest(name.slice(0, 80), known);
  return { path: ["labels", name], message: `unknown label, ignored${meant ? `. Did you mean ${meant}?` : ""}` };
}
