import { realpathSync } from "node:fs";
import { basename, dirname } from "node:path";
import { shellCommand } from "@drover/lib/ssh/shell";
import { docker } from "@drover/lib/test/image";
import { exec } from "../../../cli/host/exec";
import { cacheDir, root } from "../../../cli/host/paths";
import { pulumiVersion } from "../../../cli/host/versions";
import { readBuildRecord } from "../../../components/build-record";
import { type Machines, owner } from "../../../plugins/drover/test/machines";
import { buildStage, pipeDocker } from "./disks";
import { Guest } from "./guest";

// The guest gets from the host what would need the internet or hours of emulation: Node.js, the npm packages, Pulumi and
// the built images. It has no compiled code, no state and no image store.

/** Makes a shell in the guest use them. */
export const enterCheckout = "cd /srv/drover; export PATH=/srv/bin:$PATH DROVER_CACHE_DIR=/srv/cache";

async function newVolume(machines: Machines, name: string): Promise<string> {
  return docker("volume", "create", ...machines.labels, `${machines.name(0)}-${name}`);
}

/** A volume with a copy of this checkout, and the tools. */
async function copyCheckout(machines: Machines, image: string): Promise<string> {
  const volume = await newVolume(machines, "checkout");
  const npm = dirname(
    dirname(realpathSync((await exec("sh", ["-c", "command -v npm"], { timeoutMs: 10_000 })).trim())),
  );
  const pulumi = `${cacheDir}/pulumi-${pulumiVersion}`;
  const sources = { checkout: root, node: process.execPath, npm, [basename(pulumi)]: pulumi };
  const script = `mkdir /srv/bin /srv/cache /srv/drover
cd /host/checkout
tar --create --null --files-from=- --ignore-failed-read node_modules | tar --extract --directory=/srv/drover
cp -a /host/node /srv/bin; cp -a /host/npm /srv; ln -s ../npm/bin/npm-cli.js /srv/bin/npm
cp -a /host/pulumi-* /srv/cache
chown -R ${owner}: /srv`;
  const copy = shellCommand([
    ...["docker", "run", "--rm", "--interactive", "--network=none", `--volume=${volume}:/srv`],
    ...Object.entries(sources).map(([name, path]) => `--volume=${path}:/host/${name}:ro`),
    ...[image, "sh", "-ec", script],
  ]);
  await exec("bash", ["-o", "pipefail", "-c", `git ls-files -z | ${copy}`], { cwd: root, timeoutMs: 600_000 });
  return volume;
}

/** The data folders of the guest's engine, filled by the same engine in a container. */
async function loadImages(machines: Machines, image: string): Promise<Record<string, string>> {
  const folders = {
    "/var/lib/docker": await newVolume(machines, "docker"),
    "/var/lib/containerd": await newVolume(machines, "containerd"),
  };
  const script = `containerd 2>/dev/null & store=$!
dockerd --containerd=/run/containerd/containerd.sock --bridge=none --iptables=false --ip6tables=false --ip-forward=false \\
  2>/var/log/engine </dev/null & engine=$!
timeout 120 sh -c 'until docker info >/dev/null 2>&1; do sleep 1; done' || { tail /var/log/engine >&2; exit 1; }
# BuildKit stores layers compressed, and so they are much faster to export under emulation.
mkdir /tmp/images; cd /tmp/images; tar --extract
find . -type f -name layer.tar -print0 | xargs -0 -n 1 -P 2 sh -c 'gzip -3 <"$0" >"$0.gz" && mv "$0.gz" "$0"'
tar --create * | docker load --quiet
kill $engine; wait $engine; kill $store; wait $store`;
  const { postgis: _onDemand, ...images } = readBuildRecord().images;
  await pipeDocker(
    ["save", ...Object.values(images)],
    [
      ...[
        "run",
        "--rm",
        "--interactive",
        "--network=none",
        "--tmpfs=/run:exec",
        "--cap-add=SYS_ADMIN",
        "--cap-add=NET_ADMIN",
      ],
      ...["seccomp", "apparmor"].map((profile) => `--security-opt=${profile}=unconfined`),
      ...Object.entries(folders).map(([path, volume]) => `--volume=${volume}:${path}`),
      ...[image, "sh", "-ec", script],
    ],
  );
  return folders;
}

/** Boots a developer's computer as machine 0, with a checkout of Drover. */
export async function bootWorkstation(machines: Machines): Promise<Guest> {
  const image = await buildStage("workstation");
  const [checkout, engine] = await Promise.all([copyCheckout(machines, image), loadImages(machines, image)]);
  const disks = { "/srv": checkout, ...engine };
  return Guest.bootQemu(machines, 0, { system: "workstation", cpus: 2, memoryGb: 8, disks });
}
