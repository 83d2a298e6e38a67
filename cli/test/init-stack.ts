import { dropEncryptionSalt, pulumi, stackExists } from "../pulumi/stack";

/** Creates the stack unless it exists. */
export async function initStack(stack: string): Promise<void> {
  if (await stackExists(stack)) return;
  dropEncryptionSalt(stack);
  await pulumi(["stack", "init", stack]);
}
