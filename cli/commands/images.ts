import { Argument, type Command } from "commander";
import { imageNamesOf } from "../../stacks/settings/services";
import { environmentOption, examples, exitsWith } from "../command-line";
import { catalogue } from "../images/catalogue";
import { pinImages } from "../images/pin";
import { referencesOf } from "../images/references";
import { configFile, stackEnvironment } from "../pulumi/stack";
import { renderTable } from "../terminal/format";

export function addImages(drover: Command): void {
  drover
    .command("images")
    .description("List the services' images, or pin them to digests")
    .addArgument(
      new Argument("[action]", "pin: add the current digest to each image in drover:images").choices(["pin"]),
    )
    .addOption(environmentOption())
    .addHelpText("after", examples("images", "images pin -e prod"))
    .action(exitsWith(images));
}

async function images(action: "pin" | undefined, { environment }: { environment: string }): Promise<number> {
  if (action === "pin") await pin(environment);
  const settings = stackEnvironment(environment);
  const own = await referencesOf(catalogue);
  const rows = imageNamesOf(settings).map((name) => [name, settings.images[name] ?? own[name] ?? ""]);
  process.stdout.write(renderTable(rows));
  return 0;
}

async function pin(environment: string): Promise<void> {
  if (Object.keys(stackEnvironment(environment).images).length === 0) {
    process.stderr.write(
      `Nothing to pin: ${environment} sets no drover:images, and Drover's own images are tagged by their content.\n`,
    );
    return;
  }
  await pinImages(environment, configFile(environment));
}
