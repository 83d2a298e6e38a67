import { readFileSync } from "node:fs";
import type { AppRequest } from "@drover/lib/marathon/types";
import type { Command } from "commander";
import { applyToApp } from "../apps/apply";
import { appId } from "../apps/find";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";

export function addDeploy(drover: Command): void {
  drover
    .command("deploy")
    .description(
      "Start an app, or bring it to what its file says; wait until it is healthy and print its address, or say why it isn't.",
    )
    .argument("<file>", "an app as Marathon knows it, in JSON")
    .addOption(environmentOption())
    .addOption(timeoutOption())
    .addHelpText("after", examples("deploy apps/demo-nginx/app.json", "deploy app.json -e ci --timeout 60"))
    .action(exitsWith(deploy));
}

/** The app that a file describes. @throws Error that says what is wrong with the file */
export function readApp(file: string): AppRequest & { id: string } {
  let found: unknown;
  try {
    found = JSON.parse(readFileSync(file, "utf8"));
  } catch (error) {
    throw new Error(`${file} cannot be used: ${(error as Error).message}`);
  }
  const id = (found as { id?: unknown } | null)?.id;
  if (typeof id !== "string" || id === "") {
    throw new Error(`${file} is no app: it needs an "id", such as "web"; apps/demo-nginx/app.json is an example`);
  }
  return { ...(found as AppRequest), id: appId(id) };
}

function deploy(file: string, options: { environment: string; timeout: number }): Promise<number> {
  const app = readApp(file);
  return withClusterApi(options.environment, (cluster) =>
    applyToApp(cluster, app.id, options.timeout, ({ force }) => cluster.marathon.putApp(app.id, app, { force })),
  );
}
