import { runScript } from "@drover/lib/backup/machine-access";
import type { ReportedVolume } from "@drover/lib/volume-report";
import { type Inventory, OutdatedDriver, readInventory } from "@drover/lib/volumes/block-inventory";
import { Command } from "commander";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { runningOutputs } from "../cluster/outputs";
import { exitCodes } from "../command-line";
import { exportState } from "../pulumi/deployment";
import { mockCluster } from "../test/cluster";
import { addVolumes } from "./volumes";

vi.mock("../cluster/outputs");
vi.mock("../login/saved-login", async (original) => ({ ...(await original()), savedLogin: () => undefined }));
vi.mock("../terminal/ask", () => ({ isConfirmed: async () => false }));
vi.mock("../pulumi/deployment", { spy: true });
vi.mock("@drover/lib/backup/machine-access", { spy: true });
vi.mock("@drover/lib/volumes/block-inventory", { spy: true });

const slaves = [0, 1].map((n) => ({ hostname: `slave-00${n}`, address: `10.0.0.2${n}`, agentId: `a${n}` }));

/** The slave that holds the lease of pgdata. */
let holder: string | undefined;
/** The commands that a driver has accepted. */
let accepted: string[];
let stdout: string;

function inventory(): Inventory {
  const pgdata: ReportedVolume = { name: "pgdata", sizeGb: 2, fs: "ext4", encrypted: false };
  const volumes = [{ ...pgdata, holder: holder ? { slave: holder, since: "" } : undefined }];
  return { slaves, volumes, snapshots: [{ name: "monday", sizeGb: 2 }], temporaryVolumes: [], leftovers: [] };
}

beforeEach(async () => {
  [holder, accepted, stdout] = [undefined, [], ""];
  vi.spyOn(process.stdout, "write").mockImplementation((chunk) => {
    stdout += chunk;
    return true;
  });
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const shared = { sizeGb: 251.9722785949707, usedGb: 188.4676856994629, copies: 3, reached: 3 };
  const { cluster } = await mockCluster({
    "GET /api/volumes": [{ body: { volumes: [], snapshots: [], shared } }],
    "GET /v2/persistent-volumes": [{ status: 404, body: {} }],
  });
  vi.mocked(runningOutputs).mockResolvedValue({ ...cluster.outputs, ssh: { user: "admin", privateKey: "" } } as never);
  vi.mocked(exportState).mockResolvedValue({});
  vi.mocked(readInventory).mockImplementation(async () => inventory());
  vi.mocked(runScript).mockImplementation(async ({ hostname }, script) => {
    const command = script.replace(/.*volumes\.cjs /, "");
    if (command.includes("pgdata") && (holder ?? hostname) !== hostname) throw new Error("cannot acquire the lease");
    if (command.endsWith("mondya")) throw new Error("ENOENT");
    accepted.push(`${hostname}: ${command}`);
    return "done\n";
  });
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.clearAllMocks();
  process.exitCode = undefined;
});

async function volumes(line: string): Promise<number> {
  const drover = new Command().exitOverride();
  addVolumes(drover);
  await drover.parseAsync(["volumes", ...line.split(" "), "-e", "local"], { from: "user" });
  return Number(process.exitCode ?? 0);
}

it.each(["slave-000", "slave-001", undefined])("snapshots and grows a volume whose holder is %s", async (slave) => {
  holder = slave;
  expect([await volumes("snapshot PgData monday"), await volumes("grow pgdata 3")]).toEqual([0, 0]);
  const where = slave ?? "slave-000";
  expect(accepted).toEqual([`${where}: snapshot pgdata monday`, `${where}: grow pgdata 3`]);
  expect(runScript).toHaveBeenCalledTimes(2);
  expect(stdout).toBe("done\ndone\n");
});

it("follows a volume that another slave takes meanwhile", async () => {
  vi.mocked(readInventory).mockResolvedValueOnce(inventory());
  holder = "slave-001";
  await volumes("snapshot pgdata monday");
  expect(accepted).toEqual(["slave-001: snapshot pgdata monday"]);
});

it("names a holder that is not registered", async () => {
  holder = "slave-007";
  await expect(volumes("snapshot pgdata monday")).rejects.toThrow("it is attached to slave-007, which is not");
});

it("takes a snapshot with a driver that cannot list volumes", async () => {
  vi.mocked(readInventory).mockRejectedValue(new OutdatedDriver(slaves));
  holder = "slave-001";
  await volumes("snapshot pgdata monday");
  expect(accepted).toEqual(["slave-001: snapshot pgdata monday"]);
  holder = "slave-007";
  await expect(volumes("snapshot pgdata tuesday")).rejects.toThrow("cannot acquire the lease");
});

it("leaves the size and life of a declared volume to its declaration", async () => {
  const resources = [{ urn: "pgdata", type: "drover:index:BlockVolume", inputs: { name: "pgdata" } }];
  vi.mocked(exportState).mockResolvedValue({ deployment: { resources } } as never);
  await expect(volumes("grow pgdata 3")).rejects.toThrow(/drover:blockVolumes.* sizeGb to 3 .*drover up local/);
  await expect(volumes("remove pgdata --yes")).rejects.toThrow("--delete-data volume:pgdata");
  expect(accepted).toEqual([]);
});

it.each([
  ["snapshot pgdata a;b", "it must have letters"],
  ["restore monday --to /etc", "it must have letters"],
  ["grow pgdata 1.5", "a whole number of GB"],
  ["grow pgdata 0", "a whole number of GB"],
  ["grow pgdat 3", "there is no block volume pgdat, did you mean pgdata?"],
  ["remove-snapshot mondya --yes", "there is no snapshot mondya, did you mean monday?"],
])("rejects `%s`", async (line, message) => {
  await expect(volumes(line)).rejects.toThrow(message);
  expect(accepted).toEqual([]);
});

it("deletes a snapshot only with confirmation", async () => {
  expect(await volumes("remove-snapshot monday")).toBe(process.stdin.isTTY ? exitCodes.failed : exitCodes.refused);
  expect(accepted).toEqual([]);
  expect(await volumes("remove-snapshot monday --yes")).toBe(0);
  expect(accepted).toEqual(["slave-000: remove-snapshot monday"]);
});

it("rounds the shared volume's size, and does not report other data on its disks as used", async () => {
  await volumes("list");
  expect(stdout).toMatch(/^shared +gv0 +252 GB +63\.5 GB free, 3 of 3 replicas reachable$/m);
});
