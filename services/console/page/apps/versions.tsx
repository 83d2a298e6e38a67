import type { Difference } from "@drover/lib/definitions/diff";
import type { App } from "@drover/lib/marathon/types";
import { useState } from "preact/hooks";
import { call, idPath } from "../api";
import { type Action, Outcome, useAction } from "../components/action";
import { Ago, When } from "../components/ago";
import { Badge } from "../components/badge";
import { ConfirmButton } from "../components/confirm-button";
import { useFetch } from "../components/fetch";
import { IfCanWrite } from "../components/if-can-write";
import { CodeBlock, Section } from "../components/page-parts";
import { Table } from "../components/table";

const step = 5;

/** An app's versions, what changed in each, and rollback. */
export function Versions({ app }: { app: App }) {
  const { value: versions = [], error } = useFetch<string[]>(`versions/${idPath(app.id)}`, app.version);
  const [shown, setShown] = useState(step);
  const action = useAction();
  return (
    <Section title="Versions">
      {error && <p class="error">{error.message}</p>}
      <Table label="versions" headings={["Version", "Deployed", "Diff", "Status"]}>
        {versions.slice(0, shown).map((version, index) => (
          <Version key={version} app={app} version={version} previous={versions[index + 1]} action={action} />
        ))}
      </Table>
      {versions.length > shown && (
        <button type="button" class="more" onClick={() => setShown(shown + step)}>
          Show older versions
        </button>
      )}
      <Outcome action={action} />
    </Section>
  );
}

interface VersionProps {
  app: App;
  version: string;
  previous: string | undefined;
  action: Action;
}

function Version({ app: { id, version: current }, version, previous, action }: VersionProps) {
  const [open, setOpen] = useState<string>();
  const isCurrent = version === current;
  const diffs = [
    ...(previous ? [{ label: "Changes", from: previous, title: "Changes from the previous version" }] : []),
    ...(isCurrent ? [] : [{ label: "Preview rollback", from: current, title: "Changes that a rollback would make" }]),
  ];
  const diff = diffs.find(({ label }) => label === open);
  const rollBack = () => action.run(() => call("PUT", `apps/${idPath(id)}`, { version }), "Rollback started.");
  return (
    <>
      <tr>
        <th scope="row">
          <code>{version}</code>
        </th>
        <td>
          <When time={version} />
        </td>
        <td>
          <div class="actions">
            {diffs.length === 0 && "–"}
            {diffs.map(({ label }) => (
              <button
                key={label}
                type="button"
                class="link"
                aria-expanded={label === open}
                onClick={() => setOpen(label === open ? undefined : label)}
              >
                {label}
              </button>
            ))}
          </div>
        </td>
        <td>
          {isCurrent ? (
            <Badge label="current" tone="good" />
          ) : (
            <IfCanWrite>
              <ConfirmButton
                label="Roll back"
                question={`Roll back ${id.slice(1)}?`}
                confirmLabel="Deploy this version"
                onConfirm={rollBack}
              >
                This deploys the definition from <Ago time={version} /> again, including its number of instances.
              </ConfirmButton>
            </IfCanWrite>
          )}
        </td>
      </tr>
      {diff && (
        <tr class="expanded">
          <td colSpan={4}>
            <Diff key={diff.from} id={id} from={diff.from} to={version} title={diff.title} />
          </td>
        </tr>
      )}
    </>
  );
}

function Diff({ id, from, to, title }: Record<"id" | "from" | "to" | "title", string>) {
  const { value: changes, error } = useFetch<Difference[]>(`diff/${idPath(id)}?${new URLSearchParams({ from, to })}`);
  const note = error?.message ?? (changes ? changes.length === 0 && "The definitions are identical." : "Loading…");
  return (
    <figure class="diff" aria-label={title}>
      <figcaption>{title}</figcaption>
      <CodeBlock>
        {note && <span class="hint">{note}</span>}
        {changes?.map(({ field, before, after }) => (
          <div key={field}>
            {before !== undefined && <del>{`- ${field}: ${JSON.stringify(before)}`}</del>}
            {after !== undefined && <ins>{`+ ${field}: ${JSON.stringify(after)}`}</ins>}
          </div>
        ))}
      </CodeBlock>
    </figure>
  );
}
