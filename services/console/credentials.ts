import type { Credentials } from "@drover/lib/credentials";
import type { Settings } from "./settings";

let own: { core?: Credentials; visitor?: Credentials; coreHosts: string[] } = { coreHosts: [] };

/** Sets the credentials for outgoing requests. Call it once, before the first request. */
export function setCredentials(settings: Settings): void {
  const { core_credentials, visitor_credentials, mesos_urls, marathon_urls, chronos_urls = [] } = settings;
  const { prometheus_urls = [], alertmanager_urls = [] } = settings;
  const coreHosts = [...mesos_urls, ...marathon_urls, ...chronos_urls, ...prometheus_urls, ...alertmanager_urls].map(
    (url) => new URL(url).host,
  );
  own = { core: core_credentials?.[0], visitor: visitor_credentials?.[0], coreHosts };
}

/** The credentials for services on slaves. */
export function visitorCredentials(): Credentials | undefined {
  return own.visitor;
}

/** Core credentials are sent only to configured hosts, never to an address that an agent reported. */
export function credentialsFor({ host }: URL): Credentials | undefined {
  return own.coreHosts.includes(host) ? own.core : own.visitor;
}
