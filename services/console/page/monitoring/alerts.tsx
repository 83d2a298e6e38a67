import type { Status } from "../../live/task-states";
import type { Alert, AlertsResponse } from "../../monitoring/types";
import { Since } from "../components/ago";
import { Badge } from "../components/badge";
import { useFetch, useTicks } from "../components/fetch";
import { count } from "../components/format";
import { Empty, PageHeader, Section } from "../components/page-parts";
import { linkToApp, linkToJob, linkToMachine } from "../route";

const everyMs = 5_000;

export interface Alerts {
  /** Undefined until the first response, and while Alertmanager is unavailable. */
  state?: AlertsResponse["state"];
  firing: Alert[];
  silenced: Alert[];
  error?: Error;
}

/** After an error there are no alerts, because the last ones may have been resolved since. */
export function useAlerts(): Alerts {
  const { value, error } = useFetch<AlertsResponse>("alerts", useTicks(everyMs));
  const { state, alerts = [] } = (!error && value) || {};
  return {
    state,
    firing: alerts.filter(({ silenced }) => !silenced),
    silenced: alerts.filter(({ silenced }) => silenced),
    error,
  };
}

/** The firing alerts, and the silenced ones. */
export function AlertsPage() {
  const { state, firing, silenced, error } = useAlerts();
  const linkTo = (service: string) => `${location.protocol}//${service}.${location.host}`;
  return (
    <>
      <PageHeader title={firing.length > 0 ? count(firing.length, "alert") : "Alerts"}>
        {state !== "off" && (
          <>
            <a href="/runbook">Runbook</a>
            <a href={linkTo("alertmanager")}>Alertmanager</a>
            <a href={linkTo("prometheus")}>Prometheus</a>
          </>
        )}
      </PageHeader>
      <AlertsError error={error} />
      {state === "off" && <MonitoringOff />}
      {state === "ok" && firing.length === 0 && <Empty>No alert is firing.</Empty>}
      <AlertList label="Firing alerts" alerts={firing} />
      {silenced.length > 0 && (
        <Section title="Silenced">
          <AlertList label="Silenced alerts" alerts={silenced} />
        </Section>
      )}
    </>
  );
}

export function MonitoringOff() {
  return (
    <Empty>
      Monitoring is off. For alerts and charts, set <code>drover:monitoring</code> to <code>true</code> and run{" "}
      <code>drover up</code>.
    </Empty>
  );
}

export function AlertsError({ error }: { error?: Error }) {
  return error ? <p class="notice tone-warn">Cannot read the alerts: {error.message}</p> : null;
}

function statusOf({ severity, silenced }: Alert): Status {
  return { label: severity, tone: silenced ? "neutral" : severity === "critical" ? "bad" : "warn" };
}

/** The page of the alert's app, job or machine. */
function linkOf({ labels: { app, job_name, machine } }: Alert): string | undefined {
  if (app) return linkToApp(app);
  if (job_name) return linkToJob(job_name);
  return machine && linkToMachine(machine);
}

export function AlertList({ label, alerts }: { label: string; alerts: readonly Alert[] }) {
  if (alerts.length === 0) return null;
  return (
    <ul class="plain" aria-label={label}>
      {alerts.map((alert) => {
        const { name, summary, description, since, runbookUrl, labels } = alert;
        const link = linkOf(alert);
        return (
          <li key={JSON.stringify(labels)} class={`notice alert tone-${statusOf(alert).tone}`}>
            <div>
              <b>{link ? <a href={link}>{summary}</a> : summary}</b> <Since time={since} />
              {description && <div>{description}</div>}
            </div>
            <Badge {...statusOf(alert)} />
            {runbookUrl && (
              <a href={runbookUrl} aria-label={`Runbook: ${name}`}>
                Runbook
              </a>
            )}
          </li>
        );
      })}
    </ul>
  );
}
