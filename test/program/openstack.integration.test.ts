import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { volumeCredentialName } from "../../components/clouds/openstack/volume-access";
import {
  type Built,
  build,
  configs,
  configText,
  machineFiles,
  machineImages,
  machineParts,
  machineUnits,
  secrets,
  shipped,
} from "./program";

/** A resource's inputs, untyped. */
// biome-ignore lint/suspicious/noExplicitAny: the inputs of twenty resource types are read here and there
type Inputs = any;

const config = shipped("openstack") as Record<string, Inputs>;
const built = await build("openstack");
/** A second cloud: Cinder has its own zone and no access rules, and machines boot from the image. */
const { bootVolumeGb: _, ...settings } = config["drover:openstack"];
const other = await build("openstack", {
  ...config,
  "drover:slaves": 12,
  "drover:openstack": { ...settings, volumeZones: ["az2"], accessRules: false },
});
const cores = ["ops100", "ops110", "ops120"];

const of = ({ resources }: Built, type: string): Map<string, Inputs> =>
  new Map(
    [...resources.values()]
      .filter((found) => found.type === `openstack:${type}`)
      .map(({ name, inputs }) => [name, inputs]),
  );
const instances = (stack: Built) => of(stack, "compute/instance:Instance");
const userData = (instance: Inputs) => Buffer.from(instance.userData, "base64").toString();

const credentials = (stack: Built) => of(stack, "identity/applicationCredential:ApplicationCredential");
const [first, second] = [volumeCredentialName(true), `${volumeCredentialName(true)}-1`];

