import type { ComponentChildren } from "preact";

interface PageHeaderProps {
  title: string;
  /** Shown next to the title. */
  status?: ComponentChildren;
  /** Buttons, on the right. */
  children?: ComponentChildren;
}

export function PageHeader({ title, status, children }: PageHeaderProps) {
  return (
    <div class="page-header">
      <h1>{title}</h1>
      {status}
      <div class="actions">{children}</div>
    </div>
  );
}

/** A landmark with a heading. */
export function Section({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

/** Stands in for a list that is empty or still loading. */
export function Empty({ children }: { children: ComponentChildren }) {
  return <p class="empty">{children}</p>;
}

/** A card of labelled values. Entries without a value are omitted. */
export function Facts({ facts }: { facts: Record<string, ComponentChildren> }) {
  const entries = Object.entries(facts).filter(([, value]) => value || value === 0);
  return (
    <dl class="facts card">
      {entries.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** Links, separated by commas. */
export function Links({ names, hrefOf }: { names: readonly string[]; hrefOf: (name: string) => string }) {
  return names.map((name, index) => (
    <span key={name}>
      {index > 0 && ", "}
      <a href={hrefOf(name)}>{name}</a>
    </span>
  ));
}

/** Preformatted text that scrolls, also by keyboard. */
export function CodeBlock({ children }: { children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users need the focus to scroll
    <pre class="code" tabIndex={0}>
      {children}
    </pre>
  );
}
