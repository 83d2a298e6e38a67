import { readFileSync } from "node:fs";
import { sessionSeconds } from "@drover/lib/access";
import type { Command } from "commander";
import { publicUrl } from "../../components/core/ports";
import { environmentArgument, examples, exitsWith } from "../command-line";
import { logInByBrowser } from "../login/browser-login";
import { connectionTo, savedLogin, saveLogin } from "../login/saved-login";
import { stackEnvironment } from "../pulumi/stack";
import { openBrowser } from "../terminal/browser";

export function addLogin(drover: Command): void {
  drover
    .command("login")
    .description(
      "Log in at the provider of drover:oidc, in a browser. Commands for apps and jobs then work in your name, and without the state.",
    )
    .addArgument(environmentArgument())
    .option("--ca <file>", "the cluster's own authority in PEM, where it has no public certificate; remembered")
    .option("--address <ip>", "of the front door, where no resolver knows its names; remembered")
    .addHelpText("after", examples("login", "login local --ca ca.pem --address 127.0.0.1"))
    .action(exitsWith(login));
}

async function login(stack: string, options: { ca?: string; address?: string }): Promise<number> {
  const environment = stackEnvironment(stack);
  const frontDoor = publicUrl(environment);
  const services = ["mesos", "marathon", "chronos"].map((name) => [name, publicUrl(environment, name)]);
  const former = savedLogin(stack);
  const place = {
    endpoints: { frontDoor, ...Object.fromEntries(services) },
    ca: options.ca ? readFileSync(options.ca, "utf8") : former?.ca,
    address: options.address ?? former?.address,
  };
  const { name, access, token } = await logInByBrowser(frontDoor, connectionTo(place), (address) => {
    process.stderr.write(`Log in with a browser of this computer:\n${address}\n`);
    if (process.stdout.isTTY) openBrowser(address);
  });
  saveLogin(stack, { ...place, token });
  const role = access === "write" ? "an admin" : "a reader";
  process.stderr.write(`${name} is ${role} of ${stack} for ${sessionSeconds / 3600} hours.\n`);
  return 0;
}
