import { useState } from "preact/hooks";
import type { FilePart, SandboxEntry } from "../../tasks/task-row";
import { Timestamp } from "../components/ago";
import { useFetch, useTicks } from "../components/fetch";
import { capitalize, formatBytes } from "../components/format";
import { CodeBlock, Empty, Section } from "../components/page-parts";
import { SearchableTable } from "../components/searchable-table";

const everyMs = 10_000;

interface SandboxProps {
  /** The task's path in the API. */
  taskPath: string;
  /** The directory that is shown first. */
  start: string;
  /** The task's state. The listing is read again when it changes. */
  state: string;
}

interface Location {
  path: string;
  isFile: boolean;
}

/** A browser for the files in a task's sandbox. */
export function Sandbox({ taskPath, start, state }: SandboxProps) {
  const [{ path, isFile }, setLocation] = useState<Location>({ path: start, isFile: false });
  const [hasMoved, setHasMoved] = useState(false);
  const go = (location: Location) => {
    setLocation(location);
    setHasMoved(true);
  };
  const names = path === "" ? [] : path.split("/");
  const query = new URLSearchParams({ path });
  return (
    <Section title="Sandbox files">
      <p class="breadcrumbs">
        {["sandbox", ...names].slice(0, -1).map((name, depth) => (
          <span key={depth}>
            <button
              type="button"
              class="link"
              onClick={() => go({ path: names.slice(0, depth).join("/"), isFile: false })}
            >
              {name}
            </button>
            {" / "}
          </span>
        ))}
        {/* The clicked button is gone, so the focus would otherwise return to the top of the page. */}
        <b key={path} tabIndex={-1} ref={hasMoved ? focus : undefined}>
          {names.at(-1) ?? "sandbox"}
        </b>
      </p>
      {isFile ? (
        <TextFile key={path} url={`${taskPath}/file?${query}`} />
      ) : (
        <Directory
          key={path}
          url={`${taskPath}/files?${query}`}
          state={state}
          onOpen={({ name, type }) => go({ path: [...names, name].join("/"), isFile: type === "file" })}
        />
      )}
    </Section>
  );
}

const focus = (element: HTMLElement | null) => element?.focus();

function Directory({ url, state, onOpen }: { url: string; state: string; onOpen: (entry: SandboxEntry) => void }) {
  const { value: entries, error } = useFetch<SandboxEntry[]>(url, `${state} ${useTicks(everyMs)}`);
  if (error || !entries?.length) return <Empty>{error?.message ?? (entries ? "No files." : "Loading…")}</Empty>;
  return (
    <SearchableTable items="files" rows={entries} textOf={({ name }) => name} headings={["Name", "Size", "Modified"]}>
      {(entry) => {
        const { name, type, size, modifiedAt, withheld } = entry;
        return (
          <tr key={name}>
            <th scope="row">
              {withheld ? (
                <>
                  {name} <small>{capitalize(`not shown: ${withheld}`)}</small>
                </>
              ) : (
                <button type="button" class="link" onClick={() => onOpen(entry)}>
                  {type === "directory" ? `${name}/` : name}
                </button>
              )}
            </th>
            <td class="nowrap">{type === "file" ? formatBytes(size) : "–"}</td>
            <td>
              <Timestamp time={modifiedAt} />
            </td>
          </tr>
        );
      }}
    </SearchableTable>
  );
}

/** Shows a file one part at a time, so that a large one does not fill the page. */
function TextFile({ url }: { url: string }) {
  const [offsets, setOffsets] = useState([0]);
  const offset = offsets.at(-1) ?? 0;
  const { value: part, error } = useFetch<FilePart>(`${url}&offset=${offset}`);
  if (error || !part) return <Empty>{error?.message ?? "Loading…"}</Empty>;
  const { text, size, nextOffset } = part;
  return (
    <>
      <CodeBlock key={nextOffset}>{text || <span class="hint">Empty</span>}</CodeBlock>
      {(offset > 0 || nextOffset) && (
        <p class="actions">
          <button type="button" disabled={offset === 0} onClick={() => setOffsets(offsets.slice(0, -1))}>
            Previous part
          </button>
          <button
            type="button"
            disabled={!nextOffset}
            onClick={() => nextOffset && nextOffset > offset && setOffsets([...offsets, nextOffset])}
          >
            Next part
          </button>
          <small>
            {formatBytes(offset)} to {formatBytes(nextOffset ?? size)} of {formatBytes(size)}
          </small>
        </p>
      )}
    </>
  );
}
