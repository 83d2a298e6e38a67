// What changing each setting does to a running cluster. The configuration reference prints it, previews name a setting as
// the cause of the actions that it lists, and test/program/effects.integration.test.ts compares it with the program.

import type { Configuration } from "./schema";
import { type ImageName, type ServiceName, serviceNames } from "./settings/services";

export const roles = ["core", "slave", "bastion"] as const;

export type Role = (typeof roles)[number];

type Cloud = Configuration["cloud"];

/** What is done to a core service's container, or to a systemd unit. `adjust` changes a container while it runs. */
export type Verb = "reload" | "restart" | "drain and restart" | "start" | "stop" | "adjust";

/** What happens to one machine. Units are named without `.service`. */
export type MachineAction = `${Verb} ${string}` | "update files" | "replace" | "add" | "remove";

/** The most that a change does, when all features are on. */
export interface Effect extends Partial<Record<Role, readonly MachineAction[]>> {
  /** For a setting that leaves running machines alone. */
  reach?: "none" | "cloud" | "newMachines" | "fixed";
  note?: string;
  /** The whole effect on the clouds where it differs. */
  on?: Partial<Record<Cloud, Effect>>;
}

export const effectOn = (effect: Effect, cloud: Cloud): Effect => effect.on?.[cloud] ?? effect;

const each =
  (...verbs: Verb[]) =>
  (...names: string[]): MachineAction[] =>
    verbs.flatMap((verb) => names.map((name): MachineAction => `${verb} ${name}`));

const reload = each("reload");
const restart = each("restart");
const drain = each("drain and restart");
const adjust = each("adjust");
const startOrStop = each("start", "stop");
const files = "update files";

const none: Effect = { reach: "none" };
const cloud: Effect = { reach: "cloud" };
const newMachines: Effect = { reach: "newMachines" };
const fixed: Effect = { reach: "fixed" };
const replacesSlaves: Effect = { slave: ["replace"] };
const deploys: Effect = { reach: "none", note: "Deploys the app." };

const onCore = (...services: string[]): Effect => ({ core: restart(...services) });
const onBoth = (...actions: MachineAction[]): Effect => ({ core: actions, slave: actions });

/** Any change of a scale set's model replaces its members. */
const inModel = (effect: Effect): Effect => ({ ...effect, on: { azure: { ...effect, slave: ["replace"] } } });

/** The same effect for several keys of a section. */
const all = (section: string, keys: readonly string[], effect: Effect): Record<string, Effect> =>
  Object.fromEntries(keys.map((key) => [`${section}.${key}`, effect]));

const offer: Effect = {
  slave: [...restart("mesos-agent"), ...drain("mesos-agent")],
  note: "Only a loss needs the drain.",
};

const scales: Effect = { core: [files], slave: ["add", "remove"] };

const slaveServices: readonly string[] = ["haproxy", "edge", "volumes"];

/** The services with a container on each core machine. */
export const coreServices: readonly string[] = serviceNames.filter((name) => name !== "volumes" && name !== "registry");

/** These derive their heap's size from the limit. */
const sizedByMemory: readonly ServiceName[] = ["zookeeper", "marathon", "chronos", "prometheus"];

function limitEffects(name: ServiceName): Record<string, Effect> {
  if (name === "registry") return all("limits.registry", ["memoryMb", "cpus"], deploys);
  const effect = (core: MachineAction[]): Effect => ({
    ...(coreServices.includes(name) && { core }),
    ...(slaveServices.includes(name) && { slave: restart(name) }),
  });
  return {
    [`limits.${name}.memoryMb`]: effect(sizedByMemory.includes(name) ? restart(name) : adjust(name)),
    // The number of HAProxy's threads is in a file that the route controller reads too.
    [`limits.${name}.cpus`]: name === "haproxy" ? onBoth(...restart("edge", "haproxy")) : effect(restart(name)),
  };
}

/** The registry's clean-up has a list of the service images. */
const image = (core: string[], slave: string[] = []): Effect => ({
  core: [...restart(...core), files],
  slave: restart(...slave),
});

