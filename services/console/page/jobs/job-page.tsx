import { useState } from "preact/hooks";
import { definitionOf } from "../../definition";
import type { JobRow } from "../../live/rows";
import { call } from "../api";
import { Outcome, useAction } from "../components/action";
import { Badge } from "../components/badge";
import { ConfirmButton } from "../components/confirm-button";
import { DefinitionEditor } from "../components/definition-editor";
import { DefinitionView } from "../components/definition-view";
import { useFetch } from "../components/fetch";
import { count, formatResources } from "../components/format";
import { IfCanWrite } from "../components/if-can-write";
import { Empty, Facts, Links, PageHeader, Section } from "../components/page-parts";
import { ReasonNotices } from "../components/reasons";
import { formatElapsed } from "../components/time";
import { useRows, useTable } from "../live";
import { linkToJob } from "../route";
import { CurrentRuns, DisableSwitch, LastRun, RunNow, Trigger } from "./job-parts";
import { jobStatus } from "./job-status";
import { Runs } from "./runs";

/** The fields of a Chronos job that the page shows. */
interface JobDefinition {
  command: string;
  cpus: number;
  mem: number;
  container?: { image?: string };
}

export function JobPage({ name }: { name: string }) {
  const jobs = useTable("jobs");
  const job = jobs?.get(name);
  const action = useAction();
  const path = `jobs/${encodeURIComponent(name)}`;
  return (
    <>
      <PageHeader title={name} status={job && <Badge {...jobStatus(job)} />}>
        {job && (
          <IfCanWrite>
            <RunNow name={name} action={action} />
            <DisableSwitch job={job} action={action} />
            <ConfirmButton
              label="Remove"
              question={`Remove ${name}?`}
              confirmLabel="Remove job"
              onConfirm={() => action.run(() => call("DELETE", path), "Job removed.")}
            >
              This deletes its definition and its history.
            </ConfirmButton>
          </IfCanWrite>
        )}
      </PageHeader>
      <Outcome action={action} />
      {job ? (
        <>
          <ReasonNotices row={job} />
          <CurrentRuns job={job} action={action} />
          <JobDetails job={job} path={path} />
        </>
      ) : (
        <Empty>{jobs ? "This job does not exist." : "Waiting for Chronos…"}</Empty>
      )}
    </>
  );
}

function JobDetails({ job, path }: { job: JobRow; path: string }) {
  const [saves, setSaves] = useState(0);
  const { value: definition } = useFetch<JobDefinition>(path, `${JSON.stringify(job)} ${saves}`);
  const [edited, setEdited] = useState<string>();
  const opening = useAction();
  // The definition on screen may be stale, because most of its fields cause no live update.
  const edit = () => opening.run(async () => setEdited(definitionOf("job", await call<object>("GET", path))), "");
  const save = async (changed: object) => {
    await call("POST", "jobs", changed);
    setSaves((last) => last + 1);
  };
  const children = useRows("jobs").flatMap(({ name, parents }) => (parents.includes(job.name) ? name : []));
  const image = definition?.container?.image;
  return (
    <>
      <Facts
        facts={{
          Schedule: <Trigger job={job} />,
          "Last run": <LastRun job={job} />,
          Totals: `${job.successes} succeeded, ${job.failures} failed`,
          Resources: definition && formatResources(definition.cpus, definition.mem),
          Timeout: job.timeoutSeconds ? formatElapsed(job.timeoutSeconds * 1000) : undefined,
          Image: image && <code>{image}</code>,
          Command: definition?.command && (
            <code class="clamp" title={definition.command}>
              {definition.command}
            </code>
          ),
          [`Triggers ${count(children.length, "job")}`]: children.length > 0 && (
            <Links names={children} hrefOf={linkToJob} />
          ),
        }}
      />
      <Runs job={job} path={`${path}/runs`} />
      <Section title="Definition">
        {edited === undefined ? (
          definition && <DefinitionView text={definitionOf("job", definition)} onEdit={edit} />
        ) : (
          <DefinitionEditor
            kind="job"
            initial={edited}
            button="Save"
            submit={save}
            done="Job saved."
            onClose={() => setEdited(undefined)}
          />
        )}
        <Outcome action={opening} />
      </Section>
    </>
  );
}
