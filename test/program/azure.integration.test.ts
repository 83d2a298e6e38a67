import * as pulumi from "@pulumi/pulumi";
import { describe, expect, it, vi } from "vitest";
import { parse } from "yaml";
import { imageNamesOf } from "../../stacks/settings/services";
import {
  type Built,
  build,
  configs,
  configText,
  machineFiles,
  machineImages,
  machineParts,
  machineUnits,
  ofType,
  secrets,
  shipped,
  stockProgram,
} from "./program";

/** A resource's inputs, untyped. */
// biome-ignore lint/suspicious/noExplicitAny: the inputs of forty resource types are read here and there
type Inputs = any;

const one = ({ resources }: Built, type: string, name: string): Inputs => {
  const found = resources.get(`azure-native:${type}::${name}`);
  if (!found) throw new Error(`there is no ${type} ${name}`);
  return found.inputs;
};
const all = ({ resources }: Built, type: string): Inputs[] =>
  [...resources.values()].filter((resource) => resource.type === `azure-native:${type}`).map(({ inputs }) => inputs);
const userData = (customData: string) => Buffer.from(customData, "base64").toString();

/** Builds a stack, and also returns the SDK's registration requests by resource name, which hold the options. */
async function buildWithOptions(stack: string): Promise<{ built: Built; requests: Map<string, Inputs> }> {
  let calls: Inputs[][] = [];
  const built = await build(stack, undefined, undefined, () => {
    calls = vi.spyOn(pulumi.runtime.getMonitor() as Inputs, "registerResource").mock.calls;
    return stockProgram();
  });
  return { built, requests: new Map(calls.map(([request]) => [request.getName(), request])) };
}

