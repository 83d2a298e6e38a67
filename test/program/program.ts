import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { settingsType } from "../../stacks/cluster-resources";
// The program is loaded with require().
import "tsx/cjs";
import { speedUpStructs } from "@drover/lib/pulumi/fast-structs";
import { disableTraces } from "@drover/lib/pulumi/no-traces";
import { replace } from "@drover/lib/pulumi/patch";
import * as pulumi from "@pulumi/pulumi";
import { afterAll, vi } from "vitest";
import { parse } from "yaml";
import type { BuildRecord } from "../../components/build-record";
import { imageNames, optionalImageNames } from "../../stacks/settings/services";
import { type ConfigPart, filesOf, mountedFolder, unitsOf } from "../../templates/machine/config";
import { configOutputs } from "../mocks/cloud";

/** A resource that the program registered. */
export interface Registered {
  type: string;
  name: string;
  /** Inputs with secrets unwrapped. */
  inputs: Record<string, unknown>;
  /** Names of the inputs that are secret, or hold a secret. */
  secret: ReadonlySet<string>;
  /** Name of the explicit provider in the program; empty for the default one. */
  provider: string;
}

/** One run of index.ts: its resources by `type::name`, and its outputs. */
export interface Built {
  resources: ReadonlyMap<string, Registered>;
  /** The resources that record arguments. They change with every setting, so they are not among `resources`. */
  settings: ReadonlyMap<string, Registered>;
  outputs: Record<string, unknown>;
  secretOutputs: ReadonlySet<string>;
}

/** Placeholder secrets that tests can search for. */
export const secrets = {
  caKey: "-----SECRET-CA-KEY-----",
  serverKey: "-----SECRET-SERVER-KEY-----",
  sshPrivateKey: "-----SECRET-SSH-KEY-----",
  password: "secret-password",
  seed: "secret-seed",
  registryPassword: "secret-registry-password",
  volumeSecret: "secret-of-the-volume-driver",
};

/** A placeholder for the key of an internal certificate. */
export const memberKey = "-----SECRET-MEMBER-KEY-----";

/** State folder of the runs: the program writes the SSH key there. */
const state = mkdtempSync(join(tmpdir(), "drover-program-"));
afterAll(() => rmSync(state, { recursive: true }));

/** The results of the providers' functions. */
const answers: Record<string, object> = {
  "openstack:networking/getNetwork:getNetwork": { id: "external-network" },
  "openstack:images/getImage:getImage": { id: "debian-image" },
  "openstack:identity/getAuthScope:getAuthScope": {
    region: "RegionOne",
    serviceCatalogs: [
      {
        type: "identity",
        endpoints: [{ interface: "public", region: "RegionOne", url: "https://keystone.example:5000" }],
      },
    ],
  },
  "drover:index:checkData": { refusal: "" },
  "drover:index:checkPools": { refusal: "" },
  "azure-native:containerregistry:listRegistryCredentials": {
    username: "registry",
    passwords: [{ name: "password", value: secrets.registryPassword }],
  },
};

/** Outputs of the identity that are not secret. */
export const identity = {
  caCertificate: "CA certificate",
  serverCertificate: "server certificate",
  serverNotAfter: "2099-01-01T00:00:00Z",
  authorities: "CA certificate",
  authorizedKeys: "ssh-ed25519 AAAA drover",
  username: "admin",
};

disableTraces();
speedUpStructs(require("google-protobuf/google/protobuf/struct_pb"));
// The SDK tracks every promise, to report leaks when a program exits. No program exits here.
replace(require("@pulumi/pulumi/runtime/debuggable"), "debuggablePromise", (promise: Promise<unknown>) => promise);

/** The result of set-up. `digest` is the images' tag. */
function setUp(digest: string): BuildRecord {
  const images = Object.fromEntries(
    [...imageNames, ...optionalImageNames].map((name) => [name, `drover/${name}:${digest}`]),
  );
  const machine = "drover/machine:0123456789ab";
  return {
    store: `drover-images-${digest}`,
    clone: "/clone/.drover",
    cgroupVersion: 1,
    images: { ...images, machine },
    appImages: { kafka: "drover/kafka:0123456789ab" },
  };
}

/** The shipped configuration of an environment. */
export function shipped(stack: string): Record<string, unknown> {
  return (parse(readFileSync(`stacks/Pulumi.${stack}.yaml`, "utf8")) as { config: Record<string, unknown> }).config;
}

