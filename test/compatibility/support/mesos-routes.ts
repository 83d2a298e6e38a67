import type { PublicEndpoint } from "../../cluster/support/public-endpoint";
import { fixtureJson } from "./fixture";
import type { Interface } from "./interface";

/** The paths of a release's own Mesos master. Empty if the release ran upstream's. */
export function mesosPaths(commit: string): string[] {
  const routes = fixtureJson<Interface>(commit, "interface.json").routes["mesos-master"] ?? [];
  // Without /api/v1/agent, which only the emulated agents used.
  return routes.map((route) => route.split(" ")[1] ?? "").filter((path) => !/:|\/agent/.test(path));
}

/** The paths for which the cluster's Mesos master returns 404. */
export async function missingMesosPaths(endpoint: PublicEndpoint, paths: readonly string[]): Promise<string[]> {
  const absent: string[] = [];
  for (const path of paths) {
    if ((await endpoint.request("mesos", path, { password: true })).status === 404) absent.push(path);
  }
  return absent;
}