describe("openstack", () => {
  it("has core machines in different zones, on different hypervisors, with a port and a volume that outlive them", () => {
    const group = of(built, "compute/serverGroup:ServerGroup").get("core");
    expect(group.policies).toBe("anti-affinity");
    cores.forEach((hostname, i) => {
      const machine = instances(built).get(hostname);
      expect(machine).toMatchObject({
        availabilityZone: `az${i + 1}`,
        schedulerHints: [{ group: "core-id" }],
        networks: [{ port: `${hostname}-id` }],
        configDrive: true,
        keyPair: "drover-openstack-key",
      });
      expect(machine.blockDevices[1]).toMatchObject({ uuid: `${hostname}-data-id`, deleteOnTermination: false });
      expect(of(built, "networking/port:Port").get(hostname).fixedIps).toEqual([
        { subnetId: "subnet-id", ipAddress: `10.77.0.${10 + i}` },
      ]);
    });
  });

  it("finds the data volume by its id, whatever the bus", () => {
    const text = userData(instances(built).get("ops110"));
    expect(text).toContain("/dev/disk/by-id/virtio-ops110-data-id");
    expect(text).toContain("/dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_ops110-data-id");
    expect(text).not.toMatch(/\/dev\/vd|\/dev\/sd/);
  });

  it("creates an instance, a configuration and a drain for each slave, with its planned address and zone", () => {
    const slaves = [...instances(built)].filter(([name]) => name.startsWith("slave-"));
    expect(slaves.map(([name, { networks, availabilityZone }]) => [name, networks, availabilityZone])).toEqual(
      [0, 1, 2].map((i) => [`slave-00${i}`, [{ uuid: "network-id", fixedIpV4: `10.77.0.${20 + i}` }], `az${i + 1}`]),
    );
    const all = [...built.resources.values()].filter(({ name }) => name.includes("slave-000"));
    expect(all.map(({ name }) => name).sort()).toEqual(["slave-000", "slave-000-config", "slave-000-drain"]);
  });

  it("lets Nova create every boot volume by default", () => {
    expect([...of(built, "blockstorage/volume:Volume").keys()].sort()).toEqual(cores.map((name) => `${name}-data`));
    for (const { blockDevices } of instances(built).values()) {
      expect(blockDevices[0]).toMatchObject({ sourceType: "image", destinationType: "volume", volumeSize: 32 });
    }
  });

  it("with createBootVolumes, creates them in the machines' zones, except for the bastion, which has none", async () => {
    const own = await build("openstack", {
      ...config,
      "drover:openstack": { ...config["drover:openstack"], createBootVolumes: true },
    });
    const volumes = of(own, "blockstorage/volume:Volume");
    const { bastion, ...others } = Object.fromEntries(instances(own));
    expect(bastion.blockDevices).toEqual(instances(built).get("bastion").blockDevices);
    expect(volumes.has("boot-bastion-disk")).toBe(false);
    expect(Object.keys(others)).toHaveLength(6);
    for (const [name, { blockDevices, availabilityZone }] of Object.entries(others)) {
      expect(blockDevices[0]).toMatchObject({ sourceType: "volume", uuid: `boot-${name}-disk-id` });
      expect(volumes.get(`boot-${name}-disk`)).toMatchObject({ size: 32, availabilityZone });
    }
  });

  it("boots from the image when no boot volume size is set", () => {
    expect(instances(other).size).toBe(16);
    for (const { imageId } of instances(other).values()) expect(imageId).toBe("debian-image");
  });

  it("places volumes in Cinder's zones, whatever the machines' zones are", () => {
    const volumes = of(other, "blockstorage/volume:Volume");
    const zones = cores.map((hostname) => volumes.get(`${hostname}-data`).availabilityZone);
    expect(zones).toEqual([undefined, "az2", undefined]);
    expect(instances(other).get("ops100").availabilityZone).toBe("az1");
  });

  it("has no more than ten slaves in a server group, which Nova's usual quota allows", () => {
    const slaves = [...instances(other)].filter(([name]) => name.startsWith("slave-"));
    const groups = slaves.map(([, { schedulerHints }]) => schedulerHints[0].group);
    expect(groups).toEqual([...Array(10).fill("pool-slave-id"), "pool-slave-2-id", "pool-slave-2-id"]);
  });

  it("limits the slaves' credential to volumes, under any API path", () => {
    const rules = (stack: Built) => [...credentials(stack).values()][0].accessRules;
    expect(rules(built)).toContainEqual({ service: "volumev3", method: "POST", path: "/**/volumes" });
    expect(rules(built).filter(({ path }: Inputs) => !path.startsWith("/**"))).toEqual([]);
    expect(rules(other)).toBeUndefined();
  });

  it("opens the load balancer, SSH from listed networks to the bastion, and nothing else", () => {
    const rules = [...of(built, "networking/secGroupRule:SecGroupRule").values()];
    const world = rules.filter(({ remoteIpPrefix }) => remoteIpPrefix && remoteIpPrefix !== "10.77.0.0/20");
    expect(world.map((rule) => `${rule.securityGroupId} ${rule.remoteIpPrefix} ${rule.portRangeMin}`).sort()).toEqual([
      "bastion-access-id 203.0.113.0/24 22",
      "front-id 0.0.0.0/0 443",
      "front-id 0.0.0.0/0 80",
    ]);
    expect(of(built, "networking/floatingIp:FloatingIp").size).toBe(2);
    expect(instances(built).get("slave-000").securityGroups).toEqual(["drover-openstack-cluster"]);
  });

  it("probes the ingress proxies' health", () => {
    for (const name of ["front-door-http", "front-door-https"]) {
      expect(of(built, "loadbalancer/monitor:Monitor").get(name)).toMatchObject({
        type: "HTTP",
        urlPath: "/_drover/serving",
      });
      const { members } = of(built, "loadbalancer/members:Members").get(name);
      expect(members.map(({ address, monitorPort }: Inputs) => [address, monitorPort])).toEqual(
        [10, 11, 12].map((last) => [`10.77.0.${last}`, 80]),
      );
    }
  });

  it("opens the service ports that the environment lists, from the balancer to the machines", async () => {
    const withPort = await build("openstack", { ...config, "drover:frontDoor": { ports: [10_001] } });
    expect(of(withPort, "loadbalancer/listener:Listener").get("front-door-port-10001").protocolPort).toBe(10_001);
    const { members } = of(withPort, "loadbalancer/members:Members").get("front-door-port-10001");
    expect(members[0]).toMatchObject({ protocolPort: 10_001, monitorPort: 80 });
    const rules = [...of(withPort, "networking/secGroupRule:SecGroupRule").values()];
    expect(rules.filter(({ portRangeMin }) => portRangeMin === 10_001).map((rule) => rule.remoteIpPrefix)).toEqual([
      "10.77.0.0/20",
      "0.0.0.0/0",
    ]);
  });

  it("names a credential after its rules, so that the one of 0.1.0 is deleted only after its slaves", () => {
    expect([...credentials(built).keys()]).toEqual([expect.stringMatching(/^volumes-[\da-f]{8}$/)]);
    expect([...credentials(other).keys()]).toEqual(["volumes"]);
  });

  it("gives the volume driver the region that the plugin found in its variables or clouds.yaml", () => {
    expect(configText(built, "slave-000")).toContain("VOLUMES_CINDER_REGION=RegionOne");
  });

  it("has core machines pull their images from the registry", () => {
    const registry = config["drover:registry"].server;
    for (const hostname of cores) {
      const images = machineImages(built, hostname);
      expect(images).toContainEqual(expect.stringMatching(/\/zookeeper:0123456789ab$/));
      expect(images.filter((image) => !image.startsWith(`${registry}/`))).toEqual([]);
    }
  });

  it("lowers Docker's MTU on every machine that runs containers", () => {
    const instances = [...of(built, "compute/instance:Instance")].filter(([name]) => name !== "bastion");
    expect(instances).toHaveLength(6);
    for (const [hostname] of instances) expect(configText(built, hostname)).toContain("docker.service.d/30-mtu.conf");
  });

  it("gives the volume driver a credential for volumes and attachments only", () => {
    const { accessRules, unrestricted } = credentials(built).get(first);
    expect(unrestricted).toBeUndefined();
    expect(new Set(accessRules.map(({ service }: Inputs) => service))).toEqual(
      new Set(["volumev3", "block-storage", "volume", "compute", "key-manager"]),
    );
    const compute = accessRules.filter(({ service, method }: Inputs) => service === "compute" && method !== "GET");
    for (const { path } of compute) expect(path).toContain("/os-volume_attachments");
  });

  it.each([
    [1, first, [first, second]],
    [2, second, [first, second]],
    [3, second, [second]],
  ])("in step %i of a rotation gives slaves the credential %s, of %j", async (step, inUse, all) => {
    const rotated = await build("openstack", { ...config, "drover:rotation": step });
    expect([...credentials(rotated).keys()].sort()).toEqual(all);
    expect(machineFiles(rotated, "slave-000").get("/etc/drover/volumes/credential-id")).toBe(`${inUse}-id`);
  });

  it("copies the volume driver's credential to slaves over SSH, because any process can read user data", () => {
    const { inputs, secret } = configs(built).get("slave-000") ?? {};
    expect(secret).toContain("parts");
    expect(inputs).toMatchObject({
      machine: { hostname: "slave-000", bastion: { hostname: "bastion" } },
      machineId: "slave-000-id",
    });
    expect(machineParts(built, "slave-000").get("cinder")).toEqual({
      name: "cinder",
      files: [
        { path: "/etc/drover/volumes/credential-id", content: `${first}-id`, permissions: "0600" },
        { path: "/etc/drover/volumes/credential-secret", content: secrets.volumeSecret, permissions: "0600" },
      ],
      onChange: [{ method: "restart", unit: "volumes.service" }],
    });
    const text = configText(built, "slave-000");
    expect(text).toContain("VOLUMES_CINDER_AUTH_URL=https://keystone.example:5000/v3");
    expect(text).toContain("VOLUMES_CINDER_CREDENTIAL_SECRET=file:///etc/drover/volumes/credential-secret");
    expect(text).toContain("--mount=type=bind,src=/etc/drover/volumes,dst=/etc/drover/volumes,readonly");
    expect(userData(instances(built).get("slave-000"))).not.toContain(secrets.volumeSecret);
  });

  describe("with a private CA", () => {
    const caFile = join(__dirname, "authority.pem");
    const own = (file: string) => {
      const settings = { ...config["drover:openstack"], caFile: file, region: "RegionOne" };
      return build("openstack", { ...config, "drover:openstack": settings });
    };

    it("authenticates to Keystone with the CA certificate, on the host and on slaves", async () => {
      const there = await own(caFile);
      expect(there.resources.get("pulumi:providers:openstack::openstack")?.inputs).toMatchObject({
        cloud: "openstack",
        region: "RegionOne",
        cacertFile: caFile,
      });
      const text = configText(there, "slave-000");
      expect(text).toContain("NODE_EXTRA_CA_CERTS=/etc/drover/volumes/authority.pem");
      expect(text).toContain("VOLUMES_CINDER_REGION=RegionOne");
      expect(text).toContain("VOLUMES_CINDER_DEFAULT_TYPE=LUKS");
      expect(text).toContain("the cloud's authority");
    });

    it("rejects a missing file before anything is created", async () => {
      await expect(own("/no/such.pem")).rejects.toThrow(
        'drover:openstack.caFile: "/no/such.pem" is invalid; it must be a file on the host',
      );
    });
  });
});

