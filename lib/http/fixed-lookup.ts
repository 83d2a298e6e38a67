import { isIPv6, type LookupFunction } from "node:net";

/** A `lookup` function that resolves every host name to one address, bypassing DNS. */
export function fixedLookup(address: string): LookupFunction {
  const family = isIPv6(address) ? 6 : 4;
  return (_host, { all }, found) => {
    if (all) found(null, [{ address, family }]);
    else found(null, address, family);
  };
}
