import type Docker from "dockerode";
import type { Container, ContainerInspectInfo, EndpointsConfig } from "dockerode";
import { requestBody } from "../../../operations/docker/docker-host";
import { explainEngineError, unlessMissing } from "../../../operations/docker/engine-errors";
import { checkContainer, requireApi } from "../container/check";
import { createBody, resourceLimits } from "../container/create-body";
import { ensureImage } from "../container/image";
import { containerReadBack } from "../container/read-back";
import type { ContainerState } from "../container/read-parts";
import { isUp, readLogs, remove, waitUntilExited, waitUntilHealthy, waitUntilRunning } from "../container/run";
import { uploadArchive } from "../container/uploads";
import { type ContainerInputs, containerInputs } from "../schema/container";
import type { NetworkAttachment } from "../schema/container-parts";
import { nameTaken, ownershipLabels, ownershipOf } from "./ownership";
import { readBack } from "./read-back";
import { type Operation, ResourceInitError, type ResourceType, type State } from "./resource";

type Endpoint = EndpointsConfig[string];

export const container: ResourceType<ContainerInputs> = {
  inputs: containerInputs,
  autoNamed: true,
  alwaysDeleteBeforeReplace: true,
  computed: [
    "bridge",
    "command",
    "containerLogs",
    "entrypoints",
    "envs",
    "exitCode",
    "healthcheck",
    "hostname",
    "init",
    "ipcMode",
    "labels",
    "logDriver",
    "networkDatas",
    "platform",
    "runtime",
    "securityOpts",
    "shmSize",
    "stopSignal",
    "stopTimeout",
    "user",
    "workingDir",
  ],

  check: checkContainer,

  async create(operation, inputs) {
    const { urn, connection, host, signal } = operation;
    const { docker } = connection;
    const image = await ensureImage(docker, inputs.image, inputs.platform, host);
    const labels = ownershipLabels(urn, inputs, containerInputs, image);
    const existing = await unlessMissing(docker.getContainer(inputs.name ?? "").inspect());
    if (existing !== undefined) {
      const ownership = ownershipOf(existing.Config.Labels, labels);
      if (ownership === "foreign") throw nameTaken(inputs.name ?? "", host, existing.Config.Labels);
      if (ownership === "same" && isUp(existing) && inputs.attach !== true) return adopt(operation, inputs, existing);
      // It has other inputs, or an interrupted run left it incomplete.
      await remove(docker, existing.Id, inputs.removeVolumes !== false, signal);
    }
    try {
      return await createAndStart(operation, inputs, labels);
    } catch (error) {
      throw explainEngineError(`cannot create container "${inputs.name}"`, host, error);
    }
  },

  async read({ connection: { docker } }, id, known) {
    const info = await unlessMissing(docker.getContainer(id).inspect());
    if (info !== undefined) return stateOf(info, known);
    // A one-shot container with `rm` has removed itself, as expected.
    return known.rm === true && known.mustRun === false ? { id, outputs: known } : undefined;
  },

  async update(operation, id, known, news) {
    const { connection, host, signal } = operation;
    const container = connection.docker.getContainer(id);
    const info = await unlessMissing(container.inspect());
    if (info === undefined) {
      if (known.rm === true) return { ...known, ...news };
      throw new Error(
        `container "${news.name}" is no longer on ${host}: run \`pulumi refresh\`, then \`pulumi up\` to recreate it`,
      );
    }
    try {
      await container.update(resourceLimits(news));
      const mayRunNow = news.start !== false && news.mustRun !== false;
      if (mayRunNow && (known.start === false || known.mustRun === false) && !info.State.Running) {
        await container.start();
        await waitUntilRunning(container, news, signal);
      }
    } catch (error) {
      throw explainEngineError(`cannot update container "${news.name}"`, host, error);
    }
    return (await awaitState(operation, container, news)).outputs;
  },

  async delete({ connection: { docker }, host, signal }, id, { name, attach, destroyGraceSeconds, removeVolumes }) {
    try {
      if (attach !== true && destroyGraceSeconds !== undefined && destroyGraceSeconds > 0) {
        await unlessMissing(docker.getContainer(id).stop({ t: destroyGraceSeconds }).catch(ignoreStopped));
      }
      await remove(docker, id, removeVolumes !== false, signal);
    } catch (error) {
      throw explainEngineError(`cannot remove container "${name}"`, host, error);
    }
  },
};

