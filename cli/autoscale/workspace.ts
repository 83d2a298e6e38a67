import { LocalWorkspace, PulumiCommand } from "@pulumi/pulumi/automation";
import { root, stateDir } from "../host/paths";
import { pulumiEnv } from "../pulumi/pulumi-env";

/** The clone, by Pulumi's Automation API. No stack is selected in it: that would change the one that its user works on. */
async function workspace(): Promise<LocalWorkspace> {
  const pulumiCommand = await PulumiCommand.get({ root: stateDir });
  return LocalWorkspace.create({ workDir: root, envVars: pulumiEnv(), pulumiCommand });
}

/** Since the state of a stack was last written; infinite where it never was. */
export async function secondsSinceUpdate(stack: string): Promise<number> {
  const last = (await (await workspace()).listStacks()).find(({ name }) => name === stack)?.lastUpdate;
  return last ? (Date.now() - Date.parse(last)) / 1000 : Number.POSITIVE_INFINITY;
}
