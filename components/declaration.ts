import { writeFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import type { DataPlan } from "../operations/data/plan";
import { clusterType } from "../plugins/drover/sdk/names";
import {
  type ClusterSettings,
  defaultClusterName,
  settingsFileVariable,
  settingsType,
  splitName,
} from "../stacks/cluster-resources";
import { ConfigurationError, type Environment } from "../stacks/environment";
import { labelPattern } from "../stacks/patterns";
import { environmentOfSettings, permittedByStack, recordedArgs } from "../stacks/reader";
import { assertComposeResolved, checkImages, imageFolders } from "./apps/app-images";
import { type DeclaredApps, declaredApps } from "./apps/declared-apps";
import { type BuildRecord, readBuildRecord } from "./build-record";
import { checkCloud } from "./clouds";
import { type ClusterArgs, validatedArgs } from "./cluster-args";
import { DataCheck, type PlannedCluster } from "./data-check";
import { dataPlan } from "./data-plan";
import { assertImagesBuilt } from "./images";
import { checkRulesInPreview } from "./preview-rules";
import { type CertificateFiles, readCertificateFiles } from "./proxy/certificate-files";
import { qualifiedStack } from "./recorded-cluster";

/** A cluster as the program declares it, before any of its resources is registered. */
export interface Declaration {
  /** Starts the names of its resources: `shop/`, or nothing for the default cluster. */
  prefix: string;
  /** `prefix`, and those whose resources the cluster adopts. */
  prefixes: readonly string[];
  environment: Environment;
  apps: DeclaredApps;
  build: BuildRecord;
  certificateFiles: CertificateFiles;
  /** The data that the update keeps. Apps in code add themselves while the check is open. */
  plan: DataPlan;
  check: DataCheck;
  /** The names in the state of image disks that earlier releases named after their images. */
  imageDisks: Promise<readonly string[]>;
  /** False for a cluster that an earlier release created, whose apps may rely on having no limits. */
  limitsByDefault: Promise<boolean>;
  /** Options for the cluster's component. They hold it back until the data check has passed. */
  opts: pulumi.ComponentResourceOptions;
}

/** Records a cluster's arguments for the policy pack and the command. As a component, it is also seen under `--target`. */
class Settings extends pulumi.Resource {
  constructor(name: string, settings: ClusterSettings, opts: pulumi.ResourceOptions) {
    super(settingsType, name, false, { ...settings, config: pulumi.secret(settings.config) }, opts);
  }
}

function environmentName(name: string, given: string | undefined, others: readonly PlannedCluster[]): string {
  const stack = pulumi.getStack();
  const isDefault = name === defaultClusterName(stack);
  const environment = given ?? (isDefault || others.length === 0 ? stack : `${stack}-${name}`);
  const invalid = (why: string) => new pulumi.RunError(`cannot create the cluster ${name}: ${why}`);
  const allowed = "lower-case letters, digits and inner dashes";
  if (!isDefault && !labelPattern.test(name)) throw invalid(`its name must consist of ${allowed}`);
  if (isDefault && environment !== stack) throw invalid("a cluster with another `environment` needs another name");
  if (given !== undefined && given !== stack && !labelPattern.test(given)) {
    throw invalid(`its \`environment\` must consist of ${allowed}`);
  }
  if (others.some(({ settings }) => settings.environment === environment)) {
    throw invalid(
      `another cluster already uses the environment name ${environment}; set \`environment\` on one of them`,
    );
  }
  return environment;
}

/** Gives each resource its names under former prefixes as aliases. Pulumi derives them only for a component's direct children. */
function formerNames([prefix = "", ...former]: readonly string[]): pulumi.ResourceTransformation {
  return ({ name, props, opts }) => {
    if (former.length === 0 || !name.startsWith(prefix)) return undefined;
    const { aliases = [] } = opts;
    const renamed = former.flatMap((old) =>
      [{}, ...aliases].map((alias) => ({ ...(alias as pulumi.Alias), name: old + name.slice(prefix.length) })),
    );
    return { props, opts: { ...opts, aliases: [...aliases, ...renamed] } };
  };
}

/**
 * Reads and checks everything that an environment refers to.
 * @param source what messages blame, if not the stack's file
 */
function readInputs(
  environment: Environment,
  source: string | undefined,
): Pick<Declaration, "apps" | "build" | "certificateFiles"> {
  try {
    const [apps, build] = [declaredApps(environment, (line) => void pulumi.log.warn(line)), readBuildRecord()];
    checkImages(apps, environment, build);
    if (!pulumi.runtime.isDryRun()) assertImagesBuilt(environment, build, imageFolders(apps));
    if (!pulumi.runtime.isDryRun()) assertComposeResolved(apps, environment);
    checkCloud(environment);
    return { apps, build, certificateFiles: readCertificateFiles(environment) };
  } catch (error) {
    throw source && error instanceof ConfigurationError
      ? new ConfigurationError(environment.name, error.problems, source)
      : error;
  }
}

/**
 * A command needs the main cluster's arguments before it builds the images and installs the plugins that the rest of the
 * program requires. It runs a preview that ends here. The exit code keeps Pulumi from planning to delete everything.
 */
function exitIfOnlySettingsAreWanted(settings: ClusterSettings): void {
  const file = process.env[settingsFileVariable];
  if (!file || settings.environment !== pulumi.getStack()) return;
  writeFileSync(file, JSON.stringify(settings), { mode: 0o600 });
  process.stderr.write(`stopped because ${settingsFileVariable} is set\n`);
  process.exit(1);
}

/**
 * Validates a cluster's arguments, includes it in the data check, and records its settings.
 * @throws ConfigurationError
 */
export function declareCluster(name: string, args: ClusterArgs, opts: pulumi.ComponentResourceOptions): Declaration {
  const [stack, stackConfig] = [pulumi.getStack(), pulumi.runtime.allConfig()];
  const environmentId = environmentName(name, args.environment, DataCheck.open()?.clusters ?? []);
  const prefix = name === defaultClusterName(stack) ? "" : `${name}/`;
  // The main cluster takes over the resources of the default one, so that a program can replace the stock program.
  const adopts = prefix !== "" && environmentId === stack;
  const renamed = (opts.aliases ?? [])
    .map((alias) => Object(alias).name)
    .filter((former) => typeof former === "string");
  const prefixes = [prefix, ...(prefix ? renamed.map((former) => `${former}/`) : []), ...(adopts ? [""] : [])];

  const deleteData = permittedByStack(stack, stackConfig, environmentId);
  const source = `the arguments of the cluster ${name}`;
  const valid = validatedArgs(environmentId, args, source);
  const settings = { environment: environmentId, prefixes, ...recordedArgs(valid, stackConfig, deleteData) };
  const environment = environmentOfSettings(settings, deleteData);
  exitIfOnlySettingsAreWanted(settings);
  const inputs = readInputs(environment, settings.overridden.length > 0 ? source : undefined);

  const urn = opts.aliases?.length ? undefined : pulumi.createUrn(name, clusterType, opts.parent);
  const plan = dataPlan(environment, inputs.apps);
  const check = DataCheck.open() ?? new DataCheck();
  check.clusters.push({ settings, deleteData, plan, urn });
  const recorded = new Settings(`${prefix}settings`, settings, {
    parent: opts.parent,
    dependsOn: check.passed.then<[], never>(() => []),
  });
  // A refusal is reported once, through the settings.
  const imageDisks = check.passed.then(
    ({ imageDisks: names = [] }) => names.filter((disk) => prefixes.includes(splitName(disk).prefix)),
    () => [],
  );
  const limitsByDefault = check.passed.then(
    ({ withoutLimits = [] }) => !withoutLimits.some((old) => prefixes.includes(old)),
    () => false,
  );
  // The policy pack needs the settings before it sees any other resource of the cluster.
  const dependsOn = pulumi.all([recorded.urn, opts.dependsOn ?? []]).apply(([, resources]) => [resources].flat());
  const aliases = adopts ? [{ name: defaultClusterName(stack), parent: pulumi.rootStackResource }] : [];
  const observers = checkRulesInPreview({ environment, prefixes, qualifiedStack: qualifiedStack() });
  const own = pulumi.mergeOptions(opts, { aliases, transformations: [formerNames(prefixes), ...observers] });
  return {
    prefix,
    prefixes,
    environment,
    ...inputs,
    plan,
    check,
    imageDisks,
    limitsByDefault,
    opts: { ...own, dependsOn },
  };
}
