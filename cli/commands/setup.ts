import { type Command, Option } from "commander";
import { cloudFacts } from "../../stacks/clouds";
import { examples, parseEnvironment } from "../command-line";
import { stackEnvironment } from "../pulumi/stack";
import { setUp, setUpImages, setUpTools } from "../setup";

export function addSetup(drover: Command): void {
  drover
    .command("setup")
    .description("Install Docker and Pulumi if they are missing, and build the images. `drover up` does this too.")
    .addOption(
      new Option(
        "-e, --for <environment>",
        "build only this environment's images, and install its cloud's plugin",
      ).argParser(parseEnvironment),
    )
    .addHelpText("after", examples("setup", "setup --for prod"))
    .action(setup);
}

async function setup(_options: unknown, command: Command): Promise<void> {
  const options = command.optsWithGlobals<{ for?: string; environment?: string }>();
  const name = options.for ?? options.environment;
  if (name === undefined) return setUp();
  const environment = stackEnvironment(name);
  await setUpTools(cloudFacts(environment).isSingleHost === true);
  await setUpImages(environment);
}