function stateOf(info: ContainerInspectInfo, known: ContainerState): State {
  return { id: info.Id, outputs: readBack(containerReadBack, containerInputs, info, known) };
}

/** The engine responds with 304 when the container is already stopped. */
function ignoreStopped(error: { statusCode?: number }): void {
  if (error.statusCode !== 304) throw error;
}

/** Adopts a container that an interrupted run created before Pulumi could record it. */
async function adopt(operation: Operation, inputs: ContainerInputs, existing: ContainerInspectInfo): Promise<State> {
  operation.log("info", `adopting container "${inputs.name}", which an earlier run created from the same inputs`);
  const container = operation.connection.docker.getContainer(existing.Id);
  await container.update(resourceLimits(inputs));
  return awaitState(operation, container, inputs);
}

/** Creates a container, uploads its files and starts it. It is removed again if it fails to start. */
async function createAndStart(
  operation: Operation,
  inputs: ContainerInputs,
  labels: Record<string, string>,
): Promise<State> {
  const { docker, apiVersion } = operation.connection;
  requireApi(inputs, apiVersion);
  const query = { name: inputs.name ?? "", ...(inputs.platform === undefined ? {} : { platform: inputs.platform }) };
  const container = await docker.createContainer(requestBody(createBody(inputs, labels), query));
  try {
    await joinNetworks(docker, container.id, inputs.networksAdvanced ?? []);
    const uploads = inputs.uploads ?? [];
    if (uploads.length > 0) await container.putArchive(await uploadArchive(uploads), { path: "/" });
    if (inputs.start !== false) await container.start();
    if (inputs.start !== false && inputs.mustRun !== false && inputs.attach !== true) {
      await waitUntilRunning(container, inputs, operation.signal);
    }
  } catch (error) {
    // If this fails too, the next run finds the container by its labels and removes it.
    await remove(docker, container.id, true, new AbortController().signal).catch(() => {});
    throw error;
  }
  return awaitState(operation, container, inputs);
}

/** Waits for the container to become healthy (`wait`) or to exit (`attach`), and reads its state. */
async function awaitState(operation: Operation, container: Container, inputs: ContainerInputs): Promise<State> {
  const { connection, signal } = operation;
  if (inputs.start === false) return stateOf(await container.inspect(), inputs);
  if (inputs.attach === true) {
    const info = await waitUntilExited(container, signal);
    const logs = inputs.logs === true ? { containerLogs: await readLogs(container, info) } : {};
    if (inputs.rm === true) await remove(connection.docker, info.Id, inputs.removeVolumes !== false, signal);
    return stateOf(info, { ...inputs, ...logs });
  }
  if (inputs.wait === true) {
    try {
      await waitUntilHealthy(container, inputs, signal);
    } catch (error) {
      throw new ResourceInitError((error as Error).message, stateOf(await container.inspect(), inputs));
    }
  }
  return stateOf(await container.inspect(), inputs);
}

/** Moves a container that has not started yet from the default network to its own networks, in the given order. */
async function joinNetworks(
  docker: Docker,
  container: string,
  attachments: readonly NetworkAttachment[],
): Promise<void> {
  if (attachments.length === 0) return;
  await docker.getNetwork("bridge").disconnect({ Container: container });
  for (const attachment of attachments) {
    await docker.getNetwork(attachment.name).connect({ Container: container, EndpointConfig: endpoint(attachment) });
  }
}

function endpoint(attachment: NetworkAttachment): Endpoint {
  const { aliases, driverOpts, gwPriority, ipv4Address, ipv6Address, linkLocalIps, macAddress } = attachment;
  const ipam = { IPv4Address: ipv4Address, IPv6Address: ipv6Address, LinkLocalIPs: linkLocalIps };
  const settings = {
    IPAMConfig: Object.values(ipam).some((value) => value !== undefined) ? ipam : undefined,
    Aliases: aliases,
    MacAddress: macAddress,
    DriverOpts: driverOpts && Object.fromEntries(driverOpts.map(splitOption)),
    GwPriority: gwPriority,
  };
  // dockerode's type describes a response, and so requires every field.
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined)) as unknown as Endpoint;
}

function splitOption(option: string): [string, string] {
  const at = option.indexOf("=");
  return at < 0 ? [option, ""] : [option.slice(0, at), option.slice(at + 1)];
}
