import { join } from "node:path";
import { machineTimeout, useReadyTimeout } from "@drover/lib/ssh/timeouts";
import { imageFolders } from "../../components/apps/app-images";
import { declaredApps } from "../../components/apps/declared-apps";
import { type BuildRecord, projectPatchLevel } from "../../components/build-record";
import { dockerContext, dockerInfo, isDefaultEndpoint } from "../../operations/docker/host-engine";
import { version } from "../../package.json";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { imageNamesOf, optionalImageNames } from "../../stacks/settings/services";
import { writeAtomically } from "../compile/stamp";
import { readIfExists } from "../host/files";
import { cacheDir, imagesFile, root, stateDir } from "../host/paths";
import { baseImages, ensureBaseImage, isCurrent } from "../images/base-image";
import { buildImages, hasImages } from "../images/build";
import { appImage, catalogue, examplesUsedIn, type ImageSpec, machine } from "../images/catalogue";
import { keptImageDays, removeOldImages } from "../images/old-images";
import { isPatchLevelProposed } from "../images/patch-level";
import { referencesOf } from "../images/references";
import { ensureStore, type StoredImage, storeCreatedAt, storeName } from "../images/store";
import { claimStore, releaseOtherStores } from "../images/store-claims";
import type { SetUpStep } from "./step";

export const baseImageStep: SetUpStep = {
  name: "base image",
  limitMinutes: 12,
  check: async () => (await Promise.all(baseImages.map((image) => isCurrent(image)))).every(Boolean),
  apply: ensureBaseImage,
};

/** Names the store that was last seen complete, so that the check need not start a container. */
export const storeStamp = join(stateDir, "image-store");

/** Whether machines are containers on this host. Without an environment, everything is set up. */
const runsMachines = (environment?: Environment) => !environment || cloudFacts(environment).isSingleHost === true;

const readRecorded = () => JSON.parse(readIfExists(imagesFile) ?? "{}") as Partial<BuildRecord>;

/** Whether the project's slaves on Docker get this example at every update. */
export const isRecorded = ({ name }: ImageSpec): boolean => readRecorded().images?.[name] !== undefined;

/**
 * The catalogue without the on-demand examples that the project has never needed. An example stays once it is recorded,
 * because Drover does not know all apps and jobs of the project's clusters.
 */
export function projectImages(environment?: Environment, requested: readonly ImageSpec[] = []): ImageSpec[] {
  if (!environment) return [...catalogue];
  const hasApps = runsMachines(environment) && Object.keys(environment.apps).length > 0;
  const needed = [...requested, ...(hasApps ? examplesUsedIn(declaredApps(environment)) : [])];
  return catalogue.filter((spec) => !spec.onDemand || needed.includes(spec) || isRecorded(spec));
}

/**
 * The project's images that an environment uses. On Docker that includes the whole image store, because apps that are
 * deployed later rely on it.
 */
export function imagesUsedBy(environment?: Environment, specs = projectImages(environment)): ImageSpec[] {
  if (!environment) return specs;
  const used: readonly string[] = imageNamesOf(environment).filter((name) => !environment.images[name]);
  const isAlwaysBuilt = (name: string) =>
    runsMachines(environment) && !optionalImageNames.some((each) => each === name);
  return specs.filter(({ name }) => used.includes(name) || isAlwaysBuilt(name));
}

function appImagesOf(environment?: Environment): ImageSpec[] {
  if (!environment || Object.keys(environment.apps).length === 0) return [];
  return imageFolders(declaredApps(environment)).map(appImage);
}

function storedImages(references: Readonly<Record<string, string>>): StoredImage[] {
  return catalogue.flatMap(({ name, stored, tag }) => {
    const reference = references[name];
    return stored && reference ? [{ reference, tag }] : [];
  });
}

/** What the Pulumi program needs to know. Only machines on Docker make this query the engine. */
async function describe(environment: Environment | undefined, specs: readonly ImageSpec[]): Promise<BuildRecord> {
  const previous = readRecorded();
  const images = await referencesOf(specs);
  const cgroupVersion = async () => ((await dockerInfo()).CgroupVersion === "2" ? 2 : 1);
  return {
    release: version,
    patchLevel: projectPatchLevel(root),
    store: storeName(storedImages(images)),
    clone: stateDir,
    cgroupVersion: runsMachines(environment) ? await cgroupVersion() : (previous.cgroupVersion ?? 2),
    ...(previous.engine && { engine: previous.engine }),
    images,
    examples: Object.fromEntries(storedImages(images).flatMap(({ reference, tag }) => (tag ? [[reference, tag]] : []))),
    appImages: { ...previous.appImages, ...(await referencesOf(appImagesOf(environment))) },
  };
}

