// Compiles the `drover` command. cli/run.cjs runs this when a source file has changed.
import { compile } from "./compile";
import { commandTarget } from "./targets";

compile(commandTarget).catch((error: Error) => {
  process.stderr.write(`error: cannot compile drover: ${error.message}\n`);
  process.exitCode = 1;
});
