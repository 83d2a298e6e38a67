import type { AppRow } from "../../live/rows";

/** A link if browsers can open the address, and plain text otherwise. */
export function Address({ address }: { address?: string }) {
  if (!address?.startsWith("https://")) return <>{address ?? "–"}</>;
  return (
    <a href={address}>
      <HostName name={address.replace("https://", "")} />
    </a>
  );
}

/** A host name that wraps after its dots, and not inside its port. */
export function HostName({ name }: { name: string }) {
  return <span class="host">{name.split(/(?<=\.)/).flatMap((label, index) => [label, <wbr key={index} />])}</span>;
}

/** An app's own address and its virtual hosts. */
export function Addresses({ row: { address, furtherAddresses } }: { row: AppRow }) {
  return [address, ...furtherAddresses].map((each) => (
    <div key={each}>
      <Address address={each} />
    </div>
  ));
}
