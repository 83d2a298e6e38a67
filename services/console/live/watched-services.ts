import type { Settings } from "../settings";
import { leaderProbe, livenessProbe, zooKeeperProbe } from "./probes";
import type { WatchedService } from "./services-watch";

/** The core services that are configured. */
export function watchedServices(settings: Settings): WatchedService[] {
  const { mesos_urls, marathon_urls, chronos_urls = [], zookeeper_servers = [], proxy_urls = [], edge_urls } = settings;
  const withPage = (name: string) => ({
    name,
    url: settings.front_door.origin.replace("//", `//${name}.`),
    elects: true,
  });
  return [
    { name: "zookeeper", elects: true, members: zookeeper_servers, probe: zooKeeperProbe },
    { ...withPage("mesos"), members: mesos_urls, probe: leaderProbe("/health", "/weights") },
    { ...withPage("marathon"), members: marathon_urls, probe: leaderProbe("/ping", "/v2/leader") },
    { ...withPage("chronos"), members: chronos_urls, probe: leaderProbe("/ping", "/v1/scheduler/leader") },
    { name: "haproxy", elects: false, members: proxy_urls, probe: livenessProbe("/_drover/health") },
    { name: "edge", elects: false, members: edge_urls, probe: livenessProbe("/health") },
  ].filter(({ members }) => members.length > 0);
}
