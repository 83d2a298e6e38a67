import type { DeploymentRow } from "../../live/rows";
import { call } from "../api";
import { Outcome, useAction } from "../components/action";
import { Ago } from "../components/ago";
import { IfCanWrite } from "../components/if-can-write";
import { useRows } from "../live";
import { linkToApp } from "../route";

/** The running deployments. @param app shows only those that affect this app */
export function Deployments({ app }: { app?: string }) {
  const rows = useRows("deployments").filter(({ apps }) => !app || apps.includes(app));
  const action = useAction();
  const rollBack = ({ id }: DeploymentRow) =>
    action.run(() => call("DELETE", `deployments/${id}`), "Rollback started.");
  return (
    <section aria-label="Deployments">
      {rows.map((row) => (
        <p key={row.id} class="notice tone-info actions">
          {row.actions.length === 0 && "Starting a deployment"}
          {row.actions.map(({ verb, app }) => (
            <span key={app}>
              {verb} <a href={linkToApp(app)}>{app.slice(1)}</a>
            </span>
          ))}
          <small>
            {row.apps.length > 1 && `step ${Math.max(1, row.step)} of ${row.steps}, `}for{" "}
            <Ago time={row.startedAt} asDuration />
          </small>
          <IfCanWrite>
            <button type="button" onClick={() => rollBack(row)}>
              Roll back
            </button>
          </IfCanWrite>
        </p>
      ))}
      <Outcome action={action} />
    </section>
  );
}