describe.each(["azure", "azure-test"])("%s", async (stack) => {
  const config = shipped(stack) as Record<string, Inputs>;
  const { built, requests } = await buildWithOptions(stack);
  const cores = Object.entries(config["drover:core"]) as [string, { zone: string }][];

  it("has a machine in each zone, with its data disk in the same zone", () => {
    for (const [hostname, { zone }] of cores) {
      const machine = one(built, "compute:VirtualMachine", hostname);
      expect(machine.zones).toEqual([zone]);
      expect(machine.storageProfile.dataDisks).toEqual([
        expect.objectContaining({
          lun: 0,
          createOption: "Attach",
          deleteOption: "Detach",
          managedDisk: { id: `${hostname}-data-id` },
        }),
      ]);
      expect(one(built, "compute:Disk", `${hostname}-data`)).toMatchObject({
        zones: [zone],
        sku: { name: "Premium_LRS" },
      });
    }
    expect(new Set(cores.map(([, { zone }]) => zone)).size).toBe(Math.min(3, cores.length));
  });

  it("disables password login, encrypts at the host, keeps boot diagnostics, and pins the image", () => {
    const machines = [
      ...all(built, "compute:VirtualMachine"),
      ...all(built, "compute:VirtualMachineScaleSet").map(({ virtualMachineProfile }) => virtualMachineProfile),
    ];
    expect(machines.length).toBe(cores.length + 2);
    for (const machine of machines) {
      // Azure's guest agent waits for the RSA key.
      expect(userData(machine.osProfile.customData)).toMatch(/^ssh_genkeytypes:\n +- ed25519\n +- rsa$/m);
      expect(machine.osProfile.adminPassword).toBeUndefined();
      expect(machine.osProfile.linuxConfiguration.disablePasswordAuthentication).toBe(true);
      expect(machine.securityProfile.encryptionAtHost).toBe(true);
      expect(machine.diagnosticsProfile.bootDiagnostics.enabled).toBe(true);
      expect(machine.storageProfile.imageReference).toMatchObject({
        publisher: "Debian",
        offer: "debian-13",
        sku: "13-gen2",
      });
      expect(machine.storageProfile.imageReference.version).toMatch(/^\d+\.\d+\.\d+$/);
    }
  });

  it("opens the load balancer to users, SSH to listed networks, and nothing else", () => {
    const rules = all(built, "network:NetworkSecurityGroup").flatMap(({ securityRules }) => securityRules);
    expect(rules.map((rule) => [rule.name, rule.destinationPortRanges]).sort()).toEqual([
      ["front-door", ["80", "443"]],
      ["ssh", ["22"]],
    ]);
    const ssh = rules.find(({ name }) => name === "ssh");
    expect(ssh.sourceAddressPrefixes).toEqual(config["drover:access"].sshFrom);
    expect(ssh.sourceAddressPrefix).toBeUndefined();
    for (const subnet of one(built, "network:VirtualNetwork", "network").subnets) {
      expect(subnet.networkSecurityGroup.id, subnet.name).toMatch(/-access-id$/);
      expect(subnet.defaultOutboundAccess).toBe(false);
    }
  });

  it("opens the service ports that the environment lists, from the balancer to the machines", async () => {
    const withPort = await build(stack, { ...config, "drover:frontDoor": { ports: [10_001] } });
    const ports = one(withPort, "network:LoadBalancer", "front-door").loadBalancingRules.map(
      (rule: Inputs) => rule.backendPort,
    );
    const opened = all(withPort, "network:NetworkSecurityGroup").flatMap(({ securityRules }) => securityRules);
    expect(ports).toEqual([80, 443, 10_001]);
    expect(opened.find(({ name }) => name === "front-door").destinationPortRanges).toEqual(["80", "443", "10001"]);
  });

  it("gives public addresses only to the NAT gateway, the load balancer and the bastion", () => {
    expect(
      all(built, "network:PublicIPAddress")
        .map(({ publicIpAddressName }) => publicIpAddressName)
        .sort(),
    ).toEqual(["bastion", "front-door", "nat-v2"].map((part) => `drover-${stack}-${part}`));
    const nics = all(built, "network:NetworkInterface").filter((nic) => nic.ipConfigurations[0].publicIPAddress);
    expect(nics.map(({ networkInterfaceName }) => networkInterfaceName)).toEqual([`drover-${stack}-bastion`]);
  });

  it("sends outbound traffic through a zone-redundant NAT gateway", () => {
    const sku = { name: "StandardV2" };
    expect(one(built, "network:PublicIPAddress", "nat-v2-address")).toMatchObject({ sku, zones: ["1", "2", "3"] });
    expect(all(built, "network:NatGateway")).toMatchObject([{ sku, publicIpAddresses: [{ id: "nat-v2-address-id" }] }]);
    const { subnets } = one(built, "network:VirtualNetwork", "network");
    expect(subnets.map(({ natGateway }: Inputs) => natGateway?.id)).toEqual(["nat-v2-id", "nat-v2-id", undefined]);
  });

  it("probes the ingress proxies' health", () => {
    const balancer = one(built, "network:LoadBalancer", "front-door");
    expect(balancer.loadBalancingRules[0].idleTimeoutInMinutes).toBe(60);
    expect(balancer.probes).toEqual([
      expect.objectContaining({ protocol: "Http", port: 80, requestPath: "/_drover/serving" }),
    ]);
    const id = `group-id/providers/Microsoft.Network/loadBalancers/drover-${stack}-front-door`;
    for (const rule of balancer.loadBalancingRules) {
      expect(rule.probe.id).toBe(`${id}/probes/health`);
      expect(rule.frontendIPConfiguration.id).toBe(`${id}/frontendIPConfigurations/front`);
      expect(rule.backendAddressPool.id).toBe(`${id}/backendAddressPools/members`);
    }
    for (const [hostname] of cores) {
      expect(
        one(built, "network:NetworkInterface", hostname).ipConfigurations[0].loadBalancerBackendAddressPools,
      ).toEqual([{ id: "front-door-id/backendAddressPools/members" }]);
    }
  });

  it("runs slaves in a scale set with automatic repair, termination notices and no data disk", () => {
    const set = one(built, "compute:VirtualMachineScaleSet", "pool-slave");
    expect(set.sku.capacity).toBe(Number(config["drover:slaves"]));
    expect(set.zones).toEqual(["1", "2", "3"]);
    expect(set.automaticRepairsPolicy.enabled).toBe(true);
    expect(set.upgradePolicy.rollingUpgradePolicy).toMatchObject({
      maxSurge: true,
      maxUnhealthyInstancePercent: 100,
      maxBatchInstancePercent: Math.floor(100 / set.sku.capacity),
    });
    const { networkProfile, scheduledEventsProfile, storageProfile, priority } = set.virtualMachineProfile;
    expect(networkProfile.healthProbe.id).toBe("slaves-id/probes/health");
    // Azure allows no longer termination notice for spot machines.
    const notice = scheduledEventsProfile?.terminateNotificationProfile.enable;
    expect(notice).toBe(stack === "azure-test" ? undefined : true);
    expect(storageProfile.osDisk.diffDiskSettings).toEqual({ option: "Local", placement: "ResourceDisk" });
    expect(set.spotRestorePolicy?.enabled).toBe(stack === "azure-test" || undefined);
    expect(priority).toBe(stack === "azure-test" ? "Spot" : undefined);
  });

  it("does not repair a slave that is rebooting", () => {
    const [probe] = one(built, "network:LoadBalancer", "slaves").probes;
    // With TCP, a new slave would also need that many probes to become healthy.
    expect(probe.protocol).toBe("Http");
    expect(probe.intervalInSeconds * probe.probeThreshold).toBe(600);
    expect(probe.probeThreshold).toBeLessThanOrEqual(100);
    expect(configText(built, "pool-slave")).toContain(`--sport ${probe.port} --tcp-flags RST RST -j DROP`);
    expect(machineUnits(built, "pool-slave")).toContain("drover-probe-resets.service");
  });

  it("gives a rolling upgrade more than the provider's two hours", () => {
    expect(requests.get("pool-slave").getCustomtimeouts().getUpdate()).toBe("12h");
  });

  it("lets machines pull only after every image is pushed", () => {
    const images = [...ofType(built, "docker:index/image:Image").keys()];
    expect(images).not.toEqual([]);
    for (const name of [...cores.map(([hostname]) => `${hostname}-config`), "pool-slave-config", "pool-slave"]) {
      const urns: string[] = requests.get(name).getDependenciesList();
      expect(
        urns.map((urn) => urn.split("::").at(-1)),
        name,
      ).toEqual(expect.arrayContaining(images));
    }
  });

  it("lets a slave discover its name, zone and address", () => {
    const agent = machineFiles(built, "pool-slave").get("/etc/drover/mesos-agent.env");
    expect(agent).toContain("MESOS_IP=@ADDRESS@");
    expect(agent).toContain("MESOS_ATTRIBUTES=machine:@HOSTNAME@;zone:@ZONE@\n");
    const set = one(built, "compute:VirtualMachineScaleSet", "pool-slave");
    expect(userData(set.virtualMachineProfile.osProfile.customData)).not.toMatch(/^hostname:/m);
  });

  it("publishes a pool's configuration before its members boot and fetch it", () => {
    const urns: string[] = requests.get("pool-slave").getDependenciesList();
    expect(urns.map((urn) => urn.split("::").at(-1))).toContain("pool-slave-config");
    expect(configs(built).get("pool-slave")?.inputs.pool).toBe("slave");
    const set = one(built, "compute:VirtualMachineScaleSet", "pool-slave");
    const text = userData(set.virtualMachineProfile.osProfile.customData);
    expect(text).toContain("$ssh config pool_slave ");
    expect(parse(text).runcmd[0]).toContain("drover-fetch-config.service");
  });

  it("lets identities do what their role needs: pull images, and handle volumes on slaves", () => {
    const grants = all(built, "authorization:RoleAssignment").map(
      ({ principalId, scope }) => `${principalId} ${scope}`,
    );
    expect(grants.sort()).toEqual(
      [
        "core-principal registry-id",
        "slaves-principal slaves-group-id",
        "slaves-principal network-id/subnets/slaves",
        "slaves-principal registry-id",
      ].sort(),
    );
    const [role] = all(built, "authorization:RoleDefinition");
    expect(role.assignableScopes).toEqual(["group-id", "slaves-group-id"]);
    expect(role.roleName).toMatch(/-volumes-[0-9a-f]{8}$/);
    for (const action of [
      "disks/beginGetAccess/action",
      "snapshots/beginGetAccess/action",
      "locations/diskOperations/read",
    ]) {
      expect(role.permissions[0].actions).toContain(`Microsoft.Compute/${action}`);
    }
    expect(JSON.stringify(role.permissions)).not.toContain("*");
  });

  it("keeps the core out of the resource group that slaves can change", () => {
    const there = [...built.resources.values()].filter(
      ({ inputs }) => inputs.resourceGroupName === `drover-${stack}-slaves`,
    );
    expect(there.map(({ type, name }) => `${type.split(":").pop()} ${name}`).sort()).toEqual([
      "LoadBalancer slaves",
      "ResourceGroup slaves-group",
      "UserAssignedIdentity slaves",
      "VirtualMachineScaleSet pool-slave",
    ]);
  });

  it("gives members of the scale set their SSH key in protected settings, and no key in user data", () => {
    const set = built.resources.get("azure-native:compute:VirtualMachineScaleSet::pool-slave");
    const profile: Inputs = set?.inputs.virtualMachineProfile;
    const key = machineFiles(built, "pool-slave").get("/etc/drover/fetch-config/key") ?? "";
    expect(key).toContain("PRIVATE KEY");
    expect(set?.secret).toContain("virtualMachineProfile");
    expect(userData(profile.extensionProfile.extensions[0].protectedSettings.script)).toContain(btoa(key));
    expect(userData(profile.osProfile.customData)).not.toMatch(/PRIVATE KEY|glusterfs\.key/);
    expect(userData(profile.osProfile.customData)).toContain("drover-boot.service.d/keys.conf");
  });

  it("gives members of the scale set the shared volume's key in their secret configuration", () => {
    expect(configs(built).get("pool-slave")?.secret).toContain("parts");
    expect([...machineParts(built, "pool-slave").values()].flatMap(({ files = [] }) => files)).toContainEqual(
      expect.objectContaining({ path: expect.stringMatching(/glusterfs\.key$/), permissions: "0600" }),
    );
  });

  it("grows the file system of a core machine's data disk", () => {
    expect(machineUnits(built, "ops100")).toContain("drover-grow-data-disk.timer");
  });

  it("pushes Drover's own images to its registry and pulls them from there, as the machine's identity", () => {
    const pushed = [...built.resources.values()].filter(({ type }) => type === "docker:index/image:Image");
    expect(pushed.map(({ name }) => name).sort()).toEqual(
      imageNamesOf({ monitoring: shipped(stack)["drover:monitoring"] === "true" })
        .map((name) => `image-${name}`)
        .sort(),
    );
    const [{ registryName }] = all(built, "containerregistry:Registry");
    for (const image of pushed) {
      expect(image.inputs.imageName).toMatch(new RegExp(`^${registryName}\\.azurecr\\.io/drover/`));
      // The official plugin's default is the host's architecture.
      expect(image.inputs.build).toMatchObject({ platform: "linux/amd64" });
      expect(JSON.stringify(image.inputs.registry)).toContain(secrets.registryPassword);
    }
    const text = configText(built, "pool-slave");
    expect(text).toContain(`${registryName}.azurecr.io/drover/edge:0123456789ab`);
    expect(text).toContain("client_id=slaves-client");
    const images = machineImages(built, "ops100");
    expect(images).toContain(`${registryName}.azurecr.io/drover/zookeeper:0123456789ab`);
    expect(images.filter((image) => !image.startsWith(`${registryName}.azurecr.io/`))).toEqual([]);
    expect(configText(built, "ops100")).toContain("client_id=core-client");
  });

  it("tags everything that can carry a tag", () => {
    const without = [...built.resources.values()].filter(
      ({ type, inputs }) =>
        type.startsWith("azure-native:") && !type.startsWith("azure-native:authorization:") && !inputs.tags,
    );
    expect(without.map(({ name }) => name)).toEqual([]);
    for (const { inputs } of built.resources.values()) {
      if (inputs.tags) expect(inputs.tags).toMatchObject({ "drover.stack": stack });
    }
  });

  it("reaches core machines through the bastion, and outputs its address", () => {
    expect(built.outputs.frontDoorAddress).toBe("198.51.100.2");
    expect(built.outputs.bastion).toEqual({ hostname: "bastion", address: "198.51.100.1", instance: "bastion-id" });
    const machine = configs(built).get("ops100")?.inputs.machine as Inputs;
    expect(machine.bastion).toMatchObject({ hostname: "bastion", address: "198.51.100.1" });
    const options = built.resources.get("pulumi:providers:docker::ops100")?.inputs.sshOpts as string;
    expect(JSON.stringify(options)).toMatch(/ProxyCommand=ssh .*-W %h:%p drover@198\.51\.100\.1/);
  });
});

