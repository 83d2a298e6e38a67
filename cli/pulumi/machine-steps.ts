import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { version } from "../../package.json";
import type { Environment } from "../../stacks/environment";
import type { PreviewStep } from "../cluster/slave-volumes";
import { imagesFile, isCheckout, root, stateDir } from "../host/paths";
import { digestOf, filesBelow } from "../images/digest";
import { resourcesIn, type State } from "./state";

// A preview takes as long as a small update, and most updates change only apps. So a preview that changed no machine is
// remembered. A wrong shortcut loses nothing: the provider still refuses to delete a slave with persistent volumes.

const machineUrn = /:(Container|Instance|VirtualMachineScaleSet|OwnMachine)::/;

const fileOf = (stack: string): string => join(stateDir, `machines-unchanged-${stack}`);

/** A digest of what decides whether an update changes machines: settings, images, the program, and the recorded machines. */
function fingerprint(environment: Environment, state: State, args: readonly string[]): string {
  const images = existsSync(imagesFile) ? (JSON.parse(readFileSync(imagesFile, "utf8")) as object) : {};
  const ownSources = isCheckout ? ["components", "stacks", "templates", "lib"] : [];
  const sources = [
    ...readdirSync(root).flatMap((file) => (/\.[cm]?[jt]s$/.test(file) ? join(root, file) : [])),
    ...ownSources.flatMap((folder) => filesBelow(join(root, folder))),
  ].filter((file) => !/\.test\.ts$|Pulumi\..*\.yaml$/.test(file));
  const machines = resourcesIn(state)
    .filter(({ urn }) => machineUrn.test(urn))
    .map(({ urn, id, modified, pendingReplacement }) => JSON.stringify([urn, id, modified, pendingReplacement]));
  const facts = [
    { ...environment, apps: undefined },
    { ...images, appImages: undefined, unbuilt: undefined },
    version,
    digestOf(root, sources),
    machines.sort(),
    args,
  ];
  return createHash("sha256").update(JSON.stringify(facts)).digest("hex");
}

/**
 * The steps of an update that concern machines.
 * @param preview gives all steps, or undefined when it fails
 */
export async function machineSteps(
  environment: Environment,
  state: State,
  args: readonly string[],
  preview: () => Promise<readonly PreviewStep[] | undefined>,
): Promise<PreviewStep[]> {
  const [file, key] = [fileOf(environment.name), fingerprint(environment, state, args)];
  if (existsSync(file) && readFileSync(file, "utf8") === key) return [];
  const steps = (await preview())?.filter(({ urn }) => machineUrn.test(urn));
  if (steps?.length === 0) writeFileSync(file, key);
  return steps ?? [];
}

/** When the cluster is removed. */
export function forgetMachineSteps(stack: string): void {
  rmSync(fileOf(stack), { force: true });
}
