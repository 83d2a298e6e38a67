import { type Command, InvalidArgumentError } from "commander";
import type { Settings } from "../../components/apps/app-settings";
import { readInstallFile } from "../../components/apps/install-file";
import { withCluster } from "../cluster/cluster";
import { hasCluster } from "../cluster/outputs";
import { environmentOption, examples, needsNoEnvironmentIf, timeoutOption } from "../command-line";
import { settingsToDeclare } from "../install/current-settings";
import { type Declaration, declareServices } from "../install/declare";
import { confirmReplacement } from "../install/existing";
import { installService, isInstalled } from "../install/install";
import { assertUndeclared, declaringKeys } from "../install/installed";
import {
  assertSettingsFit,
  readService,
  type Service,
  serviceFolders,
  warningsOf,
  withRequirements,
} from "../install/service";
import { stackEnvironment } from "../pulumi/stack";
import { renderTable } from "../terminal/format";
import { say } from "../terminal/progress";

interface InstallOptions {
  environment: string;
  timeout: number;
  set?: Settings;
  declare?: boolean;
}

function addSetting(text: string, settings: Settings = {}): Settings {
  const [, key, value = ""] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (!key) throw new InvalidArgumentError("it must be <name>=<value>, such as mem=1024");
  return { ...settings, [key]: value };
}

export function addInstall(drover: Command): void {
  const command = drover.command("install");
  command
    .description(
      "Build, push and deploy a folder of apps/, with generated secrets. Waits until it is healthy, and prints how to connect. " +
        "Run it again to roll out a change.",
    )
    .argument("[service]", "the folder's name; without it, the services are listed")
    .option(
      "--set <[app.]name=value>",
      "cpus, mem, instances, volume, volumeGb, zone or a VARIABLE; repeatable",
      addSetting,
    )
    .option("--declare", "write it into drover:apps instead, for the next `drover up`")
    .addOption(environmentOption())
    .addOption(timeoutOption(900))
    .addHelpText("after", examples("install", "install postgis", "install hdfs --set datanode.volumeGb=500"))
    .action(async (name: string | undefined, options: InstallOptions) => {
      if (name !== undefined) return install(name, options);
      if (options.set || options.declare) command.error("error: name the service. `drover install` lists them");
      list();
    });
  needsNoEnvironmentIf(command, () => command.args.length === 0);
}

function list(): void {
  const rows = [...serviceFolders()].flatMap(([name, folder]) => {
    const { description, refusal } = readInstallFile(folder);
    return refusal ? [] : [[name, description]];
  });
  process.stdout.write(renderTable([["SERVICE", "DESCRIPTION"], ...rows]));
}

/** A new entry takes over the settings and secrets that the service runs with. */
async function declarationOf(service: Service, stack: string, given: Settings): Promise<Declaration> {
  const mayRun = declaringKeys(service, stackEnvironment(stack)).size === 0 && (await hasCluster(stack));
  if (!mayRun) return { service, given };
  return withCluster(stack, async (cluster) => {
    await confirmReplacement(cluster, service);
    return { service, given: await settingsToDeclare(cluster, service, given) };
  });
}

async function install(name: string, options: InstallOptions): Promise<void> {
  const { environment: stack, timeout: timeoutSeconds, set: given = {} } = options;
  const service = readService(name);
  const required = withRequirements(service).slice(0, -1);
  for (const each of required) assertSettingsFit(each, {});
  assertSettingsFit(service, given);
  for (const warning of warningsOf(service)) process.stderr.write(`warning: ${warning}\n`);
  if (options.declare) {
    const declarations: Declaration[] = [];
    for (const each of required.filter((each) => declaringKeys(each, stackEnvironment(stack)).size === 0)) {
      declarations.push(await declarationOf(each, stack, {}));
    }
    await declareServices([...declarations, await declarationOf(service, stack, given)], stack, timeoutSeconds);
    return say(`To deploy it, run: drover up ${stack}`);
  }
  await withCluster(stack, async (cluster) => {
    const environment = stackEnvironment(stack);
    assertUndeclared(service, environment, stack, "To roll out a change, run");
    for (const each of required) {
      if (await isInstalled(cluster, each)) continue;
      assertUndeclared(each, environment, stack, "To deploy it first, run");
      say(`${service.name} requires ${each.name}, which is installed first`);
      await installService(cluster, each, { environment, given: {}, timeoutSeconds });
    }
    await installService(cluster, service, { environment, given, timeoutSeconds });
  });
}