const imageEffects: Record<ImageName, Effect> = {
  zookeeper: image(["zookeeper"]),
  mesos: image(["mesos-master"], ["mesos-agent"]),
  marathon: image(["marathon"]),
  chronos: image(["chronos"]),
  "mesos-dns": image(["mesos-dns"]),
  console: image(["console"]),
  "config-server": image(["config-server"]),
  bind: image(["bind", "kea"]),
  haproxy: image(["haproxy"], ["haproxy"]),
  edge: image(["edge", "marathon"], ["edge"]),
  volumes: image([], ["volumes"]),
  registry: { core: startOrStop("drover-clean-registry.timer"), slave: [files], note: "Deploys the registry." },
  backup: image(["backup"]),
  prometheus: image(["prometheus"]),
  alertmanager: image(["alertmanager"]),
  "node-exporter": image(["drover-node-exporter"], ["drover-node-exporter"]),
};

const newRegistry = {
  core: [...restart(...coreServices, "drover-node-exporter"), files],
  slave: [...restart(...slaveServices, "mesos-agent", "drover-node-exporter"), files],
} as const;

const registryLogin = "drover-registry-login.timer";

/** The units that read a slave's internal logins. */
const withLogins = restart("edge", "mesos-agent", "volumes");

const resize = {
  core: ["add", "remove", ...restart(...coreServices), ...startOrStop("drover-heal-metrics"), files],
  slave: [...drain("docker"), ...restart("drover-resolver"), ...withLogins, files],
} as const;

const proxied = {
  core: [...drain("docker"), ...restart("config-server", "alertmanager"), files],
  slave: [...drain("docker"), ...restart("mesos-agent"), files],
  bastion: [files],
} as const;

/** The services that publish or route a service's host name. */
const routing = restart("config-server", "console", "edge", "haproxy");

const backupToggle = [...startOrStop("backup"), ...restart("console", "prometheus"), files] as const;
const inFolder = "Only a folder as the repository replaces the machines.";

/**
 * By key. `<name>` stands for any entry of a map. The key of a map or of an optional section stands for adding or
 * removing an entry or the section.
 */
