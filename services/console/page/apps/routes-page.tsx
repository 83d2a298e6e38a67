import { Empty, PageHeader } from "../components/page-parts";
import { ReasonLine } from "../components/reasons";
import { SearchableTable } from "../components/searchable-table";
import { useTable } from "../live";
import { linkToApp } from "../route";
import { Addresses } from "./address";
import { dnsName, InternalAddresses } from "./routes";

/** The host names and ports that the route controller serves. */
export function RoutesPage() {
  const apps = useTable("apps");
  const rows = [...(apps?.values() ?? [])]
    .filter(({ ports, address }) => ports.length > 0 || address)
    .sort((a, b) => a.id.localeCompare(b.id));
  return (
    <>
      <PageHeader title="Routes" />
      {rows.length === 0 ? (
        <Empty>{apps ? "No app or pod is served." : "Waiting for Marathon…"}</Empty>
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
                <ReasonLine row={row} />
              </th>
              <td>
                <Addresses row={row} />
              </td>
              <td>
                <InternalAddresses row={row} />
              </td>
            </tr>
          )}
        </SearchableTable>
      )}
    </>
  );
}
