import { compile } from "../../cli/compile/compile";
import { catalogue } from "../../cli/images/catalogue";

/** The file that a service's image runs. It is compiled only if its sources have changed. */
export async function serviceProgram(name: string): Promise<string> {
  const program = catalogue.find((image) => image.name === name)?.program;
  if (!program) throw new Error(`the image ${name} has no program`);
  return (await compile(program)).code;
}
