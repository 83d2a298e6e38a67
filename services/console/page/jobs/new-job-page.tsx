import { call } from "../api";
import { DefinitionEditor } from "../components/definition-editor";
import { PageHeader } from "../components/page-parts";
import { linkToJob } from "../route";

/** Runs now, and then every hour. */
const example = {
  name: "hello",
  command: "echo Hello",
  schedule: "R//PT1H",
  cpus: 0.1,
  mem: 32,
};

export function NewJobPage() {
  const create = async (definition: object) => {
    await call("POST", "jobs", definition);
    location.hash = linkToJob((definition as typeof example).name);
  };
  return (
    <>
      <PageHeader title="New job" />
      <p class="hint">
        Enter a Chronos job in JSON or YAML. The <code>schedule</code> is an ISO 8601 interval or a cron expression. To
        run after other jobs, list them in <code>parents</code> instead.
      </p>
      <DefinitionEditor
        kind="job"
        initial={JSON.stringify(example, null, 2)}
        button="Create job"
        submit={create}
        done="Job created."
      />
    </>
  );
}
