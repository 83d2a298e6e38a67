import type { ComponentChildren } from "preact";

interface TableProps {
  /** The accessible name. */
  label: string;
  headings: readonly string[];
  /** The rows. */
  children: ComponentChildren;
}

export function Table({ label, headings, children }: TableProps) {
  return (
    <table aria-label={label}>
      <thead>
        <tr>
          {headings.map((heading) => (
            <th key={heading} scope="col">
              {heading}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  );
}
