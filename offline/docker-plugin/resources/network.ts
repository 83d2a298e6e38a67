import { retry } from "@drover/lib/poll";
import type { NetworkInspectInfo } from "dockerode";
import { requestBody } from "../../../operations/docker/docker-host";
import { explainEngineError, isEngineError, unlessMissing } from "../../../operations/docker/engine-errors";
import { labelList, labelMap, labels } from "../schema/labels";
import { objectName } from "../schema/rules";
import { boolean, map, object, optional, set, string, type ValuesOf } from "../schema/types";
import { adoptable, type ReadBack, readBack } from "./read-back";
import type { Operation, ResourceType, State } from "./resource";

export const networkInputs = {
  attachable: optional(boolean),
  driver: optional(string),
  ingress: optional(boolean),
  internal: optional(boolean),
  ipamConfigs: optional(
    set(
      object({
        auxAddress: optional(map),
        gateway: optional(string),
        ipRange: optional(string),
        subnet: optional(string),
      }),
    ),
  ),
  ipamDriver: optional(string, { default: "default" }),
  ipamOptions: optional(map),
  ipv6: optional(boolean),
  labels: optional(labels),
  name: optional(string, { rule: objectName }),
  options: optional(map),
};

export type NetworkInputs = ValuesOf<typeof networkInputs>;

/** How long a delete waits for containers to detach. */
const DETACH_TIMEOUT_MS = 30_000;

/** The official plugin reads back every field of a network. */
export const networkReadBack: ReadBack<NetworkInspectInfo, object> = {
  attachable: ({ Attachable }) => Attachable,
  driver: ({ Driver }) => Driver,
  ingress: ({ Ingress }) => Ingress,
  internal: ({ Internal }) => Internal,
  ipamConfigs: ({ IPAM }) =>
    IPAM?.Config?.map(({ AuxiliaryAddresses, Gateway, IPRange, Subnet }) => ({
      auxAddress: AuxiliaryAddresses,
      gateway: Gateway,
      ipRange: IPRange,
      subnet: Subnet,
    })),
  ipamDriver: ({ IPAM }) => IPAM?.Driver,
  ipamOptions: ({ IPAM }) => IPAM?.Options,
  ipv6: ({ EnableIPv6 }) => EnableIPv6,
  labels: ({ Labels }) => labelList(Labels),
  name: ({ Name }) => Name,
  options: ({ Options }) => Options,
  scope: ({ Scope }) => Scope,
};

export const network: ResourceType<NetworkInputs> = {
  inputs: networkInputs,
  autoNamed: true,
  computed: ["driver", "internal", "ipamConfigs", "options", "scope"],

  async create({ connection: { docker }, host }, inputs) {
    const name = inputs.name ?? "";
    const existing = await findByName(docker, name);
    if (existing !== undefined) return adoptable("network", stateOf(existing, inputs), inputs, network, host);
    try {
      const created = await docker.createNetwork(
        requestBody({
          Name: name,
          CheckDuplicate: true,
          Driver: inputs.driver ?? "bridge",
          Internal: inputs.internal ?? false,
          Attachable: inputs.attachable ?? false,
          Ingress: inputs.ingress ?? false,
          EnableIPv6: inputs.ipv6 ?? false,
          Options: inputs.options ?? {},
          Labels: labelMap(inputs.labels),
          IPAM: {
            Driver: inputs.ipamDriver ?? "default",
            Options: inputs.ipamOptions ?? {},
            Config: (inputs.ipamConfigs ?? []).map(ipamConfig),
          },
        }),
      );
      return stateOf(await docker.getNetwork(created.id).inspect(), inputs);
    } catch (error) {
      throw explainEngineError(`cannot create network "${name}"`, host, error);
    }
  },

  async read({ connection: { docker } }, id, known) {
    const info = await unlessMissing<NetworkInspectInfo>(docker.getNetwork(id).inspect());
    return info && stateOf(info, known);
  },

  async delete({ connection: { docker }, host, signal }, id, { name }) {
    // Containers that are being removed still count as attached.
    const retryIf = (error: unknown) => isEngineError(error) && /has active endpoints/.test(error.message);
    try {
      const options = { timeoutMs: DETACH_TIMEOUT_MS, intervalMs: 500, signal, retryIf };
      await retry(() => unlessMissing(docker.getNetwork(id).remove()), options);
    } catch (error) {
      if (!retryIf(error)) throw error;
      const { Containers = {} } = await docker.getNetwork(id).inspect();
      const names = Object.values(Containers).map(({ Name }) => Name);
      throw explainEngineError(`cannot remove network "${name}", which still has ${names.join(", ")}`, host, error);
    }
  },
};

/** The engine's name filter matches substrings, and network names need not be unique. */
async function findByName(
  docker: Operation["connection"]["docker"],
  name: string,
): Promise<NetworkInspectInfo | undefined> {
  const candidates = await docker.listNetworks({ filters: { name: [name] } });
  const match = candidates.find((candidate) => candidate.Name === name);
  return match && unlessMissing<NetworkInspectInfo>(docker.getNetwork(match.Id).inspect());
}

type IpamConfig = NonNullable<NetworkInputs["ipamConfigs"]>[number];

function ipamConfig({ subnet, gateway, ipRange, auxAddress }: IpamConfig): object {
  return { Subnet: subnet, Gateway: gateway, IPRange: ipRange, AuxiliaryAddresses: auxAddress };
}

function stateOf(info: NetworkInspectInfo, known: object): State {
  return { id: info.Id, outputs: readBack(networkReadBack, networkInputs, info, known) };
}