describe("without Octavia", async () => {
  const settings = { ...config["drover:openstack"], loadBalancer: "keepalived" };
  const own = await build("openstack", { ...config, "drover:openstack": settings });

  it("the core machines share the public address with keepalived", () => {
    expect([...own.resources.keys()].filter((key) => key.startsWith("openstack:loadbalancer"))).toEqual([]);
    const ports = of(own, "networking/port:Port");
    expect(ports.get("front-door").fixedIps).toEqual([{ subnetId: "subnet-id", ipAddress: "10.77.0.2" }]);
    expect(of(own, "networking/floatingIp:FloatingIp").get("front-door-address").portId).toBe("front-door-id");
    const priorities = cores.map((hostname) => {
      expect(ports.get(hostname).allowedAddressPairs).toEqual([{ ipAddress: "10.77.0.2" }]);
      const text = machineFiles(own, hostname).get("/etc/keepalived/keepalived.conf") ?? "";
      expect(machineParts(own, hostname).get("keepalived")?.packages).toEqual(["keepalived"]);
      expect(machineUnits(own, hostname)).toContain("keepalived.service");
      return Number(/priority (\d+)/.exec(text)?.[1]);
    });
    expect(new Set(priorities).size).toBe(3);
    // An unhealthy machine falls below every healthy one.
    expect(Math.max(...priorities) - 100).toBeLessThan(Math.min(...priorities));
  });
});

