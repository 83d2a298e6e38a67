import { existsSync } from "node:fs";
import { appendFile, chmod, cp, link, lstat, mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { join, relative } from "node:path";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { compile } from "../compile/compile";
import { ExecError, tryExec } from "../host/exec";
import { exclusively } from "../host/mutex";
import { baseImagesOf, ensureBaseImage } from "./base-image";
import { buildFolder, withBuildContext } from "./build-folder";
import type { ImageSpec } from "./catalogue";
import { docFolder, renderParts } from "./part";
import { patchLevel, patchLevelLabel } from "./patch-level";
import { contextFiles, referencesOf } from "./references";

type Note = (text: string) => void;

/** The host's CA certificates. Behind a TLS proxy, package managers in a build need them too. */
const hostCertificates = "/etc/ssl/certs/ca-certificates.crt";

/** These take the longest, so they start first and the short builds fill the remaining time. */
const slowest = ["mesos", "machine", "zookeeper", "postgis"];

/** Copies an image's files, its program and its download into a build context. */
async function stage(spec: ImageSpec, context: string, note: Note): Promise<void> {
  const { name, folder, program, fetched } = spec;
  for (const file of contextFiles(spec)) await cp(file, join(context, relative(folder, file)));
  if (existsSync(hostCertificates)) await cp(hostCertificates, join(context, "ca.crt"));
  if (!program && !fetched) return;

  // A last layer lists the added software and its licences, so that no Dockerfile can omit them.
  const credits = join(context, "credits");
  await mkdir(credits);
  await appendFile(join(context, "Dockerfile"), `\nCOPY credits ${docFolder}\n`);
  if (program) {
    const compiled = await compile(program);
    await cp(compiled.code, join(context, `${name}.cjs`));
    await chmod(join(context, `${name}.cjs`), 0o755);
    await cp(compiled.parts, join(credits, "npm.parts"));
    await cp(compiled.licences, join(credits, "npm.licences"));
  }
  if (fetched) {
    const source = await exclusively(`the download of ${fetched.name}`, note, () => fetched.fetch(note));
    const target = join(context, fetched.name);
    await link(source, target).catch(() => cp(source, target));
    await chmod(target, 0o755);
    await writeFile(join(credits, `${fetched.name}.parts`), renderParts([fetched.part]));
    if (fetched.licenceFile) await cp(fetched.licenceFile, join(credits, `${fetched.name}.licences`));
  }
}

/** Gives a context the modes of a checkout with umask 022. COPY keeps modes, and the tag covers only the executable bit. */
async function resetModes(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    const path = join(folder, name);
    const stats = await lstat(path);
    if (!stats.isSymbolicLink()) await chmod(path, stats.mode & 0o100 ? 0o755 : 0o644);
    if (stats.isDirectory()) await resetModes(path);
  }
}

/** Whether the host's engine has all of these images. Earlier releases built an app's image for an ARM engine's own platform. */
export async function hasImages(references: readonly string[]): Promise<boolean> {
  if (references.length === 0) return true;
  const found = await tryExec("docker", ["image", "inspect", "-f", "{{.Architecture}}", ...references], 60_000);
  return found !== undefined && !/^arm/m.test(found);
}

function buildIfMissing(spec: ImageSpec, reference: string, note: Note): Promise<void> {
  if (!existsSync(join(spec.folder, "Dockerfile"))) throw new Error(`${spec.folder} has no Dockerfile`);
  return exclusively(reference, note, async () => {
    if (await hasImages([reference])) return;
    await ensureBaseImage(note, baseImagesOf(await readFile(join(spec.folder, "Dockerfile"), "utf8")));
    note(`building ${spec.name}`);
    await withBuildContext(async (context) => {
      await stage(spec, context, note);
      await appendFile(join(context, "Dockerfile"), `\nLABEL ${patchLevelLabel}=${patchLevel()}\n`);
      if (!spec.keepsModes) await resetModes(context);
      const build = () => buildFolder(context, reference, { timeoutMs: machineTimeout(14 * 60_000) });
      // Parallel builds on one base image race in Docker 29.0 to 29.3, and package mirrors fail now and then.
      await build().catch((error: unknown) => {
        if (!(error instanceof ExecError) || error.code === undefined) throw error;
        note(`building ${spec.name} again, because the first attempt failed`);
        return build();
      });
    });
  });
}

/** Groups builds into sequences that can run in parallel. Images with the same download run in turn, to share its layer. */
export function buildSequences(specs: readonly ImageSpec[]): ImageSpec[][] {
  const sequences = new Map<unknown, ImageSpec[]>();
  for (const spec of specs) {
    const key = spec.fetched ?? spec;
    sequences.set(key, [...(sequences.get(key) ?? []), spec]);
  }
  const isSlow = (sequence: ImageSpec[]) => sequence.length > 1 || slowest.includes(sequence[0]?.name ?? "");
  return [...sequences.values()].sort((a, b) => Number(isSlow(b)) - Number(isSlow(a)));
}

/** Builds the images that the host lacks. @returns the reference of each image by name */
export async function buildImages(specs: readonly ImageSpec[], note: Note): Promise<Record<string, string>> {
  const references = await referencesOf(specs);
  const queue = buildSequences(specs);
  const work = async () => {
    for (let sequence = queue.shift(); sequence; sequence = queue.shift()) {
      for (const spec of sequence) await buildIfMissing(spec, references[spec.name] ?? "", note);
    }
  };
  const stopOnError = (error: Error) => {
    queue.length = 0;
    throw error;
  };
  // A build uses one core at most, and often waits for the network or the disk.
  await Promise.all(Array.from({ length: availableParallelism() + 1 }, () => work().catch(stopOnError)));
  return references;
}
