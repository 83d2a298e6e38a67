import type { Container, NetworkInfo as JobNetwork, KeyValue, Volume } from "@drover/lib/chronos/model/job";
import type { ContainerInfo, Volume as MesosVolume, NetworkInfo } from "@drover/lib/mesos/types";

/** The Mesos container of a job with an image. Agents can only run images through Docker. */
export function containerInfo(container: Container): ContainerInfo {
  const { image, network, networkName, networkInfos, forcePullImage, parameters } = container;
  const networks = [...(networkName === undefined ? [] : [{ name: networkName }]), ...networkInfos.map(networkInfo)];
  const mappings = networkInfos.flatMap(({ portMappings }) => portMappings.map(portMapping));
  return {
    type: "DOCKER",
    volumes: container.volumes.map(mesosVolume),
    ...(networks.length > 0 ? { network_infos: networks } : {}),
    docker: {
      image,
      network,
      force_pull_image: forcePullImage,
      parameters,
      ...(mappings.length > 0 ? { port_mappings: mappings } : {}),
    },
  };
}

function networkInfo({ name, labels, portMappings }: JobNetwork): NetworkInfo {
  return {
    name,
    ...(labels.length > 0 ? { labels: { labels } } : {}),
    ...(portMappings.length > 0 ? { port_mappings: portMappings.map(portMapping) } : {}),
  };
}

function portMapping({ hostPort, containerPort, protocol }: JobNetwork["portMappings"][number]) {
  return {
    host_port: hostPort,
    container_port: containerPort,
    ...(protocol ? { protocol: protocol.toLowerCase() } : {}),
  };
}

function mesosVolume({ containerPath, hostPath, mode = "RW", external }: Volume): MesosVolume {
  const path = { container_path: containerPath, ...(hostPath === undefined ? {} : { host_path: hostPath }), mode };
  if (external === undefined) return path;
  const { name, provider, options } = external;
  const driverOptions = options.length > 0 ? { driver_options: { parameter: options satisfies KeyValue[] } } : {};
  return { ...path, source: { type: "DOCKER_VOLUME", docker_volume: { driver: provider, name, ...driverOptions } } };
}
