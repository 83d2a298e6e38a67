import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Command } from "commander";
import { examples } from "../command-line";
import { environmentIn } from "../host/preflight";
import { checkAccount } from "../init/check-account";
import { accounts } from "../init/clouds";
import { EnvironmentFile } from "../init/environment-file";
import { environmentHere } from "../init/environment-here";
import { type Asked, askRest, clouds, here, questions, readArgs } from "../init/questions";
import { renderCost } from "../init/report";
import { configFile, withoutEncryptionSalt } from "../pulumi/stack";

const answers = questions.map(
  ({ flag, text, cloud }) => `  --${`${flag} <value>`.padEnd(25)}${text}${cloud ? ` (${cloud})` : ""}`,
);

export function addInit(drover: Command): void {
  const command: Command = drover.command("init");
  command
    .description(
      "Write a new environment: for this computer with a subnet and ports that are free, for a cloud after a look at the account. Nothing is made there.",
    )
    .usage(`--cloud <${clouds.join("|")}> <name> [answers]`)
    // Its options are its questions, which cli/init/ reads.
    .argument("[options...]")
    .allowUnknownOption()
    .addHelpText("after", `\nAnswers, asked for on a cloud unless given or --yes:\n${answers.join("\n")}`)
    .addHelpText(
      "after",
      examples(...clouds.map((cloud) => `init --cloud ${cloud} ${cloud === here ? "demo" : "prod"}`)),
    )
    .action(async (args: readonly string[]) => {
      let asked: Asked;
      try {
        asked = readArgs(args);
      } catch (error) {
        command.error(`error: ${(error as Error).message}`);
      }
      await init(asked);
    });
}

/** Writes a new environment. Nothing is written when something is wrong. */
async function init(asked: Asked): Promise<void> {
  const { cloud, name, given } = asked;
  const file = configFile(name);
  if (existsSync(file)) throw new Error(`${file} is there already: choose another name, or edit the file`);
  const yaml = await (cloud === here ? environmentHere(name, given) : environmentInCloud(asked));
  environmentIn(name, yaml);
  writeFileSync(file, yaml, { flag: "wx" });
  process.stdout.write(
    `stacks/Pulumi.${name}.yaml is written. Read it, then bring the cluster up: npm run up -- ${name}\n`,
  );
}

/** The text of an environment in a cloud, by asking and by flags. The account is looked at: credentials, names, quotas. */
async function environmentInCloud({ cloud, name, given, prices, check, yes }: Asked): Promise<string> {
  const file = new EnvironmentFile(withoutEncryptionSalt(readFileSync(configFile(cloud), "utf8")), cloud, name);
  const open = file.questions.filter(({ flag }) => !given.has(flag));
  const ask = !yes && process.stdin.isTTY === true;
  const streams = { input: process.stdin, output: process.stderr };
  const answered = new Map([
    ...given,
    ...(ask ? await askRest(open, (question) => file.valueOf(question), streams) : []),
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
