import { ApiError } from "./api-error";
import { appPorts, withServicePorts } from "./ports";
import { isPod, type Unversioned } from "./run-spec";

export interface PortRange {
  /** Both bounds are inclusive. */
  first: number;
  last: number;
}

/**
 * Replaces each service port 0 with a port that is unique in the cluster: the app's previous port at that index, or else
 * the lowest free one.
 * @throws ApiError 422 if the range is exhausted
 */
export function assignServicePorts<App extends Unversioned>(
  apps: readonly App[],
  previous: ReadonlyMap<string, Unversioned>,
  range: PortRange,
): App[] {
  const taken = new Set(apps.flatMap(servicePortsOf));
  const kept = new Map<string, number[]>();
  for (const app of apps.filter(needsServicePorts)) {
    const before = previous.get(app.id);
    const old = before ? servicePortsOf(before) : [];
    const reused = servicePortsOf(app).map((servicePort, index) => {
      const candidate = servicePort || old[index] || 0;
      return servicePort === 0 && taken.has(candidate) ? 0 : candidate;
    });
    for (const port of reused) taken.add(port);
    kept.set(app.id, reused);
  }
  let next = range.first;
  const lowestFree = () => {
    while (taken.has(next)) next++;
    if (next > range.last) {
      throw new ApiError(422, `no service port is free from ${range.first} to ${range.last}: raise --local_port_max`);
    }
    taken.add(next);
    return next;
  };
  return apps.map((app) => {
    const ports = kept.get(app.id);
    if (ports === undefined || isPod(app)) return app;
    const given = ports.map((port) => port || lowestFree());
    // Only the ports change, so the type is unchanged.
    return withServicePorts(app, given) as App;
  });
}

function needsServicePorts(app: Unversioned): boolean {
  return servicePortsOf(app).some((port) => port === 0);
}

function servicePortsOf(spec: Unversioned): number[] {
  return isPod(spec) ? [] : appPorts(spec).map((port) => port.servicePort);
}
