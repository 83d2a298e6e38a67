import { createHash } from "node:crypto";

type Properties = Readonly<Record<string, unknown>>;

/** The outputs that a provider adds to a resource's inputs. */
type Computed = (inputs: Properties, name: string) => Record<string, unknown>;

/** An address that depends on the name alone. */
function addressOf(name: string): string {
  const [first = 0, second = 0] = createHash("sha256").update(name).digest();
  return `198.51.${first % 100}.${second}`;
}

/** The outputs of a configuration. Like the provider's, the serial number changes with the parts and the machines. */
export function configOutputs({ parts, machineId, machineIds }: Properties): Record<string, unknown> {
  const digest = createHash("sha256")
    .update(JSON.stringify([parts, machineId, machineIds]))
    .digest();
  return { serial: digest.readUInt32BE(), behind: [] };
}

/** Computed outputs by type. The program reads none of other types. */
const computed: Readonly<Record<string, Computed>> = {
  "drover:index:Identity": ({ rotation }) => ({
    caCertificate: "CA certificate",
    caKey: "double-ca-key-0123456789",
    serverCertificate: "server certificate",
    serverKey: "double-server-key-0123456789",
    serverNotAfter: "2099-01-01T00:00:00Z",
    // Well-formed, because a real Nova computes its fingerprint.
    authorizedKeys: `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${"A".repeat(43)} step-${rotation}`,
    authorities: `-----BEGIN CERTIFICATE----- CA certificate of step ${rotation}`,
    generations: [{ caKey: "double-ca-key-0123456789" }],
    sshPrivateKey: "double-ssh-key-0123456789",
    username: "admin",
    password: "double-password-0123456789",
    seeds: [{ generation: 0, secret: "double-seed-0123456789" }],
    formerPassword: "double-password-0123456789",
  }),
  "drover:index:Certificate": () => ({ certificate: "certificate of a member", key: "its key" }),
  "drover:index:MachineConfig": configOutputs,
  "drover:index:PoolConfig": configOutputs,
  "drover:index:CoreSize": () => ({ resizes: 0 }),
  "drover:index:CoreVersion": () => ({ upgrades: 0 }),
  "drover:index:ClusterReady": () => ({ waitedSeconds: 1 }),
  "docker:index/volume:Volume": ({ name }) => ({ mountpoint: `/var/lib/docker/volumes/${String(name)}/_data` }),
  "docker:index/image:Image": ({ imageName }) => ({ repoDigest: `${String(imageName)}@sha256:${"0".repeat(64)}` }),
  "openstack:networking/floatingIp:FloatingIp": (_inputs, name) => ({ address: addressOf(name) }),
  "openstack:loadbalancer/loadBalancer:LoadBalancer": (_inputs, name) => ({ vipPortId: `${name}-port` }),
  "openstack:identity/applicationCredential:ApplicationCredential": () => ({ secret: "double-credential-0123456789" }),
  "azure-native:network:PublicIPAddress": (_inputs, name) => ({ ipAddress: addressOf(name) }),
  "azure-native:containerregistry:Registry": ({ registryName }) => ({
    loginServer: `${String(registryName)}.azurecr.io`,
  }),
  "azure-native:compute:VirtualMachine": (_inputs, name) => ({ vmId: `${name}-vm` }),
  "azure-native:compute:VirtualMachineScaleSet": (_inputs, name) => ({ uniqueId: `${name}-unique` }),
  "azure-native:managedidentity:UserAssignedIdentity": (_inputs, name) => ({
    principalId: `${name}-principal`,
    clientId: `${name}-client`,
  }),
};

/** The inputs whose change replaces a resource, where the program relies on that. */
const replacing: Readonly<Record<string, readonly string[]>> = {
  "openstack:compute/instance:Instance": ["userData", "imageId", "availabilityZone", "name", "keyPair", "blockDevices"],
  "openstack:compute/keypair:Keypair": ["publicKey"],
  "drover:index:Drain": ["machineId"],
  "drover:index:PoolGuard": ["scaleSetId"],
  "drover:index:EarlyGuard": ["machineId"],
  "drover:index:QuorumGuard": ["machineId"],
  "openstack:blockstorage/volume:Volume": ["volumeType", "availabilityZone"],
  "docker:index/container:Container": ["image", "envs", "command", "uploads", "name", "labels"],
};

/** The results of the SDKs' functions. */
const functions: Readonly<Record<string, (args: Properties) => Record<string, unknown>>> = {
  "drover:index:checkData": () => ({ refusal: "" }),
  "drover:index:checkPools": () => ({ refusal: "" }),
  "openstack:networking/getNetwork:getNetwork": ({ name }) => ({ id: `${String(name)}-id`, name }),
  "openstack:images/getImage:getImage": ({ name }) => ({ id: `${String(name)}-id`, name }),
  "openstack:identity/getAuthScope:getAuthScope": () => ({
    region: "RegionOne",
    serviceCatalogs: [
      {
        type: "identity",
        endpoints: [{ interface: "public", region: "RegionOne", url: "https://keystone.example:5000" }],
      },
    ],
  }),
  "azure-native:containerregistry:listRegistryCredentials": ({ registryName }) => ({
    username: String(registryName),
    passwords: [{ name: "password", value: "double-registry-password-0123456789" }],
  }),
  "azure-native:authorization:getClientConfig": () => ({
    subscriptionId: "00000000-0000-0000-0000-000000000000",
    tenantId: "00000000-0000-0000-0000-000000000001",
    clientId: "00000000-0000-0000-0000-000000000002",
    objectId: "00000000-0000-0000-0000-000000000003",
  }),
};

const subscription = "/subscriptions/00000000-0000-0000-0000-000000000000";

/** An id in the cloud's format, because the program parses Azure's. */
export function idOf(type: string, name: string, suffix: string): string {
  const [sdk = "", module = "", kind = ""] = type.split(":");
  if (sdk !== "azure-native") return `${name}-${suffix}`;
  const group = `${subscription}/resourceGroups/double`;
  return kind === "ResourceGroup"
    ? `${group}-${name}`
    : `${group}/providers/Microsoft.${module}/${kind}/${name}-${suffix}`;
}

export function computedOutputs(type: string, inputs: Properties, name: string): Record<string, unknown> {
  return computed[type]?.(inputs, name) ?? {};
}

export function replacedBy(type: string, changes: readonly string[]): string[] {
  return changes.filter((key) => replacing[type]?.includes(key));
}

/** @throws Error for a function without a mock */
export function answerOf(token: string, args: Properties): Record<string, unknown> {
  const answer = functions[token];
  if (!answer) throw new Error(`there is no mock for ${token}: add one to test/mocks/cloud.ts`);
  return answer(args);
}
