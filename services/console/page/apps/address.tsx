import type { AppRow } from "../../live/rows";

/** A link if browsers can open the address, and plain text otherwise. */
export function Address({ address }: { address?: string }) {
  if (!address?.startsWith("https://")) return <>{address ?? "–"}</>;
  return <a href={address}>{address.replace("https://", "")}</a>;
}

/** An app's own address and its virtual hosts. */
export function Addresses({ row: { address, furtherAddresses } }: { row: AppRow }) {
  return [address, ...furtherAddresses].map((each) => (
    <div key={each}>
      <Address address={each} />
    </div>
  ));
}