/** The endpoint of the Docker CLI's context, if Pulumi's Docker plugin would not find it by itself. */
async function contextEndpoint(): Promise<string | undefined> {
  const { name, endpoint } = await dockerContext();
  if (isDefaultEndpoint(endpoint)) return undefined;
  if (!endpoint.startsWith("tcp://")) return endpoint;
  throw new Error(
    `Pulumi cannot use the Docker context ${name}. Set DOCKER_HOST=${endpoint}, and for TLS also DOCKER_CERT_PATH.`,
  );
}

const referencesIn = ({ images, appImages }: Partial<BuildRecord>) =>
  Object.values({ ...images }).concat(Object.values({ ...appImages }));

/** The images and the store of `setUp` that were neither built now nor recorded as built before. */
export function unbuiltIn(setUp: BuildRecord, previous: Partial<BuildRecord>, built: readonly string[]): string[] {
  const earlier = [...referencesIn(previous), previous.store].filter((name = "") => !previous.unbuilt?.includes(name));
  return [...referencesIn(setUp), setUp.store].filter((name) => !built.includes(name) && !earlier.includes(name));
}

function record(setUp: BuildRecord, built: readonly string[]): void {
  const text = `${JSON.stringify({ ...setUp, unbuilt: unbuiltIn(setUp, readRecorded(), built) }, null, 2)}\n`;
  if (readIfExists(imagesFile) !== text) writeAtomically(imagesFile, text);
}

/** Protects these images from other projects' clean-up, and removes those that have been unused for long. */
function claimImages(setUp: BuildRecord): Promise<void> {
  const previous = referencesIn(readRecorded());
  return removeOldImages({
    cacheDir,
    project: stateDir,
    current: referencesIn(setUp),
    previous,
    keepDays: keptImageDays(),
  });
}

/** Removes the image stores of earlier patch levels. */
export async function releaseUnusedStores(): Promise<void> {
  const { store } = readRecorded();
  if (store) await releaseOtherStores(store);
}

/** Writes the image tags for a preview, without building anything. */
export async function recordImages(environment: Environment, requested?: readonly ImageSpec[]): Promise<void> {
  record(await describe(environment, projectImages(environment, requested)), []);
}

/**
 * Builds the images of an environment and its apps, and the store that machines on Docker start with.
 * @param requested on-demand examples to add to the project
 */
export async function imagesStep(environment?: Environment, requested?: readonly ImageSpec[]): Promise<SetUpStep> {
  // A host that is slow enough to need longer waits for its machines is as slow to fill their store.
  if (environment) useReadyTimeout(environment.readyTimeoutSeconds);
  const specs = projectImages(environment, requested);
  const setUp = await describe(environment, specs);
  if (environment && cloudFacts(environment).plugin) setUp.engine = await contextEndpoint();
  const [services, apps] = [imagesUsedBy(environment, specs), appImagesOf(environment)];
  const references = [
    ...services.map(({ name }) => setUp.images[name] ?? ""),
    ...apps.map(({ name }) => setUp.appImages[name] ?? ""),
  ];
  const storeIdentity = async () => `${setUp.store} ${await storeCreatedAt(setUp.store)}`;
  const hasStore = async () => !runsMachines(environment) || readIfExists(storeStamp) === (await storeIdentity());
  return {
    name: "images",
    limitMinutes: machineTimeout(15),
    async check() {
      await claimImages(setUp);
      const isReady = (await Promise.all([hasImages(references), hasStore()])).every(Boolean);
      if (isReady) record(setUp, runsMachines(environment) ? [...references, setUp.store] : references);
      return isReady;
    },
    async apply(note) {
      if (!runsMachines(environment)) return void (await buildImages([...services, ...apps], note));
      // The store gets each batch while the others are being built. Images with the same download share its layer,
      // which is copied once for each batch.
      const others = [...services, ...apps].filter((spec) => spec !== machine);
      const batches = [...new Set(others.map(({ fetched }) => fetched))].map((download) =>
        others.filter(({ fetched }) => fetched === download),
      );
      const builds = batches.map((batch) => buildImages(batch, note));
      // A failure is thrown where it is awaited.
      for (const build of builds) build.catch(() => {});
      await buildImages([machine], note);
      await claimStore(setUp.store);
      await ensureStore(setUp.images.machine ?? "", storedImages(setUp.images), note, builds);
      await Promise.all(builds);
      writeAtomically(storeStamp, await storeIdentity());
      // A refused `drover patch` returns to the previous store.
      if (!isPatchLevelProposed()) await releaseOtherStores(setUp.store);
    },
  };
}
