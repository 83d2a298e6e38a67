import { parseUserData } from "../model/user-data";
import { type Resource, records, text, texts, unknown } from "../resource";
import { allPorts, type CloudModel, kindOf, type NameLimit, type Opening } from "./cloud";

/** From Cinder's and Neutron's API reference. */
const name: NameLimit = { key: "name", pattern: /^.{1,255}$/, allowed: "1 to 255 characters" };

/** Nova derives the host name from it. */
const hostName: NameLimit = {
  key: "name",
  pattern: /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/i,
  allowed: "a host name: letters, digits and inner dashes, at most 63",
};

function groupRule({ name, inputs }: Resource): Opening[] {
  if (inputs.direction !== "ingress" || inputs.remoteGroupId !== undefined) return [];
  const { portRangeMin, portRangeMax } = inputs;
  const source = inputs.remoteIpPrefix ?? (inputs.ethertype === "IPv6" ? "::/0" : "0.0.0.0/0");
  const ports =
    typeof portRangeMin === "number" && portRangeMin > 0
      ? { from: portRangeMin, to: typeof portRangeMax === "number" ? portRangeMax : portRangeMin }
      : allPorts;
  return [{ name, ...ports, sources: texts([source]) }];
}

/** OpenStack. A volume's type decides whether it is encrypted. */
export const openStackModel: CloudModel = {
  kinds: {
    Network: { tags: "tags", name },
    Subnet: { tags: "tags" },
    Router: { tags: "tags" },
    SecGroup: { tags: "tags" },
    Port: { tags: "tags" },
    FloatingIp: { tags: "tags" },
    Instance: { tags: "metadata", name: hostName },
    Volume: {
      tags: "metadata",
      name,
      volume: {
        fixed: [
          "availabilityZone",
          "backupId",
          "consistencyGroupId",
          "imageId",
          "region",
          "schedulerHints",
          "snapshotId",
          "sourceReplica",
          "sourceVolId",
          "volumeType",
        ],
        size: "size",
      },
    },
  },
  machine(resource) {
    if (kindOf(resource) !== "Instance") return undefined;
    const { inputs } = resource;
    return {
      count: 1,
      zones: texts([inputs.availabilityZone]),
      size: text(inputs.flavorName) ?? text(inputs.flavorId),
      userData: parseUserData(text(inputs.userData)),
      cloudLogin: { password: inputs.adminPass !== undefined },
    };
  },
  openings: (resource) => (kindOf(resource) === "SecGroupRule" ? groupRule(resource) : []),
  billed(resource) {
    const { size } = resource.inputs;
    if (kindOf(resource) === "FloatingIp") return [{ what: "floating address", count: 1 }];
    return kindOf(resource) === "Volume" && typeof size === "number" ? [{ what: "volume GB", count: size }] : [];
  },
  unencryptedDisks(resource, { policy }) {
    const { encryptedVolumeTypes: types } = policy;
    const ofType = (type: unknown) =>
      type === unknown || types.includes(text(type) ?? "")
        ? []
        : [
            `${resource.name} has the volume type ${text(type) ?? "of the cloud's choice"}, which is not listed as encrypting in drover:policy.encryptedVolumeTypes (${types.length > 0 ? types.join(", ") : "none yet"})`,
          ];
    if (kindOf(resource) === "Volume") return ofType(resource.inputs.volumeType);
    if (kindOf(resource) !== "Instance") return [];
    return records(resource.inputs.blockDevices)
      .filter(({ destinationType, sourceType }) => destinationType === "volume" && sourceType !== "volume")
      .flatMap(({ volumeType }) => ofType(volumeType));
  },
  wideRights(resource, _core, { policy }) {
    if (kindOf(resource) !== "ApplicationCredential") return [];
    const { unrestricted, accessRules } = resource.inputs;
    const lacksRules = !policy.credentialWithoutRules && accessRules !== unknown && records(accessRules).length === 0;
    return [
      ...(unrestricted === true ? ["can create more credentials: remove unrestricted"] : []),
      ...(lacksRules
        ? [
            "has all of its creator's rights: give it accessRules, or set drover:policy.credentialWithoutRules to true if the cloud rejects them",
          ]
        : []),
    ].map((what) => `the credential ${resource.name} ${what}`);
  },
  disksDeletedWithMachine: ({ inputs }) =>
    records(inputs.blockDevices).filter(
      ({ bootIndex, deleteOnTermination }) => (bootIndex ?? 0) !== 0 && deleteOnTermination === true,
    ).length,
  isPublicAddress: (resource) => ["FloatingIp", "FloatingIpAssociate"].includes(kindOf(resource)),
  publicSlave({ name, inputs }, { openstack }) {
    const outside = openstack?.externalNetwork;
    const isAttached = records(inputs.networks).some((network) => outside !== undefined && network.name === outside);
    return isAttached
      ? [`${name} is attached to the external network ${outside}: attach slaves to the cluster's own`]
      : [];
  },
};
