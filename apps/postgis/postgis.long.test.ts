import { readFileSync } from "node:fs";
import { join } from "node:path";
import { docker, testNetwork } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";

const image = "drover-test/postgis";
const name = `drover-test-postgis-${process.pid}`;

beforeAll(async () => {
  await docker("build", "--quiet", "--network", "host", "--tag", image, __dirname);
  await docker("volume", "create", "--label", "drover.test=postgis", name);
}, 300_000);
afterAll(async () => {
  await docker("rm", "--force", name);
  await docker("volume", "rm", name);
});

/** Recreates the container on the same volume. */
async function start(password?: string): Promise<void> {
  await docker("rm", "--force", name);
  const network = (await testNetwork()).name;
  const options = ["--detach", "--name", name, "--network", network, "--volume", `${name}:/var/lib/postgresql/data`];
  await docker("run", ...options, ...(password ? ["--env", `POSTGRES_PASSWORD=${password}`] : []), image);
}

/** Runs a client that connects over the network, as other apps do. */
const client = (password: string, ...args: string[]) => {
  const settings = [`PGPASSWORD=${password}`, `PGHOST=${name}`, "PGUSER=postgres"];
  return docker("exec", ...settings.flatMap((setting) => ["--env", setting]), name, ...args);
};
const query = (password: string, sql: string) => client(password, "psql", "-Atc", sql);

const waitForQuery = (password: string) =>
  waitFor("the database", () => query(password, "SELECT ST_AsText(ST_Point(1, 2))"), 30_000);

it("uses the configured password, or generates a readable one, and applies password changes", async () => {
  await start();
  const read = () => docker("exec", name, "cat", "/var/lib/postgresql/data/password");
  const first = await waitFor("a password", read, 30_000);
  expect(await waitForQuery(first)).toBe("POINT(1 2)");

  const second = 'it\'s "new" \\ $1';
  await start(second);
  expect(await waitForQuery(second)).toBe("POINT(1 2)");
  await expect(query(first, "SELECT 1")).rejects.toThrow("password authentication failed");

  await start();
  expect(await waitForQuery(second)).toBe("POINT(1 2)");
  expect(await read()).toBe(second);
}, 120_000);

it("the backup job's dump restores a dropped table", async () => {
  const { command } = JSON.parse(readFileSync(join(__dirname, "../chronos-jobs/postgis-backup.json"), "utf8"));
  const password = await docker("exec", name, "cat", "/var/lib/postgresql/data/password");
  await query(password, "CREATE TABLE places AS SELECT ST_Point(1, 2) AS at");
  await docker("exec", name, "mkdir", "/backup");
  await client(password, "sh", "-c", command);
  await query(password, "DROP TABLE places");
  await client(password, "sh", "-c", "pg_restore --clean --if-exists -d postgres /backup/*.dump");
  expect(await query(password, "SELECT ST_AsText(at) FROM places")).toBe("POINT(1 2)");
}, 60_000);
