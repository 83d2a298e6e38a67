import { appAddress, furtherAddresses, portAddress, servicePorts } from "./app-address";
import type { MarathonClient } from "./client";
import type { RouteProblem } from "./route-problem";
import type { App } from "./types";

/** What the proxies serve for one app or pod, as the route controller reports it. */
export interface ServedRoutes {
  /** The version of the definition that these routes were computed from. */
  version: string;
  /** Public host names, each with its path prefix if it has one. The workload's own name comes first. */
  hosts: string[];
  /** Service ports. */
  ports: number[];
  /** The service port at which clients connect, if the workload is internal or does not speak HTTP. */
  mainPort?: number;
  /** How many tasks may receive requests. */
  tasks: number;
  problems: RouteProblem[];
}

/** The response of `GET /v2/routes`. */
export interface RouteReport {
  /** By app or pod id. */
  workloads: Record<string, ServedRoutes>;
}

/** Where an app or a pod is served, and what is wrong with its routes. */
export interface WorkloadRoutes {
  /** The address to print: a URL, or `port <n> of every slave`. */
  address?: string;
  urls: string[];
  ports: number[];
  /** Why an address is not served. A workload with an error does not work. */
  errors: string[];
  warnings: string[];
  /** Why the routes are not known yet. The other fields may then describe an earlier version. */
  pending?: string;
  /** How many tasks may receive requests. Undefined if the route controller did not report it. */
  tasks?: number;
}

/** An app, or a pod's definition. */
export type Routable = App | { id: string; version?: string };

/** Looks up a workload in one report of the route controller. */
export type Routes = (workload: Routable) => WorkloadRoutes;

const none: WorkloadRoutes = { urls: [], ports: [], errors: [], warnings: [] };

/**
 * Reads the routes of all workloads. It never throws: if no route controller responds, every workload is `pending`.
 * @param publicUrl the cluster's public URL; without it, there are no URLs
 */
export async function readRoutes(marathon: Pick<MarathonClient, "tryGet">, publicUrl?: string): Promise<Routes> {
  try {
    return routesOf(await marathon.tryGet<RouteReport>("/v2/routes"), publicUrl);
  } catch (error) {
    return () => ({ ...none, pending: `the routes cannot be read: ${(error as Error).message}` });
  }
}

/** @param report undefined for a cluster that is too old to report its routes */
export function routesOf(report: RouteReport | undefined, publicUrl?: string): Routes {
  if (!report) return (workload) => (isApp(workload) && publicUrl ? expectedRoutes(workload, publicUrl) : none);
  const port = publicUrl && new URL(publicUrl).port;
  const urlOf = (host: string) => `https://${host.replace(/\/|$/, `${port ? `:${port}` : ""}$&`)}`;
  return ({ id, version = "" }) => {
    const served = report.workloads[id];
    const pending = "the route controller has not read this version yet";
    if (!served) return { ...none, pending };
    const { hosts, ports, mainPort, tasks, problems } = served;
    const urls = publicUrl ? hosts.map(urlOf) : [];
    const messages = (isServed: boolean) => [
      ...new Set(problems.filter((problem) => problem.isServed === isServed).map(({ message }) => message)),
    ];
    return {
      address: mainPort === undefined ? urls[0] : portAddress(mainPort),
      ...{ urls, ports, tasks, errors: messages(false), warnings: messages(true) },
      ...(served.version < version && { pending }),
    };
  };
}

/** A pod may come in the shape of an app. */
function isApp(workload: Routable): workload is App {
  return "instances" in workload && !("pod" in workload && workload.pod);
}

/** The routes that an app's definition asks for. */
function expectedRoutes(app: App, publicUrl: string): WorkloadRoutes {
  const address = appAddress(app, publicUrl);
  const urls = [...(address?.startsWith("https://") ? [address] : []), ...furtherAddresses(app, publicUrl)];
  const ports = servicePorts(app).flatMap(({ servicePort, protocol }) => (protocol === "udp" ? [] : [servicePort]));
  return { ...none, address, urls, ports };
}
