import { existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { backupFormat, type Manifest, type SavedProject, type SavedState } from "@drover/lib/backup/contents";
import { FolderDestination } from "@drover/lib/backup/folder";
import { startS3, type TestS3 } from "@drover/lib/test/s3";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { packageRoot } from "../../cli/host/paths";
import { dockerInfo } from "../../operations/docker/host-engine";
import { version } from "../../package.json";
import { docker } from "../cluster/support/engine";
import { Member } from "./support/team";

// What `drover recover` decides, with real Pulumi and S3. The saved state describes one machine that does not exist.
// The environment declares a file that the backup lacks, so every rebuild stops before it creates anything.

const stack = "selftest-lost";
const environmentFile = `stacks/Pulumi.${stack}.yaml`;
const stopped = /missing\.json.*recovery of selftest-lost is unfinished/s;

function member(variables: Record<string, string> = {}): Member {
  const created = new Member({ DROVER_ENV: stack, ...variables });
  mkdirSync(created.path("node_modules", ".bin"), { recursive: true });
  symlinkSync(packageRoot, created.path("node_modules", "drover"));
  symlinkSync("../drover/drover", created.path("node_modules", ".bin", "drover"));
  return created;
}

function newFolder(variables?: Record<string, string>): Member {
  const created = member(variables);
  onTestFinished(() => created.remove());
  return created;
}

let s3: TestS3;
let origin: Member;
let saved: SavedState;

beforeAll(async () => {
  s3 = await startS3();
  origin = member(s3.variables);
  await origin.do("init", "--cloud", "docker", stack);
  origin.write(
    environmentFile,
    "config:\n  drover:cloud: docker\n  drover:apps: { web: { definition: missing.json } }\n",
  );
  await origin.do("state");
  await origin.pulumi("stack", "init", stack);
  const state = JSON.parse(await origin.pulumi("stack", "export", "-s", stack));
  const resource = (type: string, name: string) => ({ urn: `urn:pulumi:${stack}::drover::${type}::${name}`, type });
  const inCluster = (type: string, name: string) => ({
    ...resource(`drover:index:Cluster$${type}`, name),
    type,
    custom: true,
  });
  const provider = { ...inCluster("pulumi:providers:docker", "host"), id: "host" };
  state.deployment.resources = [
    resource("pulumi:pulumi:Stack", `drover-${stack}`),
    resource("shop:index:Password", "own"),
    { ...resource("drover:index:Identity", "identity"), created: "2030-01-01T00:00:00Z" },
    provider,
    {
      ...inCluster("docker:index/container:Container", "ops100"),
      id: "0".repeat(64),
      provider: `${provider.urn}::host`,
    },
  ];
  origin.write("state.json", JSON.stringify(state));
  await origin.pulumi("stack", "import", "-s", stack, "--file", "state.json");
  const [deployment, passphrase] = [origin.read("state.json"), origin.read(".drover/passphrase")];
  saved = {
    savedAt: "2030-01-02T00:00:00Z",
    environmentFile: origin.read(environmentFile),
    deployment,
    passphrase,
    knownHosts: "",
  };
});

afterAll(async () => {
  origin?.remove();
  await s3?.stop();
});

type Changes = Partial<Pick<Manifest, "notSaved"> & Pick<SavedState, "deployment">>;

/** @param project undefined for a backup of an earlier release @returns its folder */
async function backup(
  project: Partial<SavedProject> | undefined,
  { notSaved = [], deployment = saved.deployment }: Changes = {},
): Promise<string> {
  const folder = origin.path(`backup-${crypto.randomUUID()}`);
  const label = { id: "20300102-000000-abcd", environment: stack, cluster: "lost" };
  const defaults = { release: version, engine: (await dockerInfo()).ID, files: [], omitted: [] };
  const destination = new FolderDestination(folder);
  await destination.prepare();
  await destination.commit(
    { ...label, scheduled: false },
    {
      manifest: { ...label, format: backupFormat, createdAt: saved.savedAt, blockVolumes: [], notSaved },
      definitions: { marathon: { id: "/" }, jobs: [] },
      state: { ...saved, deployment, project: project && { ...defaults, ...project } },
    },
  );
  return folder;
}

const resources = async (of: Member): Promise<number | undefined> =>
  JSON.parse(await of.drover("state", "--json")).stacks.find(({ name }: { name: string }) => name === stack)?.resources;

describe("with a state in the project", () => {
  it("a dry run writes no project, and a script without --yes gets only the state", async () => {
    const [folder, user] = [await backup({}), newFolder()];
    expect(await user.do("recover", folder, "--dry-run")).toMatch(/it is gone\n +create it/);
    expect(readdirSync(user.folder).sort()).toEqual([".drover", "node_modules"]);
    await expect(user.do("recover", folder)).rejects.toThrow(/The state is recovered.\nThe cluster is gone/);
    expect(await resources(user)).toBe(5);
    expect([environmentFile, ".drover/passphrase"].map((file) => user.read(file))).toEqual([
      saved.environmentFile,
      saved.passphrase,
    ]);
  });

  it.each([
    ["another engine", { engine: "another" }],
    ["an earlier release", undefined],
  ])("a cluster of %s is rebuilt only with --rebuild", async (_, project) => {
    const [folder, user] = [await backup(project), newFolder()];
    await expect(user.do("recover", folder, "--yes")).rejects.toThrow("may still be running");
    expect(await resources(user)).toBe(5);
    await expect(user.do("recover", folder, "--rebuild", "--yes")).rejects.toThrow(stopped);
    // The stack and the program's own resource stay.
    expect(await resources(user)).toBe(2);
    expect(readdirSync(user.path(".drover", "lost"))).toHaveLength(1);
  });

  it("a backup that lacks a volume is used only if it is named", async () => {
    const [folder, user] = [await backup({}, { notSaved: [{ what: "block volume db", why: "skipped" }] }), newFolder()];
    await expect(user.do("recover", folder, "--yes")).rejects.toThrow(/lacks data.*\n +block volume db/);
    expect(existsSync(user.path("Pulumi.yaml"))).toBe(false);
    expect(await user.do("recover", folder, "--backup", "20300102-000000-abcd", "--dry-run")).toContain("create it");
  });

  it("a file outside the project is written only with --yes", async () => {
    const [outside, user] = [origin.path("outside.pem"), newFolder()];
    const folder = await backup({ engine: "another", files: [{ path: outside, mode: 0o600, base64: btoa("saved") }] });
    await expect(user.do("recover", folder)).rejects.toThrow("is outside the project");
    expect(existsSync(outside)).toBe(false);
    await expect(user.do("recover", folder, "--yes")).rejects.toThrow("may still be running");
    expect(origin.read("outside.pem")).toBe("saved");
  });

  it("a data disk that is left stops even --rebuild, and stays", async () => {
    const disk = await docker("volume", "create", "--label", `drover.stack=${stack}`, `drover-${stack}-ops100-data`);
    onTestFinished(async () => void (await docker("volume", "rm", disk.trim())));
    const user = newFolder();
    await expect(user.do("recover", await backup({}), "--rebuild", "--yes")).rejects.toThrow("may hold newer data");
    expect(await resources(user)).toBe(5);
  });

  it("another passphrase, in a variable or of another stack, stops it before any change", async () => {
    const [folder, user] = [await backup({}), newFolder({ PULUMI_CONFIG_PASSPHRASE: "another" })];
    await expect(user.do("recover", folder)).rejects.toThrow("PULUMI_CONFIG_PASSPHRASE is not the passphrase");
    delete user.env.PULUMI_CONFIG_PASSPHRASE;
    await user.do("init");
    await user.pulumi("stack", "init", "local");
    await expect(user.do("recover", folder)).rejects.toThrow("a different passphrase from local");
    expect(existsSync(user.path(environmentFile))).toBe(false);
    expect(user.read(".drover/passphrase")).not.toBe(saved.passphrase);
  });
});

describe("with a shared state", () => {
  let shared: Partial<SavedProject>;

  beforeAll(async () => {
    const backend = `s3://${s3.bucket}/shop?endpoint=${s3.endpoint}&use_path_style=true`;
    await origin.do("state", "move", backend, "--yes");
    shared = { backend, id: /droverProjectId: (\S+)/.exec(origin.read("Pulumi.yaml"))?.[1] };
  });

  it("the passphrase is recovered, with or without the backend's credentials", async () => {
    const folder = await backup({ ...shared, engine: "another" });
    for (const variables of [s3.variables, { ...s3.variables, AWS_SECRET_ACCESS_KEY: "the repository's" }]) {
      const user = newFolder(variables);
      await expect(user.do("recover", folder, "--yes")).rejects.toThrow("may still be running");
      expect(user.read(".drover/passphrase")).toBe(saved.passphrase);
      Object.assign(user.env, s3.variables);
      expect(await resources(user)).toBe(5);
    }
  });

  it("the state of a later cluster is never given up for an earlier one's backup", async () => {
    const folder = await backup(shared, { deployment: saved.deployment.replace("2030-01-01T", "2029-01-01T") });
    const attempt = newFolder(s3.variables).do("recover", folder, "--rebuild", "--yes");
    await expect(attempt).rejects.toThrow("the state is of another cluster than the backup");
    expect(await resources(origin)).toBe(5);
  });

  it("an unfinished rebuild holds back a colleague's update, continues in another folder, and ends with down", async () => {
    const folder = await backup(shared);
    await expect(newFolder(s3.variables).do("recover", folder, "--yes")).rejects.toThrow(stopped);
    expect(await resources(origin)).toBe(2);
    origin.write("missing.json", '{ "id": "web", "cmd": "true" }');
    await expect(origin.do("up")).rejects.toThrow("an update could start apps without their data");
    expect(await newFolder(s3.variables).do("recover", folder, "--dry-run")).toContain("its recovery was interrupted");
    await origin.do("down", stack, "--yes");
    expect(await origin.do("recover", folder, "--dry-run")).toContain("it is gone");
  });
});