describe("an environment that is invalid on Azure", () => {
  const azure = shipped("azure") as Record<string, Inputs>;
  it.each<[string, Record<string, unknown>, string]>([
    ["no section", { "drover:azure": undefined }, "drover:azure is required"],
    ["nobody who may log in", { "drover:access": {} }, "drover:access.sshFrom is required"],
    [
      "SSH from everywhere",
      { "drover:access": { sshFrom: ["0.0.0.0/0"] } },
      'drover:access.sshFrom: "0.0.0.0/0" is invalid',
    ],
    [
      "an unknown zone",
      { "drover:core": { a: { id: 1, zone: "4" } } },
      'drover:core.a.zone: "4" is invalid; it must be one of 1, 2, 3',
    ],
    [
      "two core machines in one zone",
      { "drover:core": { a: { id: 1, zone: "1" }, b: { id: 2, zone: "1" }, c: { id: 3, zone: "2" } } },
      "drover:core: the machines are in 2 of 3 zones; no two may share a zone",
    ],
    [
      "more slaves than half the network",
      { "drover:slaves": 124, "drover:network": { subnet: "10.77.0.0/24" } },
      "slaves have half of it, 123 addresses",
    ],
    [
      "an image that moves",
      { "drover:azure": { ...azure["drover:azure"], image: { version: "latest" } } },
      "an exact version, not latest",
    ],
    ["production that may be torn down", { "drover:purpose": "test" }, 'drover:purpose: "test" is not allowed in prod'],
  ])("%s", async (_what, change, message) => {
    const config = Object.fromEntries(
      Object.entries({ ...azure, ...change }).filter(([, value]) => value !== undefined),
    );
    await expect(build("prod", config)).rejects.toThrow(message);
  });
});

