import { counter, gauge, type Metric, type Sample } from "@drover/lib/http/metrics";
import type { Zone } from "./answer";

/** By number, as in RFC 1035. */
const rcodeNames = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];

/** `GET /metrics`. @param responses the number of responses sent, by response code */
export function dnsMetrics(zone: Zone | undefined, responses: ReadonlyMap<number, number>): Metric[] {
  const byCode = [...responses].map(([code, count]): Sample => [{ rcode: rcodeNames[code] ?? String(code) }, count]);
  const { a, aaaa, srv } = zone?.records ?? {};
  const names = Object.entries({ A: a, AAAA: aaaa, SRV: srv }).map(([type, all]): Sample => [{ type }, all?.size ?? 0]);
  return [
    counter("drover_mesos_dns_responses_total", "DNS responses by response code.", byCode),
    gauge("drover_mesos_dns_names", "Names with records, by record type.", names),
    gauge("drover_mesos_dns_last_refresh_timestamp_seconds", "When the Mesos state was last read.", zone?.serial),
  ];
}
