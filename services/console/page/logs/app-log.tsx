import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { idPath } from "../api";
import { count } from "../components/format";
import { Section } from "../components/page-parts";
import { subscribe } from "../subscribe";
import { highlight, parseAnsi, type Segment } from "./segments";
import { StyledText } from "./styled-text";

const maxLines = 1_000;

const instanceColors = ["blue", "magenta", "cyan", "yellow"];

interface Line {
  number: number;
  instance: string;
  segments: readonly Segment[];
}

/** Follows the output of all instances, starting with their last lines. */
function useLog(id: string): readonly Line[] {
  const [lines, setLines] = useState<readonly Line[]>([]);
  useEffect(() => {
    let number = 0;
    let isReconnect = true;
    return subscribe(`log/${idPath(id)}`, {
      // The server sends the last lines again.
      onOpen: () => {
        isReconnect = true;
      },
      onMessage: (message) => {
        const added = String(message)
          .split("\n")
          .slice(0, -1)
          .map((line) => {
            const [, instance = "", text = line] = /^(\S+) \| (.*)$/s.exec(line) ?? [];
            return { number: number++, instance, segments: parseAnsi(text) };
          });
        const replaces = isReconnect;
        isReconnect = false;
        setLines((known) => [...(replaces ? [] : known), ...added].slice(-maxLines));
      },
    });
  }, [id]);
  return lines;
}

/** The lines that contain `query` in their text or instance name. */
function search(lines: readonly Line[], query: string): Line[] {
  return lines.flatMap((line) => {
    const segments = highlight(line.segments, query);
    if (segments) return { ...line, segments };
    return line.instance.includes(query) ? line : [];
  });
}

/** The merged log of an app's instances. It scrolls along unless the user has scrolled up. */
export function AppLog({ id }: { id: string }) {
  const lines = useLog(id);
  const [query, setQuery] = useState("");
  const box = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  const onScroll = () => {
    const { scrollTop = 0, scrollHeight = 0, clientHeight = 0 } = box.current ?? {};
    isAtEnd.current = scrollTop + clientHeight > scrollHeight - 20;
  };
  useLayoutEffect(() => {
    if (isAtEnd.current) box.current?.scrollTo(0, box.current.scrollHeight);
  }, [lines, query]);
  const instances = [...new Set(lines.map(({ instance }) => instance))].sort();
  const colorOf = (instance: string) => instanceColors[instances.indexOf(instance) % instanceColors.length];
  const shown = search(lines, query);
  return (
    <Section title="Log">
      <div class="search">
        <input
          type="search"
          aria-label="Search the log"
          placeholder="Search the log"
          value={query}
          onInput={({ currentTarget }) => setQuery(currentTarget.value)}
        />
        <output aria-live="off">{query && `${shown.length} of ${count(lines.length, "line")}`}</output>
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users need the focus to scroll */}
      <pre ref={box} class="code" role="log" aria-live="off" aria-label="Log" tabIndex={0} onScroll={onScroll}>
        {shown.length === 0 && <span class="hint">{lines.length === 0 ? "No output yet." : "No line matches."}</span>}
        {shown.map(({ number, instance, segments }) => (
          <div key={number}>
            <span class={`ansi-${colorOf(instance)}`}>{instance}</span> <StyledText segments={segments} />
          </div>
        ))}
      </pre>
    </Section>
  );
}
