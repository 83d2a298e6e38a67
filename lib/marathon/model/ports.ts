import type { AppDefinition, PortProtocol } from "../types";
import { isHostNetwork } from "./app-definition";

/** A port definition (host network) or port mapping (container network). */
export interface AppPort {
  /** 0 for a dynamic host port; undefined for none. */
  hostPort: number | undefined;
  /** Port inside the container; 0: the same as on the agent; undefined in host networking. */
  containerPort: number | undefined;
  servicePort: number;
  protocol: PortProtocol;
  name?: string;
  labels: Record<string, string>;
}

type AppWithPorts = Pick<AppDefinition, "networks" | "portDefinitions" | "container" | "requirePorts">;

/** The app's ports in the order of their indices. */
export function appPorts(app: AppWithPorts): AppPort[] {
  if (isHostNetwork(app.networks)) {
    return (app.portDefinitions ?? []).map(({ port, protocol, name, labels }) => ({
      hostPort: app.requirePorts ? port : 0,
      containerPort: undefined,
      servicePort: port,
      protocol,
      name,
      labels,
    }));
  }
  return (app.container?.portMappings ?? []).map((mapping) => ({
    hostPort: mapping.hostPort,
    containerPort: mapping.containerPort,
    servicePort: mapping.servicePort,
    protocol: mapping.protocol,
    name: mapping.name,
    labels: mapping.labels,
  }));
}

/** Where the search for a container port starts; above the ports that need root. */
const firstGeneratedPort = 20_000;

/** The port that the task listens on. One that has neither a container port nor a host port gets an unused number. */
export function listeningPort(app: AppWithPorts, hostPorts: readonly (number | null)[], index: number): number {
  const inside = appPorts(app).map(({ containerPort }, at) => containerPort || hostPorts[at] || 0);
  let generated = firstGeneratedPort + index;
  while (inside.includes(generated)) generated += inside.length;
  return inside[index] || generated;
}

/** Replaces the app's service ports, by port index. */
export function withServicePorts<T extends AppWithPorts>(app: T, servicePorts: readonly number[]): T {
  if (isHostNetwork(app.networks)) {
    const portDefinitions = app.portDefinitions?.map((each, index) => ({
      ...each,
      port: servicePorts[index] ?? each.port,
    }));
    return portDefinitions ? { ...app, portDefinitions } : app;
  }
  const portMappings = app.container?.portMappings?.map((each, index) => ({
    ...each,
    servicePort: servicePorts[index] ?? each.servicePort,
  }));
  return app.container && portMappings ? { ...app, container: { ...app.container, portMappings } } : app;
}
