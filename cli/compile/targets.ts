import { shipped, type Target } from "./compile";

/** The `drover` command, with the packages that most commands load. */
export const commandTarget: Target = {
  ...shipped("cli", "cli/main.ts", false),
  includes: ["commander", "ssh2", "yaml", "zod"],
};

/** The Pulumi provider `drover`. */
export const providerTarget: Target = { ...shipped("provider", "plugins/drover/main.ts", true), isPlugin: true };

/** The fallback for Pulumi's Docker plugin. */
export const dockerPluginTarget: Target = {
  ...shipped("docker-plugin", "offline/docker-plugin/main.ts", true),
  isPlugin: true,
  usesNoTls: true,
};

/** The entry points in the "exports" of package.json that have types. */
export const libraryTargets: readonly Target[] = [
  { ...shipped("index", "components/index.ts", false), includes: ["@peculiar/x509", "reflect-metadata"] },
  shipped("policy", "policy/index.ts", false),
  shipped("framework", "lib/mesos/index.ts", false),
];

/** Modules that Pulumi loads. A checkout runs them from source. */
export const pulumiTargets: readonly Target[] = [
  shipped("policy-pack", "policy/pack.ts", false),
  shipped("quick-start", "lib/pulumi/quick-start.ts", false),
];