/** Unwraps a secret. */
function unwrapped(value: unknown): unknown {
  return pulumi.runtime.isRpcSecret(value) ? pulumi.runtime.unwrapRpcSecret(value) : value;
}

/** The outputs that a provider adds to the inputs. */
function computed({ type, name, inputs }: pulumi.runtime.MockResourceArgs): Record<string, unknown> {
  switch (type) {
    case "drover:index:Identity":
      return {
        ...identity,
        ...Object.fromEntries(Object.entries(secrets).map(([k, v]) => [k, pulumi.secret(v)])),
        generations: pulumi.secret([{ caKey: secrets.caKey }]),
        seeds: pulumi.secret([{ generation: 0, secret: secrets.seed }]),
        formerPassword: pulumi.secret(secrets.password),
      };
    case "drover:index:Certificate":
      return { certificate: `certificate of ${inputs.commonName}`, key: pulumi.secret(memberKey) };
    case "drover:index:OwnMachine":
      return { instance: `${name}-instance` };
    case "drover:index:MachineConfig":
    case "drover:index:PoolConfig":
      // Like the provider, which does not return the files.
      return { ...configOutputs(inputs), parts: [] };
    case "docker:index/volume:Volume":
      return { mountpoint: `/var/lib/docker/volumes/${inputs.name}/_data` };
    case "openstack:networking/floatingIp:FloatingIp":
      return { address: `198.51.100.${inputs.description.endsWith("bastion") ? 1 : 2}` };
    case "openstack:loadbalancer/loadBalancer:LoadBalancer":
      return { vipPortId: "vip-port" };
    case "openstack:blockstorage/volume:Volume":
      return { id: `${name}-01234567890123456789` };
    case "openstack:identity/applicationCredential:ApplicationCredential":
      return { secret: secrets.volumeSecret };
    case "azure-native:network:PublicIPAddress":
      return { ipAddress: `198.51.100.${name.startsWith("bastion") ? 1 : 2}` };
    case "azure-native:resources:ResourceGroup":
      return { name: inputs.resourceGroupName };
    case "azure-native:compute:VirtualMachine":
      return { vmId: `${name}-id` };
    case "azure-native:managedidentity:UserAssignedIdentity":
      return { clientId: `${name}-client`, principalId: `${name}-principal` };
    default:
      return {};
  }
}

/** Runs index.ts. Its imports stay loaded, because loading them takes longer than running them. */
export async function stockProgram(): Promise<object> {
  delete require.cache[require.resolve("../../index.ts")];
  return require("../../index.ts");
}

/**
 * Runs a program, by default index.ts, against Pulumi's mocks.
 * @param config the stack's configuration; the shipped one by default
 * @param digest the tag of all images except the machine image
 */
export async function build(
  stack: string,
  config: Readonly<Record<string, unknown>> = shipped(stack),
  digest = "0123456789ab",
  program = stockProgram,
): Promise<Built> {
  const resources = new Map<string, Registered>();
  const settings = new Map<string, Registered>();
  const texts: Record<string, string> = {};
  writeFileSync(join(state, "images.json"), JSON.stringify(setUp(digest)));
  vi.stubEnv("DROVER_STATE_DIR", state);
  // No plugin is needed.
  vi.stubEnv("PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION", undefined);
  try {
    await pulumi.runtime.setMocks(
      {
        newResource(args) {
          const key = `${args.type}::${args.name}`;
          const registered = args.type === settingsType ? settings : resources;
          if (registered.has(key)) throw new Error(`${key} is registered twice`);
          const entries = Object.entries(args.inputs as Record<string, unknown>);
          registered.set(key, {
            type: args.type,
            name: args.name,
            inputs: Object.fromEntries(entries.map(([name, value]) => [name, unwrapped(value)])),
            secret: new Set(entries.filter(([, value]) => pulumi.runtime.isRpcSecret(value)).map(([name]) => name)),
            provider: args.provider?.split("::").at(-2) ?? "",
          });
          return { id: `${args.name}-id`, state: { ...args.inputs, ...computed(args) } };
        },
        call: ({ token }) => {
          const answer = answers[token];
          if (!answer) throw new Error(`the program calls ${token}, for which there is no mock`);
          return answer;
        },
      },
      "drover",
      stack,
    );
    for (const [key, value] of Object.entries(config)) {
      texts[key] = typeof value === "string" ? value : JSON.stringify(value);
    }
    pulumi.runtime.setAllConfig(texts);
    const exported: Record<string, unknown> = { ...(await program()) };
    const secretOutputs = new Set<string>();
    const outputs: Record<string, unknown> = {};
    for (const [name, value] of Object.entries(exported)) {
      const output = pulumi.output(value);
      outputs[name] = await resolved(output);
      if (await pulumi.isSecret(output)) secretOutputs.add(name);
    }
    return { resources, settings, outputs, secretOutputs };
  } finally {
    await pulumi.runtime.disconnect();
    vi.unstubAllEnvs();
  }
}