export const effects: Readonly<Record<string, Effect>> = {
  cloud: fixed,
  slaves: scales,
  pools: scales,
  "pools.<name>.number": scales,
  "pools.<name>.first": { ...scales, on: { azure: none } },
  "pools.<name>.size": replacesSlaves,
  "pools.<name>.zones": {
    slave: drain("mesos-agent"),
    on: { openstack: replacesSlaves, azure: { ...fixed, note: "A zone can be added." } },
  },
  "pools.<name>.attributes": offer,
  "pools.<name>.spot": fixed,
  ...all("slave", ["cpus", "memoryMb", "diskMb", "ports", "attributes"], offer),
  core: {
    ...resize,
    on: {
      machines: fixed,
      azure: {
        core: resize.core,
        slave: [...resize.slave, ...restart("drover-leave"), "replace"],
        note: "Only a change of the first three machines replaces the slaves.",
      },
    },
  },
  "core.<name>.id": fixed,
  "core.<name>.zone": { ...none, on: { azure: fixed, openstack: fixed } },
  zones: { slave: drain("mesos-agent") },
  "machines.core.size": newMachines,
  "machines.core.diskGb": { ...cloud, note: "The disks can only grow." },
  "machines.slave.size": replacesSlaves,
  "machines.slave.diskGb": { ...none, on: { azure: replacesSlaves } },
  "machines.bastion.size": { ...cloud, note: "The cloud restarts the bastion." },
  tags: cloud,
  slaveTimeoutSeconds: onCore("mesos-master"),
  "taskLimits.enabled": {
    slave: [...restart("mesos-agent"), ...drain("docker")],
    note: "Applies to tasks that start afterwards. Docker restarts only without `internalAuth`.",
    on: { docker: { slave: restart("mesos-agent") } },
  },
  ...all("taskLimits", ["processes", "reservedMemoryMb"], { slave: restart("mesos-agent") }),
  drainTimeoutSeconds: onCore("console"),
  maxUnavailable: none,
  purpose: cloud,
  domain: {
    core: [...routing, ...restart("marathon", "chronos", "alertmanager", "prometheus", "drover-resolver")],
    slave: restart("drover-resolver", "edge"),
    on: {
      azure: {
        core: [...newRegistry.core, ...restart("drover-resolver", registryLogin)],
        slave: [...newRegistry.slave, ...restart("drover-resolver", registryLogin)],
        note: "The default registry's name depends on the domain.",
      },
    },
  },
  "network.subnet": fixed,
  "frontDoor.httpPort": cloud,
  "frontDoor.httpsPort": onCore("marathon", "chronos", "console", "edge", "haproxy", "alertmanager", "prometheus"),
  "frontDoor.ports": cloud,
  "access.sshFrom": cloud,
  "access.webFrom": { ...cloud, on: { machines: { core: reload("drover-firewall") } } },
  ...all("certificate", ["file", "key", "acme.directory", "acme.caFile", "acme.email"], onCore("edge")),
  "certificate.acme": onCore("edge", "haproxy"),
  "dns.forwarders": {
    ...onCore("config-server", "mesos-dns"),
    on: {
      machines: onCore("config-server", "mesos-dns", "drover-resolver"),
      openstack: onCore("config-server", "mesos-dns", "drover-resolver"),
    },
  },
  configRepository: onCore("config-server"),
  ...all("configRepository", ["url", "branch", "intervalSeconds"], onCore("config-server")),
  dhcp: { core: startOrStop("kea") },
  registryMirror: onBoth(...reload("docker")),
  aptMirror: inModel(newMachines),
  httpProxy: {
    ...proxied,
    on: { azure: { ...proxied, core: [...proxied.core, ...restart(registryLogin)], slave: ["replace"] } },
  },
  ...all("volumes", ["graceSeconds", "defaultSizeGb"], { slave: restart("volumes") }),
  blockVolumes: cloud,
  "blockVolumes.<name>.sizeGb": cloud,
  ...all("blockVolumes.<name>", ["fs", "type", "zone"], fixed),
  "blockVolumes.<name>.protect": none,
  "sharedVolume.enabled": {
    core: [
      ...startOrStop("glusterd", "drover-brick-guard", "drover-inode-guard", "drover-port-guard"),
      ...startOrStop("drover-heal-metrics", "drover-clean-registry.timer"),
      ...restart("backup"),
      files,
    ],
    slave: [...startOrStop("drover-shared-volume", "drover-cached-folders"), ...withLogins, files],
  },
  ...all("sharedVolume", ["sizeGb", "reserveGb", "quotasGb"], { ...none, note: "Sets an option of the volume." }),
  "sharedVolume.cachedFolders": {
    slave: [...startOrStop("drover-cached-folders"), ...restart("drover-cached-folders")],
    note: "Applies to tasks that start afterwards.",
  },
  "sharedVolume.tls": fixed,
  backup: { core: backupToggle, on: { docker: { core: [...backupToggle, "replace"], note: inFolder } } },
  "backup.repository": { ...onCore("backup"), on: { docker: { core: ["restart backup", "replace"], note: inFolder } } },
  ...all("backup", ["password", "schedule", "variables", "sshKey", "sshHostKey"], onCore("backup")),
  ...all("backup.keep", ["last", "hourly", "daily", "weekly", "monthly"], onCore("backup")),
  monitoring: {
    core: [
      ...startOrStop("prometheus", "alertmanager"),
      ...startOrStop("drover-node-exporter", "drover-heal-metrics", "drover-zookeeper-metrics"),
      ...routing,
      files,
    ],
    slave: startOrStop("drover-node-exporter"),
  },
  ...all("metrics", ["retentionDays", "maxSizeMb"], onCore("prometheus")),
  ...all("alerts", ["webhook", "email.to"], onCore("alertmanager")),
  "alerts.email": onCore("alertmanager", "chronos"),
  ...all("alerts.email", ["server", "from", "username", "password", "requireTls"], onCore("alertmanager", "chronos")),
  ...all(
    "alerts",
    ["diskPercent", "slaveMinutes", "deploymentMinutes", "jobMinutes", "certificateDays"],
    onCore("prometheus"),
  ),
  logForwarding: onBoth(...startOrStop("drover-log-forwarding")),
  ...all("logForwarding", ["url", "caCertificate", "queueMb"], onBoth(...restart("drover-log-forwarding"))),
  ...all("retention", ["imageDays", "glusterLogMb"], onBoth(files)),
  "retention.sandboxDays": { slave: restart("mesos-agent") },
  ...all("retention", ["registryDays", "registryTags"], { core: [files] }),
  "retention.journalMb": onBoth(...restart("systemd-journald")),
  "retention.auditMb": onCore("edge"),
  apps: { ...none, note: "Deploys or removes the app." },
  ...all(
    "apps.<name>",
    ["definition", "overrides", "profiles", "project", "variables", "settings", "secrets"],
    deploys,
  ),
  ...all("apps.<name>", ["timeoutSeconds", "rollBack", "canary"], none),
  ...all("apps.<name>.canary", ["instances", "watchSeconds", "promote"], none),
  appRegistry: { core: startOrStop("drover-clean-registry.timer"), slave: [...withLogins, files] },
  registryLogins: { slave: [files] },
  ...all("registryLogins.<name>", ["server", "username", "password"], { slave: [files] }),
  "chronos.placement": {
    core: [...startOrStop("chronos"), ...routing, ...restart("backup", "prometheus"), files],
    slave: [files],
  },
  restart: { core: adjust(...coreServices) },
  ...Object.assign({}, ...serviceNames.map(limitEffects)),
  ...Object.fromEntries(Object.entries(imageEffects).map(([name, effect]) => [`images.${name}`, effect])),
  registry: {
    core: [...newRegistry.core, ...startOrStop(registryLogin)],
    slave: [...newRegistry.slave, ...startOrStop(registryLogin)],
  },
  "registry.server": newRegistry,
  ...all("registry", ["username", "password"], cloud),
  readyTimeoutSeconds: {
    core: [...restart("backup"), files],
    slave: [...restart("haproxy", "mesos-agent", "volumes"), files],
    note: "Values up to 300 change no machine.",
  },
  gateTimeoutSeconds: none,
  coreHealthCheckSeconds: onCore(...coreServices),
  sessionTimeoutSeconds: { core: restart("mesos-master", "marathon", "chronos"), slave: restart("mesos-agent") },
  internalAuth: fixed,
  oidc: onCore("edge"),
  ...all("oidc", ["issuer", "clientId", "clientSecret", "caFile", "scopes"], onCore("edge")),
  ...all("oidc", ["nameClaim", "roleClaim", "admins", "readers"], onCore("edge")),
  "unconfined.apps": onCore("marathon"),
  "unconfined.jobs": onCore("chronos"),
  volumeUsers: onCore("marathon", "chronos"),
  frameworks: {
    core: [...restart("mesos-master"), ...reload("drover-host-firewall")],
    slave: reload("drover-host-firewall"),
  },
  ...all("frameworks.<name>", ["users", "roles"], onCore("mesos-master")),
  sealingKeys: none,
  rotation: inModel({
    core: [...restart(...coreServices, "drover-slave-config"), files],
    slave: [...withLogins, files],
    bastion: [files],
  }),
  "ownMachines.addresses": {
    ...onCore("config-server"),
    ...replacesSlaves,
    note: "A core machine's address cannot change.",
  },
  ...all("ownMachines", ["user", "key"], none),
  ...all("azure", ["location", "resourceGroup", "zones"], fixed),
  "azure.natGateway": cloud,
  ...all("azure.image", ["publisher", "offer", "sku", "version"], {
    ...replacesSlaves,
    note: "Other machines get it when they are replaced.",
  }),
  ...all("openstack", ["cloud", "region"], { ...cloud, note: "It must still lead to the same resources." }),
  ...all("openstack", ["pluginVersion", "externalNetwork", "loadBalancerProvider"], cloud),
  "openstack.caFile": { slave: restart("volumes") },
  ...all("openstack", ["zones", "volumeType"], fixed),
  "openstack.volumeZones": cloud,
  ...all("openstack", ["image", "bootVolumeGb", "createBootVolumes"], newMachines),
  ...all("openstack", ["accessRules", "crossZoneAttach"], { slave: restart("volumes") }),
  "openstack.loadBalancer": { core: startOrStop("keepalived") },
  ...all("policy", ["previewFirst", "levels", "maximumSlaves", "maximumRemovedShare", "confirmRemoval"], none),
  ...all("policy", ["deleteData", "monthlyBudget", "prices", "openPorts", "dockerSocket", "privileged"], none),
  ...all("policy", ["root", "imagesByTag", "credentialWithoutRules", "encryptedVolumeTypes"], none),
};
