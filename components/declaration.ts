import { writeFileSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { clusterType } from "../plugins/drover/sdk/names";
import type { CheckDataResult, CheckedCluster } from "../plugins/drover/server/check-data";
import {
  type ClusterSettings,
  configOf,
  defaultClusterName,
  environmentOfSettings,
  permittedByStack,
  type StackConfig,
  settingsFileVariable,
  settingsType,
  splitName,
} from "../stacks/cluster-resources";
import { ConfigurationError, type Environment, settingsOf } from "../stacks/environment";
import { labelPattern } from "../stacks/patterns";
import { assertComposeResolved, checkImages, imageFolders } from "./apps/app-images";
import { type DeclaredApps, declaredApps } from "./apps/declared-apps";
import { checkCloud } from "./clouds";
import { type ClusterArgs, validatedArgs } from "./cluster-args";
import { dataPlan } from "./data-plan";
import { assertImagesBuilt } from "./images";
import { type LocalSetUp, readLocalSetUp } from "./local-setup";
import { checkRulesInPreview } from "./preview-rules";
import { type CertificateFiles, readCertificateFiles } from "./proxy/certificate-files";
import { qualifiedStack } from "./recorded-cluster";

type PlannedCluster = Omit<CheckedCluster, "urn"> & { urn?: pulumi.Output<string> };

/** A cluster as the program declares it, before any of its resources is registered. */
export interface Declaration {
  /** Starts the names of its resources: `shop/`, or nothing for the default cluster. */
  prefix: string;
  /** `prefix`, and those whose resources the cluster adopts. */
  prefixes: readonly string[];
  environment: Environment;
  apps: DeclaredApps;
  local: LocalSetUp;
  certificateFiles: CertificateFiles;
  /** What the data check receives. Apps in code add themselves to its plan. */
  planned: PlannedCluster;
  /** Resolves when the data check has passed. By then the program has declared all apps. */
  checked: Promise<unknown>;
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

/** The clusters that have been declared and not yet checked. */
let pending: { clusters: PlannedCluster[]; checked: Promise<CheckDataResult> } | undefined;

/** Once the program has declared its clusters and apps, fails it if the update would delete data that nobody has named. */
async function checkData(clusters: readonly PlannedCluster[]): Promise<CheckDataResult> {
  await setImmediate();
  pending = undefined;
  const args = { stack: pulumi.getStack(), qualifiedStack: qualifiedStack(), clusters };
  const result: CheckDataResult = await pulumi.runtime.invoke("drover:index:checkData", args);
  if (result.refusal) throw new pulumi.RunError(result.refusal);
  return result;
}

/** Whether apps can still be added to a cluster's plan. */
export const isUnchecked = ({ planned }: Declaration): boolean => pending?.clusters.includes(planned) ?? false;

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

/** Leaves out the stack's permission to delete data, which counts for one update, and the kept sealing keys, which describe no resource. */
function recordable(args: Record<string, unknown>, permitted: readonly string[]): StackConfig {
  const { deleteData = [], ...policy } = (args.policy ?? {}) as { deleteData?: string[] };
  const remaining = [deleteData].flat().filter((name) => !permitted.includes(name));
  return configOf({ ...args, sealingKeys: undefined, policy: { ...policy, deleteData: remaining } });
}

function recordedArgs(
  args: Record<string, unknown>,
  permitted: readonly string[],
): Pick<ClusterSettings, "config" | "overridden"> {
  const config = recordable(args, permitted);
  const ofStack = recordable(settingsOf(pulumi.runtime.allConfig()), permitted);
  return {
    config,
    overridden: Object.keys({ ...ofStack, ...config })
      .filter((key) => config[key] !== ofStack[key])
      .sort(),
  };
}

/**
 * Reads and checks everything that an environment refers to.
 * @param source what messages blame, if not the stack's file
 */
function readInputs(
  environment: Environment,
  source: string | undefined,
): Pick<Declaration, "apps" | "local" | "certificateFiles"> {
  try {
    const [apps, local] = [declaredApps(environment, (line) => void pulumi.log.warn(line)), readLocalSetUp()];
    checkImages(apps, environment, local);
    if (!pulumi.runtime.isDryRun()) assertImagesBuilt(environment, local, imageFolders(apps));
    if (!pulumi.runtime.isDryRun()) assertComposeResolved(apps, environment);
    checkCloud(environment);
    return { apps, local, certificateFiles: readCertificateFiles(environment) };
  } catch (error) {
    throw source && error instanceof ConfigurationError
      ? new ConfigurationError(environment.name, error.problems, source)
      : error;
  }
}

/**
 * Validates a cluster's arguments, includes it in the data check, and records its settings.
 * @throws ConfigurationError
 */
export function declareCluster(name: string, args: ClusterArgs, opts: pulumi.ComponentResourceOptions): Declaration {
  const stack = pulumi.getStack();
  const environmentId = environmentName(name, args.environment, pending?.clusters ?? []);
  const prefix = name === defaultClusterName(stack) ? "" : `${name}/`;
  // The main cluster takes over the resources of the default one, so that a program can replace the stock program.
  const adopts = prefix !== "" && environmentId === stack;
  const renamed = (opts.aliases ?? [])
    .map((alias) => Object(alias).name)
    .filter((former) => typeof former === "string");
  const prefixes = [prefix, ...(prefix ? renamed.map((former) => `${former}/`) : []), ...(adopts ? [""] : [])];

  const deleteData = permittedByStack(stack, pulumi.runtime.allConfig(), environmentId);
  const source = `the arguments of the cluster ${name}`;
  const valid = validatedArgs(environmentId, args, source);
  const settings = { environment: environmentId, prefixes, ...recordedArgs(valid, deleteData) };
  const environment = environmentOfSettings(settings, deleteData);
  const settingsFile = process.env[settingsFileVariable];
  if (settingsFile && environmentId === stack) {
    writeFileSync(settingsFile, JSON.stringify(settings), { mode: 0o600 });
    throw new pulumi.RunError(`stopped because ${settingsFileVariable} is set`);
  }
  const inputs = readInputs(environment, settings.overridden.length > 0 ? source : undefined);
  const urn = opts.aliases?.length ? undefined : pulumi.createUrn(name, clusterType, opts.parent);
  const planned: PlannedCluster = { settings, deleteData, plan: dataPlan(environment, inputs.apps), urn };

  const clusters = pending?.clusters ?? [];
  pending ??= { clusters, checked: checkData(clusters) };
  clusters.push(planned);
  const { checked } = pending;
  const recorded = new Settings(`${prefix}settings`, settings, {
    parent: opts.parent,
    dependsOn: checked.then<[], never>(() => []),
  });
  // A refusal is reported once, through the settings.
  const imageDisks = checked.then(
    ({ imageDisks: names = [] }) => names.filter((disk) => prefixes.includes(splitName(disk).prefix)),
    () => [],
  );
  const limitsByDefault = checked.then(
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
    planned,
    checked,
    imageDisks,
    limitsByDefault,
    opts: { ...own, dependsOn },
  };
}