it("a region without zones gets an availability set, and machines no zone", async () => {
  const azure = shipped("azure") as Record<string, Inputs>;
  const core = { ops100: { id: 1 }, ops110: { id: 2 }, ops120: { id: 3 } };
  const built = await build("azure", {
    ...azure,
    "drover:core": core,
    "drover:azure": { ...azure["drover:azure"], zones: [] },
  });
  for (const hostname of Object.keys(core)) {
    expect(one(built, "compute:VirtualMachine", hostname)).toMatchObject({ availabilitySet: { id: "core-id" } });
    expect(one(built, "compute:VirtualMachine", hostname).zones).toBeUndefined();
  }
  expect(one(built, "compute:VirtualMachineScaleSet", "pool-slave").platformFaultDomainCount).toBe(5);
}, 120_000);

it("rejects a pool whose members' names would be too long for Azure", async () => {
  const config = { ...shipped("azure-test"), "drover:pools": { ["a".repeat(41)]: { number: 2, first: 50 } } };
  await expect(build("azure-test", config)).rejects.toThrow(/a_1 has 66 characters and Azure allows 64/);
});

it.each([
  [41, 0],
  [39, 10],
])("accepts a pool with a name of %i characters and %i members", async (length, number) => {
  const name = "a".repeat(length);
  const config = { ...shipped("azure-test"), "drover:pools": { [name]: { number, first: 50 } } };
  const { resources } = await build("azure-test", config);
  expect(resources.has(`azure-native:compute:VirtualMachineScaleSet::pool-${name}`)).toBe(true);
});
