import { isSealed, unseal } from "../sealed-secret";
import type { EnvironmentVariable } from "./types";

/**
 * A task's environment. Sealed values are decrypted and marked as secrets. A value that cannot be decrypted becomes an
 * unresolvable reference, so the task fails with a message that names the variable.
 */
export function taskVariables(
  environment: Readonly<Record<string, string>>,
  secretsKey: string | undefined,
): EnvironmentVariable[] {
  return Object.entries(environment).map(([name, value]): EnvironmentVariable => {
    if (!isSealed(value)) return { name, type: "VALUE", value };
    const plaintext = secretsKey === undefined ? undefined : unseal(secretsKey, value);
    if (plaintext === undefined) return { name, type: "SECRET", secret: { type: "REFERENCE", reference: { name } } };
    const data = Buffer.from(plaintext).toString("base64");
    return { name, type: "SECRET", secret: { type: "VALUE", value: { data } } };
  });
}
