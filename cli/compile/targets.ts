import { shipped, type Target } from "./compile";

/** The `drover` command. */
export const commandTarget: Target = shipped("cli", "cli/main.ts", false);

/** The Pulumi provider `drover`. */
export const providerTarget: Target = shipped("provider", "plugins/drover/main.ts", true);

/** The fallback for Pulumi's Docker plugin. */
export const dockerPluginTarget: Target = shipped("docker-plugin", "offline/docker-plugin/main.ts", true);
