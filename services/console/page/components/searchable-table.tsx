import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Table } from "./table";

/** Thousands of rows would make the page slow, so they are shown in steps. */
const defaultStep = 100;

interface SearchableTableProps<Row> {
  /** The plural noun for the rows. */
  items: string;
  rows: readonly Row[];
  /** The text that the search matches. */
  textOf: (row: Row) => string;
  headings: readonly string[];
  /** How many rows are shown at first, and added by each click. */
  step?: number;
  children: (row: Row) => ComponentChildren;
}

/** A table with a search box and a "Show more" button. */
export function SearchableTable<Row>({
  items,
  rows,
  textOf,
  headings,
  step = defaultStep,
  children,
}: SearchableTableProps<Row>) {
  const [query, setQuery] = useState("");
  const [shown, setShown] = useState(step);
  const found = query ? rows.filter((row) => textOf(row).toLowerCase().includes(query.toLowerCase())) : rows;
  const label = `Search ${items}`;
  return (
    <>
      {(rows.length > 10 || query) && (
        <div class="search">
          <input
            type="search"
            aria-label={label}
            placeholder={label}
            value={query}
            onInput={({ currentTarget }) => setQuery(currentTarget.value)}
          />
          <output aria-live="polite">{query && `${found.length} of ${rows.length}`}</output>
        </div>
      )}
      <Table label={items} headings={headings}>
        {found.slice(0, shown).map(children)}
      </Table>
      {found.length > shown && (
        <button type="button" class="more" onClick={() => setShown(shown + step)}>
          Show more ({shown} of {found.length})
        </button>
      )}
    </>
  );
}
