import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withSsh } from "@drover/lib/ssh/connection";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { Machines } from "../../plugins/drover/test/machines";
import { copyImages } from "./copy-images";
import { loadableArchive, missingLayers, readSavedImages } from "./saved-images";

vi.mock("node:child_process", async (original) => {
  const real = await original<typeof import("node:child_process")>();
  return { ...real, spawn: vi.fn(real.spawn) };
});

let machines: Machines;
const built: string[] = [];
const run = (script: string) => machines.run(0, script);
const savesOnHost = () => vi.mocked(spawn).mock.calls.filter(([, args]) => args?.[0] === "save").length;

/** An image with a shared layer of 5 MB, and its version in /version. */
async function build(version: string, tag = `drover-test/copied:${version}`): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "drover-copied-"));
  writeFileSync(join(folder, "base"), Buffer.alloc(4_500_000, 1));
  writeFileSync(join(folder, "version"), version);
  writeFileSync(join(folder, "Dockerfile"), 'FROM scratch\nCOPY base /\nCOPY version /\nCMD ["none"]\n');
  await docker("build", "--quiet", "--tag", tag, folder).finally(() => rmSync(folder, { recursive: true }));
  built.push(tag);
  return tag;
}

/** @returns the size of each transfer */
async function copy(...images: string[]): Promise<string[]> {
  const sizes: string[] = [];
  const record = (text: string) => sizes.push(/\((.*)\)$/.exec(text)?.[1] ?? text);
  await withSsh(machines.target(0), (connection) => copyImages(connection, images, record));
  return sizes;
}

const contentOf = (image: string) =>
  run(`id=$(docker create --network=none ${image})
docker cp $id:/version - | tar -xO; echo; docker cp $id:/base - | tar -xO | wc -c; docker rm $id >/dev/null`);

beforeAll(async () => {
  machines = await Machines.make("images");
  // The containerd store cannot mount its layers on the overlay file system of a container.
  await machines.boot(0, {}, ["--volume=/var/lib/containerd"]);
  await waitFor("the boot", () => run("systemctl is-active drover-boot").then(Boolean, () => false), 180_000);
}, 900_000);
afterAll(async () => {
  await machines?.remove();
  if (built.length > 0) await docker("rmi", ...new Set(built));
});

it("sends only the layers that the machine lacks, and nothing for an image that it has", async () => {
  const [first, second] = [await build("1"), await build("2")];
  expect(await copy(first)).toEqual(["5 MB"]);
  expect(await copy(first, second)).toEqual(["1 MB"]);
  expect(await copy(first, second)).toEqual([]);
  expect(await contentOf(second)).toBe("2\n4500000");
  expect(await run(`docker inspect -f {{.Id}} ${second}`)).toBe(await docker("inspect", "-f", "{{.Id}}", second));
});

it("saves an image once for concurrent and later copies, and again when its tag has moved", async () => {
  const image = await build("3");
  const before = savesOnHost();
  await Promise.all([copy(image), copy(image)]);
  await run(`docker rmi ${image}`);
  await copy(image);
  expect(savesOnHost() - before).toBe(1);

  await run(`docker rmi ${image}`);
  await build("3", "drover-test/copied:former");
  await copy(await build("4", image));
  expect(await contentOf(image)).toBe("4\n4500000");
});

it("names an image that the host lacks", async () => {
  await expect(copy("drover-test/copied:absent")).rejects.toThrow(/copied:absent.*drover setup/s);
});

it("reads the OCI layout, which the machine's Docker saves", async () => {
  const image = await build("5");
  await copy(image);
  expect(await run(`docker save ${image} | tar -t`)).toContain("oci-layout");
  const saved = await readSavedImages(spawn("docker", ["exec", machines.name(0), "docker", "save", image]).stdout);
  await run(`docker rmi ${image}`);
  const layers = missingLayers(saved, [[saved[0]?.layers[0]?.id ?? ""]]);
  await withSsh(machines.target(0), (ssh) => ssh.exec("docker load", 60_000, loadableArchive(saved, layers)));
  expect(await contentOf(image)).toBe("5\n4500000");
});

it("sends whole images to a machine with the containerd store", async () => {
  await run(`echo '{"features": {"containerd-snapshotter": true}}' >/etc/docker/daemon.json; systemctl restart docker`);
  await copy(await build("6"));
  const image = await build("7");
  expect(await copy(image)).toEqual(["1 MB", "5 MB"]);
  expect(await contentOf(image)).toBe("7\n4500000");
});
