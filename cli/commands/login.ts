import { readFileSync } from "node:fs";
import { sessionSeconds } from "@drover/lib/access";
import type { Command } from "commander";
import { publicUrl } from "../../components/core/ports";
import { environmentArgument, examples, exitsWith } from "../command-line";
import { logInByBrowser } from "../login/browser-login";
import { connectionTo, forgetLogin, savedLogin, saveLogin } from "../login/saved-login";
import { stackEnvironment } from "../pulumi/stack";
import { openBrowser } from "../terminal/browser";

export function addLogin(drover: Command): void {
  drover
    .command("login")
    .description(
      "Log in at the identity provider of drover:oidc, using a browser. Commands for apps and jobs then run as you, and need no Pulumi state.",
    )
    .addArgument(environmentArgument())
    .option("--ca <file>", "the cluster's CA certificate in PEM, unless it has a public certificate (remembered)")
    .option("--address <ip>", "the load balancer's address, if its host names do not resolve (remembered)")
    .addHelpText("after", examples("login", "login local --ca ca.pem --address 127.0.0.1"))
    .action(exitsWith(login));
}

async function login(stack: string, options: { ca?: string; address?: string }): Promise<number> {
  const environment = stackEnvironment(stack);
  const frontDoor = publicUrl(environment);
  const services = ["mesos", "marathon", "chronos"].map((name) => [name, publicUrl(environment, name)]);
  const former = savedLogin(stack);
  const target = {
    endpoints: { frontDoor, ...Object.fromEntries(services) },
    ca: options.ca ? readFileSync(options.ca, "utf8") : former?.ca,
    address: options.address ?? former?.address,
  };
  const { name, access, token } = await logInByBrowser(frontDoor, connectionTo(target), (address) => {
    process.stderr.write(`Open this URL in a browser on this host:\n${address}\n`);
    if (process.stdout.isTTY) openBrowser(address);
  });
  saveLogin(stack, { ...target, token });
  const role = access === "write" ? "an admin" : "a reader";
  process.stderr.write(`${name} is ${role} of ${stack} for ${sessionSeconds / 3600} hours.\n`);
  return 0;
}

export function addLogout(drover: Command): void {
  drover
    .command("logout")
    .description("Delete the session of `drover login`. Commands then use the admin password from the state again.")
    .addArgument(environmentArgument())
    .addHelpText("after", examples("logout", "logout ci"))
    .action(forgetLogin);
}
