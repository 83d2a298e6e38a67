import type { BackupRow } from "../../live/rows";
import type { Status } from "../../live/task-states";
import { Ago } from "../components/ago";
import { Badge } from "../components/badge";
import { Empty, Facts, Section } from "../components/page-parts";
import { useCluster, useRows } from "../live";

export function backupStatus({ status }: BackupRow): Status {
  if (!status) return { label: "unknown", tone: "warn" };
  if (status.overdue) return { label: "overdue", tone: "bad" };
  if (status.failure) return { label: "failed", tone: "bad" };
  return { label: status.running ? "running" : "on schedule", tone: "good" };
}

/** The backup schedule and the last good backup. */
export function Backups() {
  const [row] = useRows("backups");
  const status = row?.status;
  return (
    <Section title="Backups">
      {useCluster()?.hasBackups === false && (
        <Empty>
          No backups are scheduled. Set <code>drover:backup</code> in the environment file.
        </Empty>
      )}
      {row?.warnings.map((warning) => (
        <p key={warning} class="notice tone-warn">
          {warning}
        </p>
      ))}
      {status && (
        <Facts
          facts={{
            Status: <Badge {...backupStatus(row)} />,
            "Last good backup": status.last ? (
              <>
                <Ago time={status.last.createdAt} /> <small>{status.last.id}</small>
              </>
            ) : (
              "None yet"
            ),
            Schedule: (
              <>
                <code>{status.schedule}</code>{" "}
                <small>
                  due <Ago time={status.dueAt} />
                </small>
              </>
            ),
            Repository: <code>{status.repository}</code>,
          }}
        />
      )}
    </Section>
  );
}
