import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { stringify } from "yaml";
import { run, succeeded } from "../../test/cluster/support/cli";
import { stateDir } from "../host/paths";
import { configFile } from "../pulumi/stack";

const stack = "selftest-examples";

/** Stands in for the `.drover/` of a new project. */
const state = join(stateDir, "examples");

const env = {
  DROVER_ENV: stack,
  DROVER_STATE_DIR: state,
  PULUMI_HOME: join(state, "pulumi"),
  PULUMI_BACKEND_URL: `file://${state}/backend?metadata=skip`,
  PULUMI_CONFIG_PASSPHRASE_FILE: join(state, "passphrase"),
};

const drover = (...args: string[]) => succeeded(run("./drover", args, { env, timeoutSeconds: 900 }));

const postgisOn = async (slave: string) =>
  (await drover("ssh", "-e", stack, slave, "docker", "image", "ls", "-q", "postgis:15-3.3")).stdout.trim();

afterAll(async () => {
  await drover("down", stack, "--yes");
  rmSync(state, { recursive: true, force: true });
  rmSync(configFile(stack), { force: true });
}, 600_000);

it("gives PostGIS to the slaves at its first deployment, and to slaves that are added later", async () => {
  const settings = {
    cloud: "docker",
    slaves: 1,
    domain: `${stack}.drover.localhost`,
    core: { ops100: { id: 1 } },
    network: { subnet: "10.67.0.0/24" },
    frontDoor: { httpPort: 8067, httpsPort: 8467 },
    blockVolumes: { postgis: { sizeGb: 1 } },
  };
  const config = Object.fromEntries(Object.entries(settings).map(([key, value]) => [`drover:${key}`, value]));
  writeFileSync(configFile(stack), stringify({ config }));
  await drover("up", stack);
  expect(await postgisOn("slave-000")).toBe("");

  expect((await drover("deploy", "apps/postgis/app.json")).output).toContain("postgis is up");
  const image = await postgisOn("slave-000");
  expect(image).not.toBe("");

  const file = readFileSync(configFile(stack), "utf8");
  writeFileSync(configFile(stack), file.replace(/(drover:slaves: "?)1/, "$12"));
  await drover("up", stack);
  expect([await postgisOn("slave-000"), await postgisOn("slave-001")]).toEqual([image, image]);
}, 1_800_000);
