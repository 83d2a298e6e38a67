import { Resolver } from "node:dns/promises";
import { listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { freePort } from "@drover/lib/test/port";
import { checkMetrics, scrape, scrapeCollector } from "@drover/lib/test/promtool";
import { expect, it, onTestFinished } from "vitest";
import { createCertificateAuthority, issueServerCertificate } from "../plugins/drover/pki/certificates";
import { backupMetrics } from "../services/backup/metrics";
import { statusOf } from "../services/backup/record";
import { Certificates } from "../services/edge/certificates/certificates";
import { validityOf } from "../services/edge/certificates/host-certificate";
import { Status } from "../services/edge/status";
import { parseConfig } from "../services/mesos-dns/config";
import { DnsServer } from "../services/mesos-dns/dns-server";
import { dnsMetrics } from "../services/mesos-dns/metrics";
import { RecordSet } from "../services/mesos-dns/record-set";

const log = createLogger("test", "silent");

it("promtool rejects a gauge that is named like a counter", async () => {
  await expect(checkMetrics("# HELP a_total A.\n# TYPE a_total gauge\na_total 1\n")).rejects.toThrow("_total");
});

it("the route controller keeps its metric names, and reports its default certificate", async () => {
  const { serverCertificate: certificate } = await issueServerCertificate(
    await createCertificateAuthority("test"),
    "cluster.example",
  );
  const certificates = new Certificates(
    { given: [certificate] },
    undefined as never,
    undefined as never,
    () => [],
    log,
  );
  const status = new Status(90, certificates, { summary: () => ({ count: 0, memoryBytes: 0, stopped: 0 }) });
  const server = await listen(status.router().handle, 0, "127.0.0.1");
  onTestFinished(() => server.close(0));
  const url = `http://127.0.0.1:${server.port}/metrics`;
  expect(await scrape(url)).not.toHaveProperty("drover_edge_staleness_seconds");
  status.synced("reload", 2, 3, []);
  expect(await scrape(url)).toMatchObject({
    drover_edge_staleness_seconds: expect.any(Number),
    drover_edge_reloads_total: 1,
    drover_edge_sync_failures_total: 0,
    drover_edge_servers: 3,
    'drover_edge_certificate_expiry_timestamp_seconds{name="default"}': validityOf(certificate).to / 1000,
  });
});

it("mesos-dns counts its responses by code", async () => {
  const zone = { records: new RecordSet(), serial: 1_900_000_000 };
  zone.records.addAddress("web.marathon.mesos.", "10.0.0.20");
  const server = new DnsServer(parseConfig({ masters: ["master:5050"], externalon: false }), () => zone, log);
  const port = await freePort();
  await server.listen("127.0.0.1", port);
  onTestFinished(() => server.close());
  const resolver = new Resolver({ timeout: 60_000, tries: 1 });
  resolver.setServers([`127.0.0.1:${port}`]);
  await resolver.resolve4("web.marathon.mesos");
  await expect(resolver.resolve4("none.marathon.mesos")).rejects.toThrow("ENOTFOUND");
  expect(await scrapeCollector(() => dnsMetrics(zone, server.responses))).toMatchObject({
    'drover_mesos_dns_responses_total{rcode="NOERROR"}': 1,
    'drover_mesos_dns_responses_total{rcode="NXDOMAIN"}': 1,
    'drover_mesos_dns_names{type="A"}': 1,
  });
});

it("the backup service reports an overdue backup and the last good one", async () => {
  const createdAt = "2030-01-01T02:00:00.000Z";
  const record = { repository: "/r", since: createdAt, last: { id: "b1", createdAt, seconds: 60 } };
  const status = statusOf(record, "0 2 * * *", false, Date.parse("2030-01-03T00:00:00Z"));
  expect(await scrapeCollector(() => backupMetrics(status))).toMatchObject({
    drover_backup_overdue: 1,
    drover_backup_last_success_timestamp_seconds: Date.parse(createdAt) / 1000,
  });
});
