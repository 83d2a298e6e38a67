import { FixedOffsetZone, IANAZone, type Zone } from "luxon";

/** Reads an IANA name (`Europe/Berlin`) or an offset in Java's notation (`GMT+2`, `GMT-03:30`); undefined if unknown. */
export function findZone(id: string): Zone | undefined {
  const [, sign, hours, minutes = "0"] = /^GMT([+-])(\d{1,2}):?(\d{2})?$/.exec(id) ?? [];
  if (hours !== undefined && Number(hours) < 24 && Number(minutes) < 60) {
    const offset = Number(hours) * 60 + Number(minutes);
    return FixedOffsetZone.instance(sign === "-" ? -offset : offset);
  }
  return IANAZone.isValidZone(id) ? IANAZone.create(id) : undefined;
}

/** The zone of a stored job. Earlier releases accepted unknown ids and used UTC, so such jobs keep their times. */
export function zoneOf(id: string): Zone {
  return findZone(id) ?? FixedOffsetZone.utcInstance;
}
