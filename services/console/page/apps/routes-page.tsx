import { Empty, PageHeader } from "../components/page-parts";
import { SearchableTable } from "../components/searchable-table";
import { useTable } from "../live";
import { linkToApp } from "../route";
import { Addresses } from "./address";
import { dnsName, InternalAddresses } from "./routes";

/** The host names and ports of all apps. */
export function RoutesPage() {
  const apps = useTable("apps");
  const rows = [...(apps?.values() ?? [])]
    .filter(({ ports }) => ports.length > 0)
    .sort((a, b) => a.id.localeCompare(b.id));
  return (
    <>
      <PageHeader title="Routes" />
      {rows.length === 0 ? (
        <Empty>{apps ? "No app has a port." : "Waiting for Marathon…"}</Empty>
      ) : (
        <SearchableTable
          items="routes"
          rows={rows}
          textOf={({ id, address, furtherAddresses, ports }) =>
            [id, address, ...furtherAddresses, dnsName(id), ...ports].join(" ")
          }
          headings={["App", "From outside", "From other apps"]}
        >
          {(row) => (
            <tr key={row.id}>
              <th scope="row">
                <a href={linkToApp(row.id)}>{row.id.slice(1)}</a>
              </th>
              <td class="wrap">
                <Addresses row={row} />
              </td>
              <td class="wrap">
                <InternalAddresses row={row} />
              </td>
            </tr>
          )}
        </SearchableTable>
      )}
    </>
  );
}
