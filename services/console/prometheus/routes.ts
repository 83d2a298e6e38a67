import { gauge, metricsHandler, type Sample } from "@drover/lib/http/metrics";
import { HttpError, json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import type { Logger } from "@drover/lib/log";
import type { MarathonClient } from "@drover/lib/marathon/client";
import { type Agent, slaveRow } from "../live/slaves-watch";
import type { Settings } from "../settings";
import { appTargets, type TargetGroup } from "./app-targets";
import { mesosMetrics, readMesos } from "./mesos";

/**
 * Adds what Prometheus reads: metrics and service discovery. Discovery fails when the answer is unknown, because Prometheus
 * keeps its targets after an error but drops them after an empty list.
 */
export function addPrometheusRoutes(router: Router, settings: Settings, marathon: MarathonClient, log: Logger): void {
  const { mesos_urls, machines } = settings;
  let problems = new Map<string, string>();
  const readAgents = async (): Promise<Agent[]> => {
    const { agents } = await readMesos(mesos_urls);
    if (!agents) throw new HttpError(503, "no Mesos master is leading");
    return agents;
  };
  const ownMetrics = () => [
    gauge(
      "drover_console_invalid_scrape_labels",
      "Apps that are not scraped because a PROMETHEUS_ label is invalid.",
      [...problems].map(([app, problem]): Sample => [{ app, problem }, 1]),
    ),
  ];
  const ofMesos = async () => mesosMetrics(await readMesos(mesos_urls), (address) => machines.get(address) ?? address);
  router
    .on("GET", "/metrics", metricsHandler(ownMetrics))
    .on("GET", "/metrics/mesos", metricsHandler(ofMesos, { withProcess: false }))
    .on("GET", "/discovery/slaves", async () => {
      const slaves = (await readAgents()).map(slaveRow);
      return json(slaves.map(({ address, name }): TargetGroup => ({ targets: [address], labels: { machine: name } })));
    })
    .on("GET", "/discovery/apps", async () => {
      const names = new Map((await readAgents()).map(slaveRow).map(({ address, name }) => [address, name]));
      const found = await appTargets(marathon, (host) => names.get(host) ?? host);
      for (const [app, problem] of found.problems) {
        if (problems.get(app) !== problem) log.warn({ app }, `the app is not scraped: ${problem}`);
      }
      problems = found.problems;
      return json(found.groups);
    });
}
