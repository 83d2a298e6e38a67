import { shellWord } from "@drover/lib/ssh/shell";
import { parseQuotas, type VolumeInfo, type WantedVolume } from "../../../operations/gluster/parse";
import type { GlusterServer } from "../../../operations/gluster/server";
import type { Progress } from "../../../operations/progress";

const bytesPerGb = 1024 ** 3;

/** Rejects a brick folder that is on the root disk or already contains files. */
export function prepareBrick(server: GlusterServer, folder: string): Promise<string> {
  return server.root(`disk=$(findmnt -n -o TARGET --target "$(dirname ${folder})" || true)
[ "$disk" != / ] || { echo "${folder} would be on the root disk: no data disk is mounted above it" >&2; exit 1; }
[ -z "$(find ${folder} -mindepth 1 -maxdepth 1 ! -name .glusterfs ! -name .trashcan 2>/dev/null | head -n 1)" ] || {
  echo "${folder} contains files of an unknown volume: move or delete them" >&2; exit 1; }
mkdir -p "$(dirname ${folder})"`);
}

/**
 * Creates the volume unless it exists. `force` is needed because an interrupted creation leaves its bricks marked.
 * {@link prepareBrick} runs the checks that `force` skips.
 */
export async function createVolume(
  anchor: GlusterServer,
  servers: readonly GlusterServer[],
  wanted: WantedVolume,
): Promise<VolumeInfo> {
  const { name, brickFolder } = wanted;
  const bricks = servers.map(({ address }) => `${address}:${brickFolder}`);
  const found = await anchor.volume(name);
  if (found) return found;
  await Promise.all(servers.map((server) => prepareBrick(server, brickFolder)));
  const replicas = servers.length > 1 ? ["replica", String(servers.length)] : [];
  await anchor.gluster("volume", "create", name, ...replicas, ...bricks, "force");
  const created = await anchor.volume(name);
  if (!created) throw new Error(`gluster on ${anchor.hostname} does not list ${name} after creating it`);
  return created;
}

/** Sets all differing options in one command, and resets those that were removed. */
export async function setOptions(
  anchor: GlusterServer,
  { name, options }: WantedVolume,
  info: VolumeInfo,
  before: Readonly<Record<string, string>>,
): Promise<void> {
  const changed = Object.entries(options).filter(([option, value]) => info.options[option] !== value);
  if (changed.length > 0) await anchor.gluster("volume", "set", name, ...changed.flat());
  for (const option of Object.keys(before)) {
    if (!(option in options)) await anchor.gluster("volume", "reset", name, option);
  }
}

/** Disables granular entry healing: a recreated brick lacks every entry, not only those that changed while it was down. */
export async function healWholeFolders(anchor: GlusterServer, name: string, info: VolumeInfo): Promise<void> {
  const granular = info.options["cluster.granular-entry-heal"];
  if (info.bricks.length > 1 && granular !== "disable" && granular !== "off") {
    await anchor.gluster("volume", "heal", name, "granular-entry-heal", "disable");
  }
}

/** Sets folder quotas, and creates missing folders. */
export async function setQuotas(
  anchor: GlusterServer,
  { name, quotasGb }: WantedVolume,
  info: VolumeInfo,
  progress: Progress,
): Promise<void> {
  const paths = Object.keys(quotasGb);
  const enabled = info.options["features.quota"] === "on";
  if (paths.length === 0) {
    if (enabled) await anchor.gluster("volume", "quota", name, "disable");
    return;
  }
  if (!enabled) {
    progress("enabling quotas");
    await anchor.gluster("volume", "quota", name, "enable");
    // How many seconds usage totals may be cached, below and above 80% of a limit.
    await anchor.gluster("volume", "quota", name, "soft-timeout", "5");
    await anchor.gluster("volume", "quota", name, "hard-timeout", "1");
  }
  const folders = paths.filter((path) => path !== "/");
  if (folders.length > 0) {
    await anchor.onVolume(name, folders.map((path) => `mkdir -p "$mount"${shellWord(path)}`).join("\n"));
  }
  const set = parseQuotas(await anchor.gluster("volume", "quota", name, "list", "--xml").catch(() => ""));
  for (const [path, gb] of Object.entries(quotasGb)) {
    const bytes = Math.round(gb * bytesPerGb);
    if (set[path] !== bytes) await anchor.gluster("volume", "quota", name, "limit-usage", path, String(bytes));
  }
  for (const path of Object.keys(set)) {
    if (!(path in quotasGb)) await anchor.gluster("volume", "quota", name, "remove", path);
  }
}
