import { serverGroups, usesPlugin3, volumeZones } from "../../../stacks/clouds/openstack";
import type { Environment } from "../../../stacks/environment";
import type { Finding } from "../../terminal/format";
import { machinesOf } from "../account";
import { gather } from "../gather";
import { quota } from "../quota";
import { credentialFindings, loadBalancerFindings, nameFindings } from "./access";
import type { OpenStackCredentials } from "./credentials";
import { floatingAddresses, newVolumes, ports, securityGroups, securityRules } from "./needs";
import { logIn, type Session } from "./session";

/** The remedy for an exceeded quota. @param flag the quota's name in the OpenStack CLI */
function byOperator({ projectId }: Session, flag: string): (limit: number) => string {
  return (limit) => `ask an operator for \`openstack quota set --${flag} ${limit} ${projectId}\``;
}

async function computeFindings(session: Session, environment: Environment): Promise<Finding[]> {
  const nova = session.endpoint("compute");
  if (!nova) return [{ what: "compute", ok: false, text: "the service catalog has no compute service in this region" }];
  const { flavors } = await session.get<{ flavors: { name: string; vcpus: number; ram: number }[] }>(
    `${nova}/flavors/detail`,
    "flavors",
  );
  const { limits } = await session.get<{ limits: { absolute: Record<string, number> } }>(
    `${nova}/limits`,
    "compute limits",
  );
  const { absolute } = limits;
  const sized = machinesOf(environment).map(({ size, count }) => ({
    size,
    count,
    flavor: flavors.find(({ name }) => name === size),
  }));
  const sum = (of: (machine: (typeof sized)[number]) => number) =>
    sized.reduce((total, machine) => total + of(machine), 0);
  const groups = environment.pools.flatMap(({ slaves }) => serverGroups(slaves));
  const sizes = [environment.core, ...groups].map(({ length }) => length);
  const against = (what: string, needed: number, used: string, limit: string, flag: string) =>
    quota(what, needed, absolute[used] ?? 0, absolute[limit] ?? -1, byOperator(session, flag));
  return [
    ...sized.flatMap(({ size, flavor }) =>
      flavor ? [] : [{ what: `flavor ${size}`, ok: false, text: "not found: `openstack flavor list`" }],
    ),
    against(
      "machines",
      sum(({ count }) => count),
      "totalInstancesUsed",
      "maxTotalInstances",
      "instances",
    ),
    against(
      "cores",
      sum(({ count, flavor }) => count * (flavor?.vcpus ?? 0)),
      "totalCoresUsed",
      "maxTotalCores",
      "cores",
    ),
    against(
      "memory in MB",
      sum(({ count, flavor }) => count * (flavor?.ram ?? 0)),
      "totalRAMUsed",
      "maxTotalRAMSize",
      "ram",
    ),
    against("server groups", 1 + groups.length, "totalServerGroupsUsed", "maxServerGroups", "server-groups"),
    quota(
      "machines in a server group",
      Math.max(...sizes),
      0,
      absolute.maxServerGroupMembers ?? -1,
      byOperator(session, "server-group-members"),
    ),
    ...(await zoneFindings(session, "compute", nova, environment.openstack?.zones ?? [])),
  ];
}

/** Nova and Cinder have separate zones. A cloud with three for machines often has one for volumes. */
async function zoneFindings(
  session: Session,
  kind: "compute" | "volume",
  endpoint: string,
  wanted: readonly string[],
): Promise<Finding[]> {
  const { availabilityZoneInfo: found } = await session.get<{ availabilityZoneInfo: { zoneName: string }[] }>(
    `${endpoint}/os-availability-zone`,
    `availability zones of ${kind}`,
  );
  const names = found.map(({ zoneName }) => zoneName);
  const missing = wanted.filter((zone) => !names.includes(zone));
  if (missing.length === 0) return [];
  const advice = kind === "volume" ? '; choose among them, or let Cinder choose: --volume-zones ""' : "";
  const text = `there is no ${missing.join(", ")}; this cloud has ${names.join(", ")}${advice}`;
  return [{ what: `zones of ${kind}`, ok: false, text }];
}

