import { withBasicAuth } from "@drover/lib/http/basic-auth";
import { listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { MarathonClient } from "@drover/lib/marathon/client";
import { failService, onStopSignal } from "@drover/lib/service";
import { releaseStartUpMemory } from "@drover/lib/start-up-memory";
import { serveAuthApi } from "./auth-api";
import { Certificates } from "./certificates/certificates";
import { Edge } from "./edge";
import { CertificateFiles } from "./haproxy/certificate-files";
import { haproxyCheck } from "./haproxy/config-check";
import { Haproxy } from "./haproxy/haproxy";
import { MasterSocket } from "./haproxy/master-socket";
import { OldWorkers } from "./haproxy/old-workers";
import { RouteCache } from "./haproxy/route-cache";
import { RouteFiles } from "./haproxy/route-files";
import { Reporter } from "./reporter";
import { readSettings } from "./settings";
import { Status } from "./status";
import { addTraffic } from "./traffic";

/** The edge reports itself unhealthy after this many poll intervals without a sync. */
const STALE_POLLS = 3;

async function main(): Promise<void> {
  const log = createLogger("edge");
  releaseStartUpMemory();
  const settings = readSettings(process.env);
  const master = new MasterSocket(settings.masterSocket);
  const certificates =
    settings.certificates &&
    new Certificates(settings.certificates, new CertificateFiles(settings.routesDir), master, () => edge.hosts, log);
  await certificates?.prepare();
  const auditCopies = settings.authApi && (await serveAuthApi(settings.authApi, settings, log));
  const files = new RouteFiles(settings.routesDir);
  const check = haproxyCheck(settings.haproxyConfig);
  const proxy = new Haproxy(files, master, check);
  const cache = new RouteCache(files, master, check, log);
  await cache.prepare();
  const oldWorkers = new OldWorkers(master, log);
  const status = new Status(settings.pollSeconds * STALE_POLLS, certificates, oldWorkers);
  const pages = withBasicAuth(addTraffic(status.router(), master).handle, settings.httpCredentials, "/ping");
  const server = await listen(auditCopies?.before(pages) ?? pages, settings.listen.port, settings.listen.host);
  const marathon = new MarathonClient({ urls: settings.marathonUrls, credentials: settings.marathonCredentials });
  const name = `${settings.listen.host}-${settings.listen.port}`.replace(/\W/g, "-");
  const reporter = new Reporter(name, marathon, master, log);
  const edge: Edge = new Edge(settings, proxy, cache, oldWorkers, status, reporter, log, await files.servedTasks());
  edge.start();
  auditCopies?.start();
  void certificates?.run();
  log.info({ domain: settings.domain, marathon: settings.marathonUrls }, "started");
  onStopSignal(async () => {
    await Promise.all([edge.stop(), server.close()]);
    process.exit(0);
  });
}

main().catch((error) => failService("edge", error));
