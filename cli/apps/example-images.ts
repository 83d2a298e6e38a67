import { existsSync } from "node:fs";
import { execOn, type SshTarget, withSsh } from "@drover/lib/ssh/connection";
import { shellCommand } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { copyImages } from "../../operations/ssh/copy-images";
import { cloudFacts } from "../../stacks/clouds";
import { hasCluster, runningOutputs } from "../cluster/outputs";
import { sshTarget } from "../cluster/ssh-targets";
import { catalogue, examplesUsedIn, type ImageSpec } from "../images/catalogue";
import { referencesOf } from "../images/references";
import { configFile, stackEnvironment } from "../pulumi/stack";
import { imagesStep, isRecorded, recordImages } from "../steps/images";
import { runStep } from "../steps/step";
import { say } from "../terminal/progress";

// Slaves on Docker have the example apps' images under the names that the definitions use. An on-demand example reaches
// the running slaves here. Every later update keeps it current, and gives it to new slaves.

const commandTimeoutMs = 30_000;

/** The slaves of a cluster on Docker. A user who is only logged in has no state, and so reaches none. */
async function slavesOnDocker(stack: string): Promise<SshTarget[]> {
  if (!existsSync(configFile(stack)) || !(await hasCluster(stack))) return [];
  const outputs = await runningOutputs(stack);
  if (!cloudFacts(stackEnvironment(stack)).isSingleHost) return [];
  return outputs.machines.filter(({ role }) => role === "slave").map((slave) => sshTarget(stack, outputs, slave));
}

/** @returns undefined if the slave does not respond */
async function hasImage(slave: SshTarget, { tag = "" }: ImageSpec): Promise<boolean | undefined> {
  try {
    const list = shellCommand(["docker", "image", "ls", "-q", tag]);
    return (await execOn(slave, list, machineTimeout(commandTimeoutMs))).trim() !== "";
  } catch (error) {
    process.stderr.write(`warning: cannot check whether ${slave.hostname} has ${tag}: ${(error as Error).message}\n`);
    return undefined;
  }
}

/** Builds the on-demand examples that these definitions use, and copies them to the slaves that lack them. */
export async function provideExamples(stack: string, definitions: unknown): Promise<void> {
  for (const example of examplesUsedIn(definitions)) {
    const slaves = await slavesOnDocker(stack);
    const found = await Promise.all(slaves.map((slave) => hasImage(slave, example)));
    const lacking = slaves.filter((_, i) => found[i] === false);
    if (slaves.length === 0 || (lacking.length === 0 && isRecorded(example))) continue;

    await runStep(await imagesStep(stackEnvironment(stack), [example]));
    const { [example.name]: reference = "" } = await referencesOf([example]);
    const copyTo = (slave: SshTarget) =>
      withSsh(slave, async (connection) => {
        await copyImages(connection, [reference], (text) => say(`${slave.hostname}: ${text}`));
        await connection.exec(
          shellCommand(["docker", "tag", reference, example.tag ?? ""]),
          machineTimeout(commandTimeoutMs),
        );
      });
    await Promise.all(lacking.map(copyTo));
  }
}

/** Records the on-demand examples that a cluster's slaves have, for a project that has lost its state folder. */
export async function recordExamplesOf(stack: string): Promise<void> {
  const slaves = await slavesOnDocker(stack);
  for (const example of catalogue.filter(({ onDemand }) => onDemand)) {
    const found = await Promise.all(slaves.map((slave) => hasImage(slave, example)));
    if (found.includes(true)) await recordImages(stackEnvironment(stack), [example]);
  }
}
