import { existsSync } from "node:fs";
import { binDir } from "../host/paths";
import { savedLogin } from "../login/saved-login";
import { type Outputs, outputs, stackExists } from "../pulumi/stack";

/** The outputs of a cluster that is up. @throws Error that names the command which helps when there is none */
export async function runningOutputs(stack: string): Promise<Outputs> {
  // Who has logged in must not be told to make a cluster that is there.
  if (savedLogin(stack) && !(existsSync(binDir) && (await stackExists(stack)))) {
    throw new Error(`this needs the state of ${stack}, which is not here; docs/security.md says what a login can do`);
  }
  if (!existsSync(binDir)) {
    throw new Error(`nothing is set up in this clone yet: \`npm run up -- ${stack}\` does it, and brings ${stack} up`);
  }
  let values: Outputs;
  try {
    values = await outputs(stack);
  } catch (error) {
    if (await stackExists(stack)) throw error;
    throw new Error(`there is no cluster ${stack}; \`npm run up -- ${stack}\` makes it`);
  }
  if (!values.ssh) throw new Error(`${stack} is not complete; \`npm run up -- ${stack}\` goes on where it ended`);
  return values;
}
