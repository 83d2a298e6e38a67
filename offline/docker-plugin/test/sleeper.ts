import { randomBytes } from "node:crypto";
import { IMAGE, TEST_LABELS } from "./docker";
import type { Inputs } from "./plugin";

/** Inputs for a uniquely named container that sleeps. */
export function sleeper(inputs: Inputs = {}): Inputs {
  return { image: IMAGE, name: uniqueName(), command: ["sleep", "infinity"], labels: TEST_LABELS, ...inputs };
}

export function uniqueName(): string {
  return `drover-test-${randomBytes(4).toString("hex")}`;
}
