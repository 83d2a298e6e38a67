import { appHostName } from "@drover/lib/marathon/app-host-name";
import { useEffect, useState } from "preact/hooks";
import type { AppRow } from "../../live/rows";
import type { TrafficRate } from "../../live/traffic-rate";
import { idPath } from "../api";
import { capitalize } from "../components/format";
import { Facts, Section } from "../components/page-parts";
import { Plot, plottedValues } from "../components/plot";
import { subscribe } from "../subscribe";
import { HostName } from "./address";

/** An app's name in mesos-dns. */
export const dnsName = (id: string): string => appHostName(id, "marathon.mesos");

/** The `name:port` pairs at which other apps connect. */
export function InternalAddresses({ row: { id, ports } }: { row: AppRow }) {
  return ports.map((port) => (
    <div key={port}>
      <code>
        <HostName name={`${dnsName(id)}:${port}`} />
      </code>
    </div>
  ));
}

/** How to connect to an app, its routing warnings, and its traffic. */
export function Routes({ row }: { row: AppRow }) {
  const { id, ports, routeNotes = [] } = row;
  const notes = routeNotes.map((note) => (
    <p key={note} class="notice tone-warn">
      {capitalize(note)}
    </p>
  ));
  if (ports.length === 0 && !row.address && notes.length === 0) return null;
  const service = dnsName(id)
    .replace(/\.marathon\.mesos$/, "")
    .replaceAll(".", "-");
  return (
    <Section title="Networking">
      {notes}
      {ports.length > 0 && (
        <Facts
          facts={{
            "From other apps": <InternalAddresses row={row} />,
            "Service ports": `${ports.join(", ")} on every machine`,
            "DNS A record": <code>{dnsName(id)}</code>,
            "DNS SRV record": <code>_{service}._tcp.marathon.mesos</code>,
          }}
        />
      )}
      {row.address && <Traffic id={id} />}
    </Section>
  );
}

/** The app's traffic through the ingress proxies since the page was opened. */
function Traffic({ id }: { id: string }) {
  const [rates, setRates] = useState<readonly TrafficRate[]>([]);
  useEffect(
    () =>
      subscribe(`traffic/${idPath(id)}`, {
        onMessage: (rate) => setRates((known) => [...known, rate as TrafficRate].slice(-plottedValues)),
      }),
    [id],
  );
  return (
    <div class="tiles">
      <Plot label="requests/s" values={rates.map(({ requests }) => requests)} />
      <Plot label="errors/s" values={rates.map(({ errors }) => errors)} />
      <Plot label="ms to first byte" values={rates.map(({ answerMs }) => answerMs)} />
    </div>
  );
}
