import { beforeAll, expect, it } from "vitest";
import { until } from "../cluster/support/until";
import { page, runJobs, sql } from "./support/smoke-tests";
import { drover, inApp, onSlave, password, Workloads } from "./support/workloads";

let cluster: Workloads;
beforeAll(async () => {
  cluster = await Workloads.up();
});

it("Sinatra serves a new commit after a restart", async () => {
  const { container, env = {} } = await cluster.app("sinatra");
  const volumes = [{ containerPath: "/git", hostPath: "/mnt/gv0/git", mode: "RW" }];
  const copy = "sh -c 'rm -rf /git/web && git clone -q /usr/share/example /git/web'";
  await onSlave(`docker run --rm -v /mnt/gv0/git:/git ${container.docker.image} ${copy}`);
  await cluster.change("sinatra", { container: { ...container, volumes }, env: { GIT_URL: "file:///git/web" } });
  const commit = "git -c user.name=test -c user.email=test@example.org commit -qam News";
  await inApp("sinatra", `cd /git/web && sed -i s/Hello/News/ app.rb && ${commit}`);
  await drover("restart", "sinatra");
  await until("the new page", 60, () => page("sinatra", "News from Sinatra")(cluster).then(() => true));
  await cluster.change("sinatra", { container, env });
});

it("the job's backup restores a dropped table, as its README describes", async () => {
  await sql("CREATE TABLE IF NOT EXISTS lost AS SELECT ST_Point(1, 2) AS at");
  await runJobs(cluster);
  await sql("DROP TABLE lost");
  await onSlave(`docker run --rm -e PGPASSWORD='${password}' -v /mnt/gv0/postgis-backup:/backup postgis:15-3.3 \
    pg_restore --clean --if-exists -h postgis.marathon.mesos -p 10432 -U postgres -d postgres \
    /backup/$(ls /mnt/gv0/postgis-backup | grep dump | tail -n1)`);
  expect(await sql("SELECT ST_AsText(at) FROM lost")).toBe("POINT(1 2)");
});
