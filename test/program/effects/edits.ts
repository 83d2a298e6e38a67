import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import type { Environment } from "../../../stacks/environment";
import { imageNames, optionalImageNames, serviceNames } from "../../../stacks/settings/services";
import { testCertificate } from "../../../templates/haproxy/test/certificate";

export type Cloud = Environment["cloud"];

/** Values by dotted key. Undefined removes a key. */
export type Values = Readonly<Record<string, unknown>>;

/** A change of one setting in a cloud's base environment. */
export interface Edit {
  cloud: Cloud;
  /** The setting's new value first, then those of other settings that must change with it. */
  to: Values;
  /** What the base environment needs for the setting to apply. */
  given?: Values;
}

const folder = mkdtempSync(join(tmpdir(), "drover-effects-"));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

async function certificate(name: string) {
  const [key = "", pem = ""] = (await testCertificate(`${name}.example`)).split(/(?=-----BEGIN CERTIFICATE)/);
  return { key, pem, file: file(`${name}.pem`, pem) };
}

const [one, other] = await Promise.all([certificate("one"), certificate("other")]);

/** A small cluster with every feature on, because a setting has its full effect only then. */
const common = {
  internalAuth: true,
  slaves: 1,
  core: { ops100: { id: 1 } },
  pools: { big: { number: 1, first: 10 } },
  monitoring: true,
  alerts: { email: { server: "smtp.example:587", from: "a@example.org", to: ["b@example.org"], username: "a" } },
  backup: {
    repository: "sftp:a@host:/b",
    password: "a",
    sshKey: "a",
    sshHostKey: "ssh-ed25519 AAAA",
    keep: { last: 1 },
  },
  logForwarding: { url: "tls://logs.example:6514" },
  certificate: { file: one.file, key: one.key, acme: { email: "a@example.org" } },
  oidc: { issuer: "https://login.example", clientId: "a", admins: ["a"] },
  configRepository: { url: "https://git.example/a" },
  dhcp: true,
  frameworks: { spark: {} },
  registryLogins: { team: { server: "images.example", username: "a", password: "a" } },
  slave: { cpus: 2, memoryMb: 1024, diskMb: 1024 },
  dns: { forwarders: ["203.0.113.53"] },
};

const onCloud = { ...common, access: { sshFrom: ["203.0.113.0/24"] }, blockVolumes: { data: { sizeGb: 1 } } };

export const bases: Record<Cloud, Values> = {
  docker: {
    ...common,
    blockVolumes: { data: { sizeGb: 1 } },
    apps: { web: { definition: "test/program/stateful-app.json" } },
  },
  machines: {
    ...common,
    frontDoor: { httpPort: 80, httpsPort: 443 },
    ownMachines: {
      addresses: { ops100: "10.77.0.10", "slave-000": "10.77.0.20", "slave-010": "10.77.0.30" },
      key: file("key", "a key"),
    },
  },
  azure: { ...onCloud, azure: { location: "westeurope", zones: ["1", "2"], image: { version: "1" } } },
  openstack: {
    ...onCloud,
    registry: { server: "registry.example/a", username: "a", password: "a" },
    machines: { core: { size: "a" }, slave: { size: "a" }, bastion: { size: "a" } },
    openstack: { externalNetwork: "a", image: "a", zones: ["a", "b"], volumeType: "a" },
  },
};

/** The entry of each map that the base environments have. */
const entries = {
  pools: "big",
  core: "ops100",
  blockVolumes: "data",
  apps: "web",
  frameworks: "spark",
  registryLogins: "team",
};

type Draft = Omit<Edit, "to"> & { value: unknown; also?: Values };

const on =
  (cloud: Cloud) =>
  (value: unknown, more: Pick<Draft, "also" | "given"> = {}): Draft[] => [{ cloud, value, ...more }];

const [docker, machines, azure, openstack] = [on("docker"), on("machines"), on("azure"), on("openstack")];
const everywhere = (value: unknown) => [docker, azure].flatMap((edit) => edit(value));
const clouds = (value: unknown) => [azure, openstack].flatMap((edit) => edit(value));

const withoutAuth = { given: { internalAuth: false } };
const withCompose = { given: { "apps.web.definition": "test/program/compose/compose.yaml" } };
const threeMachines = { ops100: { id: 1 }, ops110: { id: 2 }, ops120: { id: 3 } };

