import { readFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { packageRoot } from "@drover/lib/roots";
import { pack } from "tar-stream";
import { zoneCommand } from "../../../templates/cloud-init/placeholders";
import { type ConfigPart, filesOf, type MachineFile, unitsOf } from "../../../templates/machine/config";
import { installPackages } from "../../../templates/machine/packages";

/** A configuration as it is sent to a machine. */
export interface Configuration {
  parts: readonly ConfigPart[];
  /** Higher for a later configuration. A slave fetches only one that is newer than its own. */
  serial: number;
  /** Any address in the cluster. The route to it tells a machine its own address. */
  neighbour: string;
}

/** One line of the manifest, which configure.sh splits at spaces. */
function line(...words: (string | undefined)[]): string {
  const given = words.filter((word) => word !== undefined);
  const invalid = given.find((word) => !/^\S+$/.test(word));
  if (invalid !== undefined) throw new Error(`a machine's configuration cannot name ${JSON.stringify(invalid)}`);
  return `${given.join(" ")}\n`;
}

function manifestLines(part: ConfigPart): string[] {
  const { name, images = [], tags, folders = {}, creates = [], drain } = part;
  return [
    line("part", name),
    ...filesOf(part).map(({ path, onChange }) =>
      line("file", path, onChange.map(({ method, unit }) => `${method}:${unit}`).join(",") || "-"),
    ),
    ...unitsOf(part).map((unit) => line("unit", unit)),
    ...images.map((image) => line("image", image, tags?.[image])),
    ...Object.entries(folders).map(([path, owner]) => line("folder", path, owner)),
    ...creates.map((path) => line("creates", path)),
    ...(drain ? [line("drain", drain.unit)] : []),
  ];
}

function ownership(owner = "0:0"): { uid: number; gid: number } | { uname: string; gname: string } {
  const [user = "", group = ""] = owner.split(":");
  return /^\d+$/.test(user) ? { uid: Number(user), gid: Number(group) } : { uname: user, gname: group };
}

/** A tar archive with the configuration's files, its manifest, and the program that applies it. It contains secrets. */
export function archiveOf({ parts, serial, neighbour }: Configuration): Promise<Buffer> {
  const archive = pack();
  const add = (name: string, content: string | Buffer, mode = 0o600, owner?: string) =>
    archive.entry({ name, mode, ...ownership(owner) }, Buffer.from(content));
  add("configure", readFileSync(join(packageRoot, "templates", "machine", "configure.sh")), 0o700);
  add("hooks/zone", zoneCommand);
  add("hooks/packages", installPackages(...new Set(parts.flatMap(({ packages = [] }) => packages))));
  const manifest = [line("serial", String(serial)), line("neighbour", neighbour)];
  for (const part of parts) {
    const hooks = Object.entries({ prepare: part.prepare, check: part.check, drain: part.drain?.test });
    const entries: MachineFile[] = [
      ...hooks.flatMap(([hook, content]) => (content ? { path: `hooks/${part.name}.${hook}`, content } : [])),
      ...filesOf(part).map((file) => ({ ...file, path: `files${file.path}` })),
    ];
    for (const { path, content, permissions = "0644", owner } of entries)
      add(path, content, Number.parseInt(permissions, 8), owner);
    manifest.push(
      ...manifestLines(part),
      ...(part.isTemplate ? entries.map(({ path }) => line("template", path)) : []),
    );
  }
  add("manifest", manifest.join(""));
  archive.finalize();
  return buffer(archive);
}
