import type { FunctionComponent } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { call } from "./api";
import { AppPage } from "./apps/app-page";
import { AppsPage } from "./apps/apps-page";
import { NewAppPage } from "./apps/new-app-page";
import { RoutesPage } from "./apps/routes-page";
import { PageHeader } from "./components/page-parts";
import { EventsPage } from "./events/events-page";
import { HomePage } from "./home/home-page";
import { JobPage } from "./jobs/job-page";
import { JobsPage } from "./jobs/jobs-page";
import { NewJobPage } from "./jobs/new-job-page";
import { useCluster, useConnection, useTable } from "./live";
import { MachinePage } from "./machines/machine-page";
import { MachinesPage } from "./machines/machines-page";
import { AlertsPage } from "./monitoring/alerts";
import { type Route, useRoute } from "./route";
import { TaskPage } from "./tasks/task-page";
import { VolumesPage } from "./volumes/volumes-page";

interface Page {
  label: string;
  Index: FunctionComponent;
  /** Shown when the route has a name. */
  Detail?: FunctionComponent<{ name: string }>;
}

const pages = new Map<string, Page>([
  ["", { label: "Home", Index: HomePage }],
  ["apps", { label: "Apps", Index: AppsPage, Detail: AppPage }],
  ["new-app", { label: "New app", Index: NewAppPage }],
  ["jobs", { label: "Jobs", Index: JobsPage, Detail: JobPage }],
  ["new-job", { label: "New job", Index: NewJobPage }],
  ["routes", { label: "Routes", Index: RoutesPage }],
  ["volumes", { label: "Volumes", Index: VolumesPage }],
  ["events", { label: "Events", Index: EventsPage }],
  ["machines", { label: "Machines", Index: MachinesPage, Detail: MachinePage }],
  ["tasks", { label: "Task", Index: NotFound, Detail: TaskPage }],
  ["alerts", { label: "Alerts", Index: AlertsPage }],
]);

const belongsTo = ({ page }: Route, section: string) => page === section || `${page}s` === `new-${section}`;

/** The header and the current page. */
export function Layout() {
  const route = useRoute();
  const cluster = useCluster();
  const hasJobs = useTable("services")?.has("chronos");
  const sections = ["", "apps", ...(hasJobs ? ["jobs"] : []), "routes", "volumes", "events", "machines", "alerts"];
  return (
    <>
      <button type="button" class="skip" onClick={() => document.querySelector("main")?.focus()}>
        Skip to content
      </button>
      <header>
        <div class="bar">
          <p class="brand">
            <img src="/_drover/icon.svg" alt="" /> Drover <small>{cluster && `v${cluster.version}`}</small>
          </p>
          <nav aria-label="Console">
            {sections.map((section) => (
              <a key={section} href={`#/${section}`} aria-current={belongsTo(route, section) ? "page" : undefined}>
                {pages.get(section)?.label}
              </a>
            ))}
          </nav>
          <div class="actions">
            {cluster && (
              <span class="chip" title="Environment">
                {cluster.name}
              </span>
            )}
            <LogOut />
          </div>
        </div>
        <Connection />
      </header>
      <Main route={route} environment={cluster?.name} />
    </>
  );
}

function Main({ route: { page, name }, environment }: { route: Route; environment?: string }) {
  const main = useRef<HTMLElement>(null);
  const { Index, Detail, label } = pages.get(page) ?? { Index: NotFound, label: "Page not found" };
  const isFirst = useRef(true);
  useEffect(() => {
    document.title = [name && page !== "tasks" ? name : label, environment, "Drover"].filter(Boolean).join(" · ");
  }, [page, label, name, environment]);
  useEffect(() => {
    // Moving the focus makes screen readers announce the new page.
    if (!isFirst.current) main.current?.focus({ preventScroll: true });
    isFirst.current = false;
    scrollTo(0, 0);
  }, [page, name]);
  return (
    <main ref={main} tabIndex={-1}>
      {name && Detail ? <Detail key={name} name={name} /> : <Index />}
    </main>
  );
}

function NotFound() {
  return (
    <>
      <PageHeader title="Page not found" />
      <a href="#/">Go to the home page</a>
    </>
  );
}

/** Warns when the page is no longer live. */
function Connection() {
  const connection = useConnection();
  return (
    <p class="connection" role="status">
      {connection === "lost" && "Connection lost. This page is out of date. Reconnecting…"}
      {connection === "logged out" && (
        <>
          Your session has expired. This page is out of date.{" "}
          {/* A new tab preserves unsaved input. This page then reconnects by itself. */}
          <a href="/_drover/login" target="_blank" rel="noreferrer">
            Log in again
          </a>
        </>
      )}
    </p>
  );
}

function LogOut() {
  const user = useTable("user")?.get("");
  const logOut = async () => {
    await call("DELETE", "/_drover/session");
    location.reload();
  };
  return (
    <>
      {user?.mayChange === false && <span class="chip">read-only</span>}
      <button type="button" onClick={logOut}>
        Log out
      </button>
    </>
  );
}
