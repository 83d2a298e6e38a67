import { HttpError, json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { absolute, type Zone } from "./answer";
import type { Config } from "./config";
import type { Enumeration } from "./generate";

/** The upstream version whose API this implements. */
export const VERSION = "0.9.4";

export interface Served extends Zone {
  enumeration: Enumeration;
}

/** Upstream's HTTP API. Returns 503 until the first state is read. */
export function httpApi(config: Config, served: () => Served | undefined): Router {
  const current = () => {
    const found = served();
    if (found === undefined) throw new HttpError(503, "the Mesos state has not been read yet");
    return found;
  };
  const router = new Router()
    .on("GET", "/v1/version", () =>
      json({ Service: "Mesos-DNS", Version: VERSION, URL: "https://github.com/mesosphere/mesos-dns" }),
    )
    .on("GET", "/v1/config", () => json(config.shown))
    .on("GET", "/v1/hosts/:host", ({ params }) => json(hosts(current(), params.host ?? "")))
    .on("GET", "/v1/hosts/:host/ports", () => {
      throw new HttpError(501, "not implemented, as in upstream mesos-dns: use /v1/services");
    })
    .on("GET", "/v1/services/:service", ({ params }) => json(services(current(), params.service ?? "")));
  if (config.enumeration) {
    router
      .on("GET", "/v1/enumerate", () => json(current().enumeration))
      .on("GET", "/v1/axfr", () => json(transfer(current(), config)));
  }
  return router;
}

function hosts({ records }: Served, host: string) {
  const name = absolute(host);
  const found = [...(records.a.get(name) ?? []), ...(records.aaaa.get(name) ?? [])];
  return found.length > 0 ? found.map((ip) => ({ host: name, ip })) : [{ host: "", ip: "" }];
}

function services({ records }: Served, service: string) {
  const found = [...(records.srv.get(absolute(service))?.values() ?? [])].flatMap(({ host, port }) =>
    [records.a.get(host), records.aaaa.get(host)].flatMap((addresses) =>
      [...(addresses ?? [])].slice(0, 1).map((ip) => ({ service, host, ip, port: String(port) })),
    ),
  );
  return found.length > 0 ? found : [{ service: "", host: "", ip: "", port: "" }];
}

function transfer({ records, serial }: Served, config: Config) {
  const lists = (table: Map<string, Set<string> | Map<string, unknown>>) =>
    Object.fromEntries([...table].map(([name, values]) => [name, [...values.keys()]]));
  return {
    TTL: config.ttl,
    Serial: serial,
    RefreshSeconds: config.refreshSeconds,
    Mname: config.soaMname,
    Rname: config.soaRname,
    Domain: config.domain,
    Records: { As: lists(records.a), AAAAs: lists(records.aaaa), SRVs: lists(records.srv) },
  };
}
