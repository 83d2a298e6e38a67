import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Command } from "commander";
import { examples, parseEnvironment } from "../command-line";
import { environmentIn } from "../config/environment";
import { defaultEnvironment, environments } from "../environments";
import { isCheckout, root } from "../host/paths";
import { checkAccount } from "../init/check-account";
import { accounts, hostCloud } from "../init/clouds";
import { dockerEnvironment } from "../init/docker-environment";
import { EnvironmentFile, template } from "../init/environment-file";
import { checkProject, createProject, isProject } from "../init/project";
import { clouds, type InitRequest, promptForMissing, questions, readArgs } from "../init/questions";
import { renderCost } from "../init/report";
import { configFile, stackEnvironment } from "../pulumi/stack";
import { cloudSdkInstallation } from "../steps/cloud-plugin";
import { workflowFile, workflowPath } from "../teams/workflow";

const answers = [
  ["name <name>", "The environment's name; same as -e or the argument"],
  ...questions.map(({ flag, text, cloud }) => [`${flag} <value>`, `${text}${cloud ? ` (${cloud})` : ""}`]),
  ["price <size>=<USD>", "A monthly price for the cost estimate (repeatable)"],
  ["no-check", "Skip the check of the cloud account"],
].map(([flag = "", text]) => `  --${flag.padEnd(25)}${text}`);

export function addInit(drover: Command): void {
  const command: Command = drover.command("init");
  command
    .description(
      "Create an environment file, and a Pulumi project if the folder has none. Without arguments, a new project gets the environment `local`. On Docker, a free subnet and ports are chosen. On a cloud, the account is checked, and nothing is left in it.",
    )
    .usage(`[--cloud <${clouds.join("|")}> <name> [answers]] [--ci [name]]`)
    // The options are the questions, which cli/init/ parses.
    .argument("[options...]")
    .option("--ci", "also write a GitHub Actions workflow that previews and tests pull requests")
    .allowUnknownOption()
    .addHelpText("after", `\nAnswers (on a cloud, missing ones are prompted for unless --yes):\n${answers.join("\n")}`)
    .addHelpText(
      "after",
      examples(
        "init",
        "init --ci prod",
        ...clouds.map((cloud) => `init --cloud ${cloud} ${accounts[cloud] ? "prod" : "demo"}`),
      ),
    )
    .action(async (args: readonly string[], { ci = false }: { ci?: boolean }) => {
      let request: InitRequest | string;
      try {
        // `-e <name>`, before or after the command, means the same as the name alone.
        const words = args.filter((word) => word !== "-e" && word !== "--environment");
        request = parseRequest([...words, ...[command.parent?.opts().environment ?? []].flat()], ci);
      } catch (error) {
        command.error(`error: ${(error as Error).message}`);
      }
      await init(request, ci);
    });
}

/** A new environment, or the name of an existing one if only the project or the workflow is missing. */
function parseRequest(args: readonly string[], ci: boolean): InitRequest | string {
  const [first] = environments();
  if (first === undefined) return readArgs(args.length === 0 ? ["--cloud", hostCloud, "local"] : args);
  if (ci && args.length <= 1 && !args[0]?.startsWith("-"))
    return parseEnvironment(args[0] ?? defaultEnvironment().name);
  // Environment files that were moved from a checkout need only the project around them.
  return args.length === 0 && !isProject(root) ? first : readArgs(args);
}

/** Validates everything before it writes the first file. */
async function init(request: InitRequest | string, ci: boolean): Promise<void> {
  checkProject(root);
  if (ci && existsSync(join(root, workflowPath)))
    throw new Error(`${workflowPath} already exists. Edit it, or remove it first.`);
  const name = typeof request === "string" ? request : request.name;
  const yaml = typeof request === "string" ? undefined : await newEnvironment(request);
  const environment = yaml === undefined ? stackEnvironment(name) : environmentIn(name, yaml);

  const written = createProject(root);
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { flag: "wx" });
    written.push(path);
  };
  if (yaml !== undefined) write(relative(root, configFile(name)), yaml);
  if (ci) write(workflowPath, workflowFile(name).text);
  const next = [cloudSdkInstallation(environment) ?? [], `${isCheckout ? "./drover" : "npx drover"} up ${name}`].flat();
  process.stdout.write(`Wrote ${written.join(", ")}.\nReview the settings, then run: ${next.join(" && ")}\n`);
}

async function newEnvironment(request: InitRequest): Promise<string> {
  const { cloud, name, given } = request;
  const file = configFile(name);
  if (existsSync(file)) throw new Error(`${file} already exists. Choose another name, or edit the file.`);
  return accounts[cloud] ? environmentInCloud(request) : dockerEnvironment(name, given);
}

/** Builds a cloud environment from flags and prompts, and checks the account's credentials, names and quotas. */
async function environmentInCloud({ cloud, name, given, prices, check, yes }: InitRequest): Promise<string> {
  const file = new EnvironmentFile(template(cloud), cloud, name);
  const open = file.questions.filter(({ flag }) => !given.has(flag));
  const ask = !yes && process.stdin.isTTY === true;
  const streams = { input: process.stdin, output: process.stderr };
  const answered = new Map([
    ...given,
    ...(ask ? await promptForMissing(open, (question) => file.valueOf(question), streams) : []),
  ]);
  for (const question of file.questions) {
    const answer = answered.get(question.flag);
    if (answer !== undefined) file.answer(question, answer);
  }
  file.setPrices(prices);
  accounts[cloud]?.settle?.(file, answered);
  const environment = environmentIn(name, file.toString());
  if (check) await checkAccount(environment, "nothing was written");
  process.stdout.write(`${renderCost(environment)}\n`);
  return file.toString();
}
