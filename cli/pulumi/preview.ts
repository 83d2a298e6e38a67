import type { PreviewStep } from "../cluster/slave-volumes";
import { pulumi } from "./stack";

const timeoutMs = 15 * 60_000;

/** The steps that an update would take, without those that change nothing. @param args more for `pulumi preview` */
export async function previewSteps(stack: string, args: readonly string[] = []): Promise<PreviewStep[]> {
  const json = await pulumi(["preview", "--json", "--stack", stack, ...args], { limitMs: timeoutMs });
  const { steps = [] } = JSON.parse(json) as { steps?: PreviewStep[] };
  return steps.filter(({ op }) => op !== "same");
}
