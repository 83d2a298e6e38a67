import type { RejectReason } from "@drover/lib/marathon/reject-reasons";
import type { App, AppDefinition, QueueEntry } from "@drover/lib/marathon/types";

const definition: AppDefinition = {
  id: "/web",
  env: {},
  labels: {},
  instances: 2,
  cpus: 1,
  mem: 128,
  disk: 0,
  gpus: 0,
  executor: "",
  role: "*",
  constraints: [],
  fetch: [],
  dependencies: [],
  backoffSeconds: 1,
  backoffFactor: 1.15,
  maxLaunchDelaySeconds: 300,
  networks: [{ mode: "container/bridge" }],
  container: {
    type: "DOCKER",
    volumes: [],
    portMappings: [{ containerPort: 80, hostPort: 0, servicePort: 10000, protocol: "tcp", labels: {} }],
  },
  requirePorts: false,
  healthChecks: [
    { protocol: "HTTP", gracePeriodSeconds: 5, intervalSeconds: 5, timeoutSeconds: 5, maxConsecutiveFailures: 3 },
  ],
  readinessChecks: [],
  upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 1 },
  unreachableStrategy: "disabled",
  killSelection: "YOUNGEST_FIRST",
  version: "2026-01-01T00:00:00.000Z",
};

/** An app with two healthy instances, as Marathon returns it. */
export function anApp(changes: Partial<App> = {}): App {
  const counts = { tasksStaged: 0, tasksRunning: 2, tasksHealthy: 2, tasksUnhealthy: 0 };
  return { ...definition, ...counts, deployments: [], ...changes };
}

/** A pending task of {@link anApp}, queued at 00:01, with the reasons why offers were declined. */
export function aQueueEntry(lacking: readonly RejectReason[], timeLeftSeconds = 0): QueueEntry {
  const refusals = lacking.map((reason) => ({ reason, declined: 1 }));
  return {
    app: definition,
    count: 1,
    since: "2026-01-01T00:01:00.000Z",
    delay: { timeLeftSeconds, overdue: timeLeftSeconds === 0 },
    processedOffersSummary: {
      processedOffersCount: refusals.length,
      unusedOffersCount: refusals.length,
      rejectSummaryLastOffers: [],
      rejectSummaryLaunchAttempt: refusals,
    },
  };
}
