import type { Pod } from "@drover/lib/marathon/pod-types";
import { currentHistory, type Service } from "@drover/lib/marathon/services";
import type { HealthCheck } from "@drover/lib/marathon/types";
import type { AppRow } from "../../live/rows";
import { Ago, When } from "../components/ago";
import { formatMb, formatResources } from "../components/format";
import { Facts } from "../components/page-parts";
import { Addresses } from "./address";

/** "HTTP /health" */
export function describeCheck({ protocol, path, command }: HealthCheck): string {
  return [protocol, path ?? command?.value].filter(Boolean).join(" ");
}

const list = (items: readonly string[]) => items.length > 0 && items.map((item) => <div key={item}>{item}</div>);

/** The main settings of an app or a pod. */
export function AppFacts({ app, row }: { app: Service; row: AppRow }) {
  const { cpus, mem, disk, healthChecks, constraints, versionInfo, version } = app;
  const command = app.cmd ?? app.args?.join(" ");
  const containers = (app.pod?.spec as Pod | undefined)?.containers ?? [];
  const failures = currentHistory(app);
  return (
    <Facts
      facts={{
        Image: row.image ? <code>{row.image}</code> : "None",
        Containers: list(
          containers.map(({ name, resources }) => `${name}: ${formatResources(resources.cpus, resources.mem)}`),
        ),
        "Per instance": `${formatResources(cpus, mem)}${disk > 0 ? `, ${formatMb(disk)} disk` : ""}`,
        Address: row.address && <Addresses row={row} />,
        "Last changed": <When time={versionInfo?.lastConfigChangeAt ?? version} />,
        Restarts: failures && (
          <>
            {failures.count}, the first <Ago time={failures.since} />
          </>
        ),
        Command: command && (
          <code class="clamp" title={command}>
            {command}
          </code>
        ),
        "Health check": list(healthChecks.map((check) => `${describeCheck(check)}, every ${check.intervalSeconds} s`)),
        Constraints: list(constraints.map((constraint) => constraint.join(" "))),
        Volumes: row.volumes && <a href="#/volumes">{row.volumes.join(", ")}</a>,
      }}
    />
  );
}