function resolved<T>(output: pulumi.Output<T>): Promise<T> {
  return new Promise((resolve) => {
    output.apply(resolve);
  });
}

/** The resources of one type, by name. */
export function ofType({ resources }: Built, type: string): Map<string, Registered> {
  return new Map([...resources.values()].filter((found) => found.type === type).map((found) => [found.name, found]));
}

/** The configurations by hostname. That of a scale set is listed as `pool-<name>`. */
export function configs(built: Built): Map<string, Registered> {
  const all = [...ofType(built, "drover:index:MachineConfig"), ...ofType(built, "drover:index:PoolConfig")];
  return new Map(all.map(([name, config]) => [name.replace(/-config$/, ""), config]));
}

/** The parts of a machine's configuration by name, in their order. */
export function machineParts(built: Built, machine: string): Map<string, ConfigPart> {
  const config = configs(built).get(machine);
  if (!config) throw new Error(`${machine} has no configuration`);
  const parts = (config.inputs.parts as unknown[]).map(unwrapped) as ConfigPart[];
  return new Map(parts.map((part) => [part.name, part]));
}

/** The contents of a machine's files and unit files by path. */
export function machineFiles(built: Built, machine: string): Map<string, string> {
  const files = [...machineParts(built, machine).values()].flatMap(filesOf);
  return new Map(files.map(({ path, content }) => [path, content]));
}

/** All containers' inputs. A core service's mounted files are listed as its uploads. */
export function containers(built: Built): Map<string, ContainerInputs> {
  const mounted = (machine: string, { name, volumes = [] }: ContainerInputs) =>
    machineParts(built, machine)
      .get(`${name}-container`)
      ?.files?.map(({ path, content, permissions }) => {
        const file = volumes.find(({ hostPath }) => hostPath === path)?.containerPath;
        if (!file || !path.startsWith(mountedFolder)) throw new Error(`${name} on ${machine} does not mount ${path}`);
        return { file, content, permissions };
      });
  const machines = [...configs(built).keys()];
  return new Map(
    [...ofType(built, "docker:index/container:Container")].map(([name, registered]) => {
      const inputs = registered.inputs as unknown as ContainerInputs;
      const machine = machines.find((hostname) => name.endsWith(`${inputs.name}-${hostname}`));
      return [name, { uploads: machine === undefined ? undefined : mounted(machine, inputs), ...inputs }];
    }),
  );
}

/** The container inputs that tests check. */
export interface ContainerInputs {
  name: string;
  image: string;
  memory?: number;
  cpus?: string;
  cpuShares?: number;
  privileged?: boolean;
  restart?: string;
  mustRun?: boolean;
  logDriver?: string;
  logOpts?: Record<string, string>;
  envs?: string[];
  ports?: { ip?: string; external?: number; internal: number }[];
  volumes?: { hostPath?: string; volumeName?: string; containerPath: string; readOnly?: boolean }[];
  mounts?: unknown[];
  networksAdvanced?: { name: string; ipv4Address?: string }[];
  networkMode?: string;
  uploads?: { file: string; content: string }[];
  labels?: { label: string; value: string }[];
  capabilities?: { adds?: string[]; drops?: string[] };
  healthcheck?: { tests: string[] };
}

/** Whether a container is a machine. */
export function isMachine({ image, mustRun }: ContainerInputs): boolean {
  return image.startsWith("drover/machine:") && mustRun !== false;
}

/** A one-shot container that fills a machine's image store. */
export function isSeed({ mustRun }: ContainerInputs): boolean {
  return mustRun === false;
}

/** All files and unit files of a machine, each after its path. */
export function configText(built: Built, machine: string): string {
  return [...machineFiles(built, machine)].flat().join("\n");
}

/** The units that a machine enables. */
export function machineUnits(built: Built, machine: string): string[] {
  return [...machineParts(built, machine).values()].flatMap(unitsOf);
}

/** The images that a machine gets. */
export function machineImages(built: Built, machine: string): string[] {
  return [...machineParts(built, machine).values()].flatMap(({ images = [] }) => images);
}
