import type { AppDefinition, ErrorDetail } from "../types";
import { isEmpty } from "./json-shape";

type Networked = Pick<AppDefinition, "networks" | "portDefinitions" | "container">;

/** Validates the combination of networks, and the ports for the network mode. */
export function networkProblems(app: Networked): ErrorDetail[] {
  const { networks, portDefinitions = [], container } = app;
  const mappings = container?.portMappings ?? [];
  const of = (mode: string) => networks.filter((network) => network.mode === mode).length;
  const problems: [isInvalid: boolean, path: string, message: string][] = [
    [
      networks.length > 1 && networks.length !== of("container"),
      "/networks",
      "May specify a single host network, single bridge network, or else 1-to-n container networks",
    ],
    [
      networks.some(({ mode, name, labels }) => mode === "host" && (name !== undefined || !isEmpty(labels))),
      "/networks",
      "Host networks may not have names or labels",
    ],
    [
      networks.some(({ mode, name }) => mode === "container/bridge" && name !== undefined),
      "/networks",
      "Bridge networks may not have names",
    ],
    [hasDuplicates(networks.flatMap(({ name }) => name ?? [])), "/networks", "Duplicate networks are not allowed"],
    [
      of("container") > 1 && container?.docker !== undefined,
      "/",
      "may only specify a single container network when using the Docker container engine",
    ],
    [of("none") > 0 && mappings.length > 0, "/container/portMappings", "portMappings need a network"],
  ];
  return [
    ...problems.filter(([isInvalid]) => isInvalid).map(([, path, message]) => ({ path, errors: [message] })),
    ...portProblems(
      "/portDefinitions",
      portDefinitions,
      portDefinitions.flatMap(({ port }) => port || []),
    ),
    ...portProblems(
      "/container/portMappings",
      mappings,
      // One host port can be mapped once for TCP and once for UDP.
      mappings.flatMap(({ hostPort, protocol }) =>
        hostPort ? protocol.split(",").map((each) => `${hostPort}/${each}`) : [],
      ),
    ),
    ...networkNameProblems(app),
  ];
}

function portProblems(path: string, ports: { name?: string }[], fixed: (string | number)[]): ErrorDetail[] {
  const errors = [
    ...(hasDuplicates(ports.flatMap(({ name }) => name ?? [])) ? ["Port names must be unique."] : []),
    ...(hasDuplicates(fixed) ? ["Ports must be unique."] : []),
  ];
  return errors.length > 0 ? [{ path, errors }] : [];
}

function networkNameProblems({ networks, container }: Networked): ErrorDetail[] {
  const names = networks.flatMap(({ name }) => name ?? []);
  return (container?.portMappings ?? []).flatMap(({ networkNames = [], hostPort }, index) => {
    const path = `/container/portMappings(${index})/networkNames`;
    const undeclared = networkNames.filter((name) => !names.includes(name));
    if (undeclared.length > 0)
      return [{ path, errors: [`must name networks of the app, not ${undeclared.join(", ")}`] }];
    const isAmbiguous = names.length > 1 && hostPort !== undefined && networkNames.length !== 1;
    const message =
      "networkNames must be a single item list when hostPort is specified and more than 1 container network is defined";
    return isAmbiguous ? [{ path: `/container/portMappings(${index})`, errors: [message] }] : [];
  });
}

export function hasDuplicates(values: (string | number)[]): boolean {
  return new Set(values).size < values.length;
}