describe("an environment that is invalid on OpenStack", () => {
  it.each<[string, Record<string, unknown>, string]>([
    ["no flavours", { "drover:machines": {} }, "drover:machines.core.size is required"],
    ["no resolvers", { "drover:dns": {} }, "drover:dns.forwarders is required"],
    ["no registry", { "drover:registry": undefined }, "drover:registry is required"],
    [
      "boot volumes without a size",
      { "drover:openstack": { ...settings, createBootVolumes: true } },
      "drover:openstack.bootVolumeGb is required",
    ],
    ["spot machines", { "drover:pools": { slave: { spot: true } } }, "drover:pools.slave.spot: true is invalid"],
    [
      "an unknown zone",
      { "drover:pools": { slave: { zones: ["az9"] } } },
      'drover:pools.slave.zones: "az9" is invalid',
    ],
  ])("%s", async (_what, change, message) => {
    const wrong = Object.fromEntries(
      Object.entries({ ...config, ...change }).filter(([, value]) => value !== undefined),
    );
    await expect(build("openstack", wrong)).rejects.toThrow(message);
  });
});

it("an environment without pluginVersion gets the server group policies of plugin 3", async () => {
  const config = shipped("openstack");
  const { pluginVersion: _, ...settings } = config["drover:openstack"] as Inputs;
  const earlier = await build("openstack", { ...config, "drover:openstack": settings });
  expect(of(earlier, "compute/serverGroup:ServerGroup").get("core").policies).toEqual(["anti-affinity"]);
});

it("retries throttled requests, and sets Docker's MTU on every machine that runs Docker", () => {
  expect(built.resources.get("pulumi:providers:openstack::openstack")?.inputs.maxRetries).toBe("10");
  const without = [...instances(built)].filter(([name]) => !configText(built, name).includes("drover-docker-mtu"));
  expect(without.map(([name]) => name)).toEqual(["bastion"]);
});

describe("a cloud that attaches volumes only within a zone", () => {
  const withSettings = (settings: object, others = {}) => {
    const config = { ...shipped("openstack"), ...others };
    return build("openstack", {
      ...config,
      "drover:openstack": { ...Object(config["drover:openstack"]), ...settings },
    });
  };

  it("has each slave create volumes in its own zone", async () => {
    expect(configText(await withSettings({ crossZoneAttach: false }), "slave-001")).toContain(
      "VOLUMES_CINDER_ZONE=az2",
    );
    expect(configText(await withSettings({}), "slave-001")).not.toContain("VOLUMES_CINDER_ZONE");
  });

  it("requires a zone for a declared volume", async () => {
    const built = withSettings({ crossZoneAttach: false }, { "drover:blockVolumes": { pgdata: { sizeGb: 1 } } });
    await expect(built).rejects.toThrow(/blockVolumes.pgdata.zone.*one of az1, az2, az3/);
  });

  it.each([{ zones: [] }, { volumeZones: ["az1"] }])("rejects %j", async (zones) => {
    await expect(withSettings({ crossZoneAttach: false, ...zones })).rejects.toThrow(
      "drover:openstack.crossZoneAttach",
    );
  });
});