const drafts: Record<string, Draft[]> = {
  cloud: docker("azure", { also: { azure: bases.azure.azure, access: onCloud.access } }),
  slaves: everywhere(2),
  pools: everywhere({}),
  "pools.<name>.number": everywhere(2),
  "pools.<name>.first": [...docker(20), ...azure(20)],
  "pools.<name>.size": clouds("Standard_D8ds_v5"),
  "pools.<name>.zones": [...docker(["b"]), ...openstack(["b"]), ...azure(["2"])],
  "pools.<name>.attributes": docker({ rack: "a" }),
  "pools.<name>.spot": azure(true),
  "slave.cpus": docker(3),
  "slave.memoryMb": docker(2048),
  "slave.diskMb": docker(2048),
  "slave.ports": docker([9000]),
  "slave.attributes": docker({ rack: "a" }),
  core: [
    ...everywhere(threeMachines),
    ...azure({ ...threeMachines, ops130: { id: 4 }, ops140: { id: 5 } }, { given: { core: threeMachines } }),
    ...machines(threeMachines, {
      also: { "ownMachines.addresses.ops110": "10.77.0.11", "ownMachines.addresses.ops120": "10.77.0.12" },
    }),
  ],
  "core.<name>.id": docker(2),
  "core.<name>.zone": [...docker("b"), ...azure("2"), ...openstack("b")],
  zones: docker(["a"]),
  "machines.core.size": clouds("Standard_D8s_v5"),
  "machines.core.diskGb": clouds(256),
  "machines.slave.size": clouds("Standard_D8ds_v5"),
  "machines.slave.diskGb": [...azure(100), ...openstack(100)],
  "machines.bastion.size": clouds("Standard_B4ts_v2"),
  tags: clouds({ owner: "a" }),
  slaveTimeoutSeconds: docker(30),
  "taskLimits.enabled": [...docker(false), ...docker(false, withoutAuth), ...machines(false, withoutAuth)],
  "taskLimits.processes": docker(100),
  "taskLimits.reservedMemoryMb": docker(2048),
  drainTimeoutSeconds: docker(30),
  gateTimeoutSeconds: docker(60),
  coreHealthCheckSeconds: docker(60),
  sessionTimeoutSeconds: docker(40),
  maxUnavailable: docker(2),
  purpose: clouds("production"),
  domain: everywhere("shop.example"),
  "network.subnet": docker("10.78.0.0/24"),
  "frontDoor.httpPort": docker(8081),
  "frontDoor.httpsPort": docker(8444),
  "frontDoor.ports": [...docker([10_000]), ...azure([10_000])],
  "access.sshFrom": clouds(["198.51.100.0/24"]),
  "access.webFrom": [...clouds(["198.51.100.0/24"]), ...machines(["198.51.100.0/24"])],
  "certificate.file": docker(other.file, { also: { "certificate.key": other.key } }),
  "certificate.key": docker(other.key, { also: { "certificate.file": other.file } }),
  "certificate.acme": docker(undefined),
  "certificate.acme.directory": docker("https://acme.example/directory"),
  "certificate.acme.caFile": docker(other.file),
  "certificate.acme.email": docker("b@example.org"),
  "dns.forwarders": [docker, machines, openstack].flatMap((edit) => edit(["203.0.113.54"])),
  configRepository: docker(undefined, { given: { dhcp: false } }),
  "configRepository.url": docker("https://git.example/b"),
  "configRepository.branch": docker("b"),
  "configRepository.intervalSeconds": docker(60),
  dhcp: docker(false),
  registryMirror: everywhere("https://mirror.example"),
  aptMirror: [docker, azure, openstack].flatMap((edit) => edit("https://mirror.example/debian")),
  httpProxy: clouds("http://proxy.example:3128"),
  "volumes.graceSeconds": docker(20),
  "volumes.defaultSizeGb": everywhere(20),
  blockVolumes: azure({ data: { sizeGb: 1 }, more: { sizeGb: 1 } }),
  "blockVolumes.<name>.sizeGb": azure(2),
  "blockVolumes.<name>.fs": docker("xfs"),
  "blockVolumes.<name>.type": docker("thick"),
  "blockVolumes.<name>.zone": azure("1"),
  "blockVolumes.<name>.protect": docker(true),
  "sharedVolume.enabled": docker(false, { given: { core: threeMachines } }),
  "sharedVolume.sizeGb": docker(10),
  "sharedVolume.reserveGb": docker(10),
  "sharedVolume.quotasGb": docker({ "/a": 1 }),
  "sharedVolume.cachedFolders": [...docker(["/a"]), ...docker([])],
  "sharedVolume.tls": docker(false),
  backup: [...everywhere(undefined), ...docker(undefined, { given: { "backup.repository": "/backups" } })],
  "backup.repository": [...everywhere("s3:host/bucket"), ...docker("/backups")],
  "backup.password": docker("b"),
  "backup.schedule": docker("0 3 * * *"),
  "backup.keep.last": docker(2),
  "backup.keep.hourly": docker(2),
  "backup.keep.daily": docker(2),
  "backup.keep.weekly": docker(2),
  "backup.keep.monthly": docker(2),
  "backup.variables": docker({ A: "a" }),
  "backup.sshKey": docker("b"),
  "backup.sshHostKey": docker("ssh-ed25519 BBBB"),
  monitoring: docker(false, { given: { core: threeMachines } }),
  "metrics.retentionDays": docker(30),
  "metrics.maxSizeMb": docker(512),
  "alerts.webhook": docker("https://hooks.example/a"),
  "alerts.email": docker(undefined),
  "alerts.email.server": docker("smtp.example:465"),
  "alerts.email.from": docker("c@example.org"),
  "alerts.email.to": docker(["c@example.org"]),
  "alerts.email.username": docker("b"),
  "alerts.email.password": docker("b"),
  "alerts.email.requireTls": docker(false),
  "alerts.diskPercent": docker(50),
  "alerts.slaveMinutes": docker(50),
  "alerts.deploymentMinutes": docker(50),
  "alerts.jobMinutes": docker(50),
  "alerts.certificateDays": docker(50),
  logForwarding: docker(undefined),
  "logForwarding.url": docker("tls://other.example:6514"),
  "logForwarding.caCertificate": docker(other.pem),
  "logForwarding.queueMb": docker(50),
  "retention.imageDays": docker(50),
  "retention.sandboxDays": docker(50),
  "retention.registryDays": docker(50),
  "retention.registryTags": docker(50),
  "retention.journalMb": docker(50),
  "retention.glusterLogMb": docker(50),
  "retention.auditMb": docker(50),
  apps: docker({}),
  "apps.<name>.definition": docker("apps/demo-nginx/app.json"),
  "apps.<name>.overrides": docker(["test/program/compose/scaled.yaml"], withCompose),
  "apps.<name>.profiles": docker(["tools"], withCompose),
  "apps.<name>.project": docker("store", withCompose),
  "apps.<name>.variables": docker({ A: "a" }),
  "apps.<name>.settings": docker({ mem: 64 }),
  "apps.<name>.secrets": docker({ A: "a" }),
  "apps.<name>.timeoutSeconds": docker(50),
  "apps.<name>.rollBack": docker(true),
  "apps.<name>.canary": docker({}),
  "apps.<name>.canary.instances": docker(2),
  "apps.<name>.canary.watchSeconds": docker(30),
  "apps.<name>.canary.promote": docker(false),
  appRegistry: docker(false),
  registryLogins: everywhere({}),
  "registryLogins.<name>.server": docker("docker.io"),
  "registryLogins.<name>.username": docker("b"),
  "registryLogins.<name>.password": everywhere("b"),
  "chronos.placement": docker("marathon", withoutAuth),
  restart: docker("unless-stopped"),
  ...Object.fromEntries(
    serviceNames.flatMap((name) => [
      [`limits.${name}.memoryMb`, docker(777)],
      [`limits.${name}.cpus`, docker(7)],
    ]),
  ),
  ...Object.fromEntries(
    [...imageNames, ...optionalImageNames].map((name) => [
      `images.${name}`,
      docker("registry.example/own:1", ["marathon", "chronos"].includes(name) ? withoutAuth : {}),
    ]),
  ),
  registry: azure({ server: "registry.example/a" }),
  "registry.server": openstack("registry.example/b"),
  "registry.username": openstack("b"),
  "registry.password": openstack("b"),
  readyTimeoutSeconds: docker(1500),
  internalAuth: docker(false),
  oidc: docker(undefined),
  "oidc.issuer": docker("https://other.example"),
  "oidc.clientId": docker("b"),
  "oidc.clientSecret": docker("b"),
  "oidc.caFile": docker(other.file),
  "oidc.scopes": docker(["b"]),
  "oidc.nameClaim": docker("b"),
  "oidc.roleClaim": docker("b"),
  "oidc.admins": docker(["b"]),
  "oidc.readers": docker(["b"]),
  "unconfined.apps": docker(["/a"]),
  "unconfined.jobs": docker(["a"]),
  volumeUsers: docker({ media: ["web"] }),
  frameworks: docker({}),
  "frameworks.<name>.users": docker(["b"]),
  "frameworks.<name>.roles": docker(["b"]),
  sealingKeys: docker("a".repeat(64)),
  rotation: [docker, azure, openstack].flatMap((edit) => edit(2, { given: { rotation: 1 } })),
  "ownMachines.addresses": machines({ ops100: "10.77.0.10", "slave-000": "10.77.0.21", "slave-010": "10.77.0.30" }),
  "ownMachines.user": machines("admin"),
  "ownMachines.key": machines(file("other-key", "another key")),
  "azure.location": azure("northeurope"),
  "azure.resourceGroup": azure("b"),
  "azure.zones": azure(["2", "3"]),
  "azure.natGateway": azure("StandardV2"),
  "azure.image.publisher": azure("b"),
  "azure.image.offer": azure("b"),
  "azure.image.sku": azure("b"),
  "azure.image.version": azure("2"),
  "openstack.cloud": openstack("b"),
  "openstack.pluginVersion": openstack("5.4.1"),
  "openstack.region": openstack("RegionOne"),
  "openstack.caFile": openstack(other.file),
  "openstack.zones": openstack(["b", "c"]),
  "openstack.volumeZones": openstack(["b"], { given: { "openstack.volumeZones": ["a"] } }),
  "openstack.crossZoneAttach": openstack(false, { given: { "blockVolumes.data.zone": "a" } }),
  "openstack.externalNetwork": openstack("b"),
  "openstack.image": openstack("b"),
  "openstack.bootVolumeGb": openstack(50),
  "openstack.createBootVolumes": openstack(true, { given: { "openstack.bootVolumeGb": 50 } }),
  "openstack.volumeType": openstack("b"),
  "openstack.accessRules": openstack(false),
  "openstack.loadBalancer": openstack("keepalived"),
  "openstack.loadBalancerProvider": openstack("amphora"),
  "policy.previewFirst": docker(true),
  "policy.levels": docker({ tags: "disabled" }),
  "policy.maximumSlaves": docker(50),
  "policy.maximumRemovedShare": docker(1),
  "policy.confirmRemoval": docker(true),
  "policy.deleteData": docker(["volume:a"]),
  "policy.monthlyBudget": docker(50),
  "policy.prices": docker({ a: 1 }),
  "policy.openPorts": docker([50]),
  "policy.dockerSocket": docker(["a"]),
  "policy.privileged": docker(["a"]),
  "policy.root": docker(["a"]),
  "policy.imagesByTag": docker(["a"]),
  "policy.credentialWithoutRules": docker(true),
  "policy.encryptedVolumeTypes": docker(["a"]),
};

/** The edits that show the effect of a key of stacks/effects.ts. */
export function editsOf(key: string): Edit[] {
  const path = key.replace("<name>", entries[key.split(".")[0] as keyof typeof entries]);
  return (drafts[key] ?? []).map(({ value, also, ...edit }) => ({ ...edit, to: { [path]: value, ...also } }));
}

/** A cloud's base environment with other values. */
export function argsOf(cloud: Cloud, ...changes: (Values | undefined)[]): Record<string, unknown> {
  const args = structuredClone({ cloud, ...bases[cloud] });
  for (const [key, value] of changes.flatMap((values) => Object.entries(values ?? {}))) {
    const path = key.split(".");
    let holder: Record<string, unknown> = args;
    for (const name of path.slice(0, -1)) {
      holder[name] ??= {};
      holder = holder[name] as typeof holder;
    }
    holder[path.at(-1) as string] = structuredClone(value);
  }
  return args;
}
