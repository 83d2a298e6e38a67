import { isDeepStrictEqual } from "node:util";
import type { Fetch, Network } from "../types";
import { invalidObject } from "./api-error";
import type { RawApp, RawContainer } from "./app-schema";

/** A submitted app, converted to the networking format of Marathon 1.5. */
export type NetworkedApp = Omit<RawApp, "ports" | "uris" | "ipAddress" | "container"> & {
  container?: Omit<RawContainer, "docker"> & {
    docker?: Omit<NonNullable<RawContainer["docker"]>, "network" | "portMappings">;
  };
};

const archive = /\.(tar|gz|tgz|tbz2|tar\.bz2|txz|tar\.xz|zip)$/;

/** Upstream's default `--mesos_bridge_name`. As `ipAddress.networkName`, it selects bridge mode. */
const upstreamBridgeName = "mesos-bridge";

/**
 * Converts the fields of Marathon before 1.5: `ports`, `uris`, `ipAddress`, and Docker's `network` and `portMappings`.
 * @throws ApiError 422 if a legacy field and its replacement are both set
 */
export function migrateNetworking(app: RawApp, defaultNetworkName?: string): NetworkedApp {
  assertSingleForm(app);
  const { ports, uris, ipAddress: _ipAddress, container: _container, ...rest } = app;
  const networks = app.networks?.length ? app.networks : legacyNetworks(app);
  const portDefinitions = app.portDefinitions ?? ports?.map((port) => ({ port }));
  const container = withDiscoveryPorts(app);
  return {
    ...rest,
    ...(networks ? { networks: networks.map((each) => namedNetwork(each, defaultNetworkName)) } : {}),
    ...(portDefinitions ? { portDefinitions } : {}),
    ...(uris?.length ? { fetch: uris.map(fetchOf) } : {}),
    ...(container ? { container: newContainer(container) } : {}),
  };
}

function assertSingleForm({ networks, ports, portDefinitions, uris, fetch, ipAddress, container }: RawApp): void {
  const docker = container?.docker;
  const reject = (both: boolean, message: string) => {
    if (both) throw invalidObject([{ path: "/", errors: [message] }]);
  };
  const hasNetworks = networks !== undefined && networks.length > 0;
  reject(hasNetworks && docker?.network !== undefined, "must not specify both networks and container.docker.network");
  reject(hasNetworks && ipAddress !== undefined, "must not specify both networks and ipAddress");
  reject(
    (docker?.portMappings ?? []).length > 0 && container?.portMappings !== undefined,
    "cannot specify both container.portMappings and container.docker.portMappings",
  );
  reject(
    (ipAddress?.discovery?.ports ?? []).length > 0 && (container?.portMappings ?? docker?.portMappings) !== undefined,
    "container.portMappings and ipAddress.discovery.ports must not both be set",
  );
  const defined = portDefinitions?.map(({ port = 0 }) => port) ?? [];
  const portsConflict = defined.length > 0 && (ports ?? []).length > 0 && !isDeepStrictEqual(ports, defined);
  reject(portsConflict, "cannot specify both ports and port definitions");
  reject((uris ?? []).length > 0 && (fetch ?? []).length > 0, "cannot specify both uris and fetch");
}

function legacyNetworks({ container, ipAddress }: RawApp): Network[] | undefined {
  const name = ipAddress?.networkName;
  const labels = ipAddress?.labels ? { labels: ipAddress.labels } : {};
  const overlay: Network = { mode: "container", name, ...labels };
  switch (container?.docker?.network) {
    case "HOST":
      return [{ mode: "host" }];
    case "BRIDGE":
      return [{ mode: "container/bridge" }];
    case "NONE":
      return [{ mode: "none" }];
    case "USER":
      return [overlay];
    default:
      return ipAddress && [name === upstreamBridgeName ? { mode: "container/bridge", ...labels } : overlay];
  }
}

/** Applies the default name to an unnamed container network. @throws ApiError 422 if there is no default */
export function namedNetwork(network: Network, defaultNetworkName?: string): Network {
  if (network.mode !== "container" || network.name !== undefined) return network;
  if (defaultNetworkName === undefined) {
    throw invalidObject([
      { path: "/networks", errors: ["Network name must be specified when container network is selected."] },
    ]);
  }
  return { ...network, name: defaultNetworkName };
}

/** `ipAddress.discovery.ports` are port mappings without host ports. */
function withDiscoveryPorts({ container, ipAddress }: RawApp): RawContainer | undefined {
  const ports = ipAddress?.discovery?.ports ?? [];
  if (ports.length === 0) return container;
  const portMappings = ports.map(({ number, ...port }) => ({ ...port, containerPort: number }));
  return { ...(container ?? { type: "MESOS" }), portMappings };
}

function newContainer(container: RawContainer): NetworkedApp["container"] {
  const { docker, ...rest } = container;
  if (docker === undefined) return rest;
  const { network: _network, portMappings: oldMappings, ...newDocker } = docker;
  const portMappings = container.portMappings ?? oldMappings;
  return { ...rest, docker: newDocker, ...(portMappings ? { portMappings } : {}) };
}

function fetchOf(uri: string): Fetch {
  return { uri, extract: archive.test(uri.replace(/[?#].*/s, "")), executable: false, cache: false };
}
