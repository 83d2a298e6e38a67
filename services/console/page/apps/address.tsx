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

/**
 * A host name or an image's name. It wraps after its dots and slashes, and not inside its port.
 * @param isCompact also wraps on a wide screen
 */
export function HostName({ name, isCompact }: { name: string; isCompact?: boolean }) {
  // A digest has no place to wrap, and would widen its table.
  const parts = name.split(/(?<=[./@])/).flatMap((part) => part.match(/.{1,24}/g) ?? []);
  return (
    <span class={isCompact ? undefined : "host"}>{parts.flatMap((part, index) => [part, <wbr key={index} />])}</span>
  );
}

/** An app's own address and its virtual hosts. */
export function Addresses({ row: { address, furtherAddresses } }: { row: AppRow }) {
  return [address, ...furtherAddresses].map((each) => (
    <div key={each}>
      <Address address={each} />
    </div>
  ));
}
