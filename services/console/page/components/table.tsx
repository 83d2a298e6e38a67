import type { ComponentChildren } from "preact";

interface TableProps {
  /** The accessible name. */
  label: string;
  headings: readonly ComponentChildren[];
  /** The rows. */
  children: ComponentChildren;
}

export function Table({ label, headings, children }: TableProps) {
  return (
    <table aria-label={label}>
      <thead>
        <tr>
          {headings.map((heading, column) => (
            <th key={column} scope="col">
              {heading}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  );
}
