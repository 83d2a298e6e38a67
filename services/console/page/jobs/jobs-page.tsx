import { Outcome, useAction } from "../components/action";
import { Badge } from "../components/badge";
import { IfCanWrite } from "../components/if-can-write";
import { Empty, PageHeader } from "../components/page-parts";
import { ReasonLine } from "../components/reasons";
import { SearchableTable } from "../components/searchable-table";
import { useCanWrite, useTable } from "../live";
import { linkToJob } from "../route";
import { LastRun, RunNow, Trigger } from "./job-parts";
import { jobStatus } from "./job-status";
import { jobTree } from "./job-tree";

export function JobsPage() {
  const jobs = useTable("jobs");
  const canWrite = useCanWrite();
  const action = useAction();
  const rows = jobTree(jobs?.values() ?? []);
  return (
    <>
      <PageHeader title="Jobs">
        <IfCanWrite>
          <a class="button primary" href="#/new-job">
            New job
          </a>
        </IfCanWrite>
      </PageHeader>
      <Outcome action={action} />
      {rows.length === 0 ? (
        <Empty>{jobs ? "No jobs yet." : "Waiting for Chronos…"}</Empty>
      ) : (
        <SearchableTable
          items="jobs"
          rows={rows}
          textOf={({ job }) => job.name}
          headings={["Name", "Schedule", "Last run", "Status", ...(canWrite ? ["Action"] : [])]}
        >
          {({ job, depth }) => (
            <tr key={job.name}>
              <th scope="row" class="branch" style={{ "--depth": String(depth) }}>
                <a href={linkToJob(job.name)}>{job.name}</a>
                <ReasonLine row={job} />
              </th>
              <td>
                <Trigger job={job} />
              </td>
              <td>
                <LastRun job={job} />
              </td>
              <td>
                <Badge {...jobStatus(job)} />
              </td>
              {canWrite && (
                <td>
                  <RunNow name={job.name} action={action} />
                </td>
              )}
            </tr>
          )}
        </SearchableTable>
      )}
    </>
  );
}
