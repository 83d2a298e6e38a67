import { type LogEntry, logQuery, type Stream, streams } from "@drover/lib/mesos/logs/entry";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { apiUrl } from "../api";
import { count } from "../components/format";
import { highlight, parseAnsi, type Segment } from "./segments";

/** The page keeps this many lines. The download has all. */
export const maxLines = 1_000;

const instanceColors = ["blue", "magenta", "cyan", "yellow"];

/** A line or a notice, ready to be shown. */
export interface Row {
  key: number;
  source: string;
  /** Absent for a notice. */
  stream?: Stream;
  timeMs?: number;
  segments: readonly Segment[];
}

let nextKey = 0;

export function rowOf(entry: LogEntry): Row {
  const { source = "" } = entry;
  if ("notice" in entry) return { key: nextKey++, source, segments: parseAnsi(entry.notice) };
  return { key: nextKey++, source, stream: entry.stream, timeMs: entry.timeMs, segments: parseAnsi(entry.text) };
}

interface LogViewProps {
  /** Names the log for assistive technology. */
  label: string;
  /** The route of the log, relative to `/api/`. */
  path: string;
  rows: readonly Row[];
  /** Shown while there are no rows. */
  placeholder: string;
  showsSources?: boolean;
  /** Undefined for both. */
  stream: Stream | undefined;
  onStream(stream: Stream | undefined): void;
}

/** A log with its search, stream switch, timestamps and download. It scrolls along unless the user has scrolled up. */
export function LogView({ label, path, rows, placeholder, showsSources = false, stream, onStream }: LogViewProps) {
  const [query, setQuery] = useState("");
  const [timestamps, setTimestamps] = useState(false);
  const box = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  const onScroll = () => {
    const { scrollTop = 0, scrollHeight = 0, clientHeight = 0 } = box.current ?? {};
    isAtEnd.current = scrollTop + clientHeight > scrollHeight - 20;
  };
  useLayoutEffect(() => {
    if (isAtEnd.current) box.current?.scrollTo(0, box.current.scrollHeight);
  }, [rows, query, timestamps]);
  const sources = [...new Set(rows.map(({ source }) => source))].filter(Boolean).sort();
  const colorOf = (source: string) => instanceColors[sources.indexOf(source) % instanceColors.length];
  const shown = search(rows, query, showsSources);
  const download = apiUrl(`${path}?${logQuery({ lines: Infinity, follow: false, stream, timestamps })}&format=text`);
  const lacksTimes = timestamps && rows.some((row) => row.stream && row.timeMs === undefined);
  return (
    <>
      <div class="search">
        <input
          type="search"
          aria-label={`Search the ${label.toLowerCase()}`}
          placeholder={`Search the ${label.toLowerCase()}`}
          value={query}
          onInput={({ currentTarget }) => setQuery(currentTarget.value)}
        />
        <select
          aria-label={`Streams in the ${label.toLowerCase()}`}
          value={stream ?? ""}
          onChange={({ currentTarget }) => onStream(streams.find((each) => each === currentTarget.value))}
        >
          <option value="">stdout and stderr</option>
          {streams.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
        <label class="log-option">
          <input type="checkbox" checked={timestamps} onChange={() => setTimestamps(!timestamps)} /> Timestamps
        </label>
        <a href={download.href} download="log.txt">
          Download all lines
        </a>
        <output aria-live="off">
          {query && `${shown.length} of ${count(rows.length, "line")}`}
          {lacksTimes && " Tasks that an earlier release started have no timestamps."}
        </output>
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users need the focus to scroll */}
      <pre ref={box} class="code" role="log" aria-live="off" aria-label={label} tabIndex={0} onScroll={onScroll}>
        {shown.length === 0 && <span class="hint">{rows.length === 0 ? placeholder : "No line matches."}</span>}
        {!query && rows.length >= maxLines && <div class="hint">Earlier lines are in the download.</div>}
        {shown.map(({ key, source, stream, timeMs, segments }) => (
          <div key={key} class={`log-${stream ?? "notice"}`} title={stream}>
            {timestamps && timeMs !== undefined && <span class="hint">{new Date(timeMs).toISOString()} </span>}
            {showsSources && source && <span class={`ansi-${colorOf(source)}`}>{source} </span>}
            <StyledText segments={segments} />
          </div>
        ))}
      </pre>
    </>
  );
}

/** The rows that contain `query` in their text or in the name of their source. */
function search(rows: readonly Row[], query: string, searchesSources: boolean): Row[] {
  return rows.flatMap((row) => {
    const segments = highlight(row.segments, query);
    if (segments) return { ...row, segments };
    return searchesSources && row.source.includes(query) ? row : [];
  });
}

/** Renders log segments as text nodes. */
function StyledText({ segments }: { segments: readonly Segment[] }) {
  return segments.map(({ text, classes, isMatch }, index) => {
    if (isMatch) return <mark key={index}>{text}</mark>;
    return classes ? (
      <span key={index} class={classes}>
        {text}
      </span>
    ) : (
      text
    );
  });
}