async function volumeFindings(session: Session, environment: Environment): Promise<Finding[]> {
  const cinder = session.cinder();
  if (!cinder) return [{ what: "volumes", ok: false, text: "the service catalog has no Cinder v3" }];
  if (usesPlugin3(environment.openstack) && !session.endpoint("volumev3")) {
    const text =
      "the service catalog lists Cinder only as block-storage, which plugin 3 cannot find: set drover:openstack.pluginVersion to 5.4.1";
    return [{ what: "volumes", ok: false, text }];
  }
  const { limits } = await session.get<{ limits: { absolute: Record<string, number> } }>(
    `${cinder}/limits`,
    "volume limits",
  );
  const existing = await session.get<{ volumes: { name: string; metadata?: Record<string, string> }[] }>(
    `${cinder}/volumes/detail`,
    "volumes",
  );
  const retained = existing.volumes.filter(({ metadata }) => metadata?.["drover.stack"] === environment.name);
  const sizes = newVolumes(
    environment,
    retained.map(({ name }) => name),
  );
  const [volumes, volumesGb] = [sizes.length, sizes.reduce((sum, size) => sum + size, 0)];
  const {
    totalVolumesUsed = 0,
    maxTotalVolumes = -1,
    totalGigabytesUsed = 0,
    maxTotalVolumeGigabytes = -1,
  } = limits.absolute;
  const { volume_types: types } = await session.get<{ volume_types: { name: string }[] }>(
    `${cinder}/types`,
    "volume types",
  );
  const wanted = environment.openstack?.volumeType;
  return [
    ...(await zoneFindings(session, "volume", cinder, volumeZones(environment.openstack ?? {}))),
    quota("volumes", volumes, totalVolumesUsed, maxTotalVolumes, byOperator(session, "volumes")),
    quota("volumes in GB", volumesGb, totalGigabytesUsed, maxTotalVolumeGigabytes, byOperator(session, "gigabytes")),
    ...(wanted === undefined || types.some(({ name }) => name === wanted)
      ? []
      : [
          {
            what: `volume type ${wanted}`,
            ok: false,
            text: `this cloud has ${types.map(({ name }) => name).join(", ")}`,
          },
        ]),
  ];
}

async function networkFindings(session: Session, environment: Environment): Promise<Finding[]> {
  const neutron = session.endpoint("network")?.replace(/\/v2\.0$/, "");
  if (!neutron) return [{ what: "network", ok: false, text: "the service catalog has no network service" }];
  const { quota: details } = await session.get<{ quota: Record<string, { used: number; limit: number }> }>(
    `${neutron}/v2.0/quotas/${session.projectId}/details`,
    "network quotas",
  );
  const external = environment.openstack?.externalNetwork ?? "";
  const { networks } = await session.get<{ networks: object[] }>(
    `${neutron}/v2.0/networks?name=${encodeURIComponent(external)}&router:external=true`,
    "external networks",
  );
  const against = (what: string, needed: number, name: string, flag: string) => {
    const { used = 0, limit = -1 } = details[name] ?? {};
    return quota(what, needed, used, limit, byOperator(session, flag));
  };
  return [
    against("floating addresses", floatingAddresses, "floatingip", "floating-ips"),
    against("networks", 1, "network", "networks"),
    against("routers", 1, "router", "routers"),
    against("ports", ports(environment), "port", "ports"),
    against("security groups", securityGroups, "security_group", "secgroups"),
    against("security group rules", securityRules(environment), "security_group_rule", "secgroup-rules"),
    networks.length === 1
      ? { what: "external network", ok: true, text: external }
      : {
          what: "external network",
          ok: false,
          text: `${networks.length} are named ${external}: \`openstack network list --external\``,
        },
  ];
}

async function imageFindings(session: Session, environment: Environment): Promise<Finding[]> {
  const glance = session.endpoint("image")?.replace(/\/v2$/, "");
  const name = environment.openstack?.image ?? "";
  if (!glance) return [{ what: "image", ok: false, text: "the service catalog has no image service" }];
  const { images } = await session.get<{ images: object[] }>(
    `${glance}/v2/images?name=${encodeURIComponent(name)}`,
    "images",
  );
  return [
    images.length > 0
      ? { what: "image", ok: true, text: name }
      : { what: "image", ok: false, text: `${name} not found: \`openstack image list\`` },
  ];
}

/**
 * Checks a project's credentials, permissions, names and quotas.
 * @throws Error when Keystone rejects the credentials or does not respond
 */
export async function checkOpenStack(environment: Environment, credentials: OpenStackCredentials): Promise<Finding[]> {
  const caFile = environment.openstack?.caFile ?? credentials.caFile;
  const region = environment.openstack?.region ?? credentials.region;
  const session = await logIn({ ...credentials, caFile, region });
  const volumes = gather({ volumes: volumeFindings(session, environment) });
  const resolved = { ...credentials, caFile, region };
  return [
    { what: "credentials", ok: true, text: `project ${session.projectId}` },
    ...(await gather({
      compute: computeFindings(session, environment),
      volumes,
      network: networkFindings(session, environment),
      image: imageFindings(session, environment),
      "load balancer": loadBalancerFindings(session, environment),
      // Runs second, so that its trial volume does not count as used quota.
      "credential for volumes": volumes.then((findings) =>
        credentialFindings(
          session,
          environment,
          resolved,
          findings.every(({ ok }) => ok),
        ),
      ),
      names: nameFindings(session, environment, resolved),
    })),
  ];
}
