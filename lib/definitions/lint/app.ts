import { isDeepStrictEqual } from "node:util";
import { ApiError } from "../../marathon/model/api-error";
import { completeApp, isHostNetwork } from "../../marathon/model/app-definition";
import { migrateNetworking } from "../../marathon/model/app-networking";
import { appSchema, type RawApp } from "../../marathon/model/app-schema";
import { isMesosCheck, isUnusedCheck } from "../../marathon/model/health-check";
import { appPorts } from "../../marathon/model/ports";
import type { UnversionedApp } from "../../marathon/model/run-spec";
import { type Note, noteIf, type Path } from "../problem";
import type { Workload } from "../workloads";
import { labelNotes, misplacedLabels, whyClosed } from "./labels";
import { lintTask, listed, type Task, unusedSecrets, variablesIn } from "./task";

export function lintApp({ id, value }: Workload): Note[] {
  const raw = appSchema.safeParse(value).data;
  const app = raw && completed(id, raw);
  if (!raw || !app) return [];
  const { docker } = app.container ?? {};
  const isIgnoredUser =
    docker && app.user && app.user !== "root" && !docker.parameters.some(({ key }) => key === "user");
  return [
    ...networkNotes(raw, app),
    ...volumeNotes(raw, app),
    ...checkNotes(raw, app),
    ...noteIf(isIgnoredUser, ["user"], "does not apply inside a container. Use the Docker parameter user"),
    ...noteIf(app.tty && app.container?.type === "DOCKER", ["tty"], 'is ignored. Set the container "type" to MESOS'),
    ...noteIf(app.cpus === 0, ["cpus"], "0 reserves nothing, and does not mean unlimited. Write a share, such as 0.1"),
    ...labelNotes(
      app,
      appPorts(app).map(({ protocol }) => protocol !== "udp"),
    ),
    ...unusedSecrets(raw.secrets, raw.env),
    ...lintTask(taskOf(raw)),
  ];
}

/** The app as Marathon would store it; undefined if Marathon would reject it. */
function completed(id: string, raw: RawApp): UnversionedApp | undefined {
  try {
    return completeApp(id, migrateNetworking(raw), { role: "*" });
  } catch (error) {
    if (error instanceof ApiError) return undefined;
    throw error;
  }
}

function taskOf({ cmd, args, env, container, fetch, uris, mem }: RawApp): Task {
  const { image, parameters } = container?.docker ?? {};
  return {
    image: image === undefined ? undefined : { path: ["container", "docker", "image"], text: image },
    script: cmd === undefined ? undefined : { path: ["cmd"], text: cmd },
    args: listed(args, "args").map(([text, path]) => ({ path, text })),
    variables: variablesIn(env, "env"),
    mounts: listed(container?.volumes, "container", "volumes").map(([volume, path]) => ({
      path,
      source: volume.external || volume.persistent ? undefined : volume.hostPath,
      target: volume.containerPath,
      isWritable: volume.mode !== "RO",
    })),
    downloads: [
      ...listed(uris, "uris").map(([text, path]) => ({ path, text })),
      ...listed(fetch, "fetch").map(([{ uri, destPath }, path]) => ({ path, text: uri, destination: destPath })),
    ],
    parameters: listed(parameters, "container", "docker", "parameters").map(([each, path]) => ({ ...each, path })),
    memory: { path: ["mem"], mb: mem },
  };
}

function networkNotes(raw: RawApp, app: UnversionedApp): Note[] {
  const isHost = isHostNetwork(app.networks);
  const mappings = raw.container?.portMappings ?? raw.container?.docker?.portMappings ?? [];
  const mappingsPath = ["container", ...(raw.container?.portMappings ? [] : ["docker"]), "portMappings"];
  const definitions = raw.portDefinitions ?? raw.ports?.map((port) => ({ port })) ?? [];
  const definitionsPath = [raw.portDefinitions ? "portDefinitions" : "ports"];
  const networkPath = [raw.ipAddress ? "ipAddress" : "networks"];
  const ports = appPorts(app);
  // Exports of Marathon 1.4 repeat each mapping's service port as a definition.
  const isRepeated = ({ port, name, labels = {} }: NonNullable<RawApp["portDefinitions"]>[number], index: number) =>
    (!port || port === ports[index]?.servicePort) &&
    (!name || name === "default" || name === ports[index]?.name) &&
    (Object.keys(labels).length === 0 || isDeepStrictEqual(labels, ports[index]?.labels));
  return [
    ...noteIf(
      isHost && mappings.length > 0,
      mappingsPath,
      `is ignored on the host's network, which is the default. Add "networks": [{"mode": "container/bridge"}], or use portDefinitions`,
    ),
    ...noteIf(
      !isHost && !definitions.every(isRepeated),
      definitionsPath,
      "is ignored outside the host's network. Use container.portMappings",
    ),
    ...noteIf(!isHost && raw.requirePorts, ["requirePorts"], "is ignored outside the host's network. Set a hostPort"),
    ...noteIf(
      !isHost && !app.container?.docker,
      networkPath,
      "cannot start without an image. Remove it to use the host's network",
    ),
    ...noteIf(
      app.networks.some(({ name }) => name === "dcos" || name === "dcos6"),
      networkPath,
      "the DC/OS overlay does not exist here. Use the mode container/bridge",
    ),
    ...ports.flatMap(({ servicePort, hostPort, labels }, index) => {
      const path: Path = [...(isHost ? definitionsPath : mappingsPath), index];
      const closed = whyClosed(servicePort);
      const fix = isHost ? "To listen on it, set requirePorts. Otherwise write 0, and listen on $PORT0" : "Write 0";
      return [
        ...noteIf(closed && servicePort !== hostPort, path, `${closed}. ${fix}`),
        ...misplacedLabels(labels, path),
      ];
    }),
  ];
}

function volumeNotes({ container, residency }: RawApp, app: UnversionedApp): Note[] {
  const volumes = listed(container?.volumes, "container", "volumes");
  const folders = new Set(volumes.flatMap(([{ persistent, containerPath }]) => (persistent ? containerPath : [])));
  const waitsForever = (residency?.taskLostBehavior ?? "WAIT_FOREVER") === "WAIT_FOREVER";
  return [
    ...noteIf(residency && folders.size === 0, ["residency"], "is ignored without a persistent volume"),
    ...noteIf(
      folders.size > 0 && !waitsForever,
      ["residency", "taskLostBehavior"],
      "is ignored: a task always waits for the slave that has its volume",
    ),
    ...volumes.flatMap(([{ hostPath = "", external, persistent, mode }, path]) => {
      const isInSandbox = /^[^/~$]/.test(hostPath) && !folders.has(hostPath.replace(/^\.\//, "").split("/")[0] ?? "");
      return [
        ...noteIf(
          !container?.docker && (external || !persistent),
          path,
          "cannot be mounted without an image. Such a task sees the slave's files, including the shared volume",
        ),
        ...noteIf(hostPath && (external || persistent), [...path, "hostPath"], "is ignored for this kind of volume"),
        ...noteIf(external && persistent, [...path, "persistent"], "is ignored, because the volume is external"),
        ...noteIf(
          isInSandbox && !external && !persistent && mode !== "RO" && app.fetch.length === 0,
          [...path, "hostPath"],
          "is an empty folder in the sandbox, which each new task loses. Use an absolute path, or a block volume",
        ),
        ...noteIf(
          persistent && persistent.type !== "root",
          [...path, "persistent", "type"],
          "no slave has such a disk. Write root",
        ),
        ...Object.keys(external?.options ?? {}).flatMap((name) =>
          noteIf(
            /^(?!dvdi\/).+\//i.test(name),
            [...path, "external", "options", name],
            "is ignored. Start it with dvdi/",
          ),
        ),
      ];
    }),
  ];
}

function checkNotes({ healthChecks }: RawApp, app: UnversionedApp): Note[] {
  const ports = appPorts(app);
  const isBridge = app.networks[0]?.mode === "container/bridge";
  const urlNote = (path: Path, text = ""): Note[] =>
    noteIf(/^https?:\/\//i.test(text), [...path, "path"], "must be a path such as /health, not a URL");
  return [
    ...listed(healthChecks, "healthChecks").flatMap(([check, path], index) => {
      const { protocol, port, portIndex = 0, delaySeconds = 15 } = check;
      const [isCommand, isHttp, byMesos] = [protocol === "COMMAND", protocol.includes("HTTP"), isMesosCheck(protocol)];
      // Exports have the default of every field, whatever the protocol.
      const ignored = {
        path: !isHttp && (check.path ?? "/") !== "/",
        port: isCommand && port !== undefined,
        portIndex: portIndex > 0 && (isCommand || port !== undefined),
        ignoreHttp1xx: check.ignoreHttp1xx && (!isHttp || byMesos),
        ipProtocol: check.ipProtocol === "IPv6" && (isCommand || !byMesos),
        delaySeconds: !byMesos && delaySeconds !== 15 && delaySeconds > 0,
      };
      return [
        ...noteIf(check.command && !isCommand, [...path, "command"], 'is ignored without "protocol": "COMMAND"'),
        ...Object.entries(ignored).flatMap(([name, isIgnored]) =>
          noteIf(isIgnored, [...path, name], `is ignored in this ${protocol} check`),
        ),
        ...noteIf(
          isUnusedCheck(app.healthChecks, index),
          path,
          "never runs, because a task has only one check with COMMAND or a MESOS_ protocol",
        ),
        ...noteIf(
          !byMesos && isBridge && port !== undefined && !ports.some(({ hostPort }) => hostPort === port),
          [...path, "port"],
          `is the slave's port ${port}, not the container's. Use portIndex`,
        ),
        ...noteIf(
          !isCommand && port === undefined && ports[portIndex]?.protocol === "udp",
          path,
          "can never pass on a UDP port. Use a COMMAND check",
        ),
        ...noteIf(!byMesos && check.timeoutSeconds === 0, [...path, "timeoutSeconds"], "0 fails every check"),
        ...urlNote(path, check.path),
      ];
    }),
    ...listed(app.readinessChecks, "readinessChecks").flatMap(([check, path]) => [
      ...noteIf(check.timeoutSeconds === 0, [...path, "timeoutSeconds"], "0 fails every check"),
      ...noteIf(
        ports.some(({ name, protocol }) => name === check.portName && protocol === "udp"),
        path,
        "can never pass on a UDP port",
      ),
      ...urlNote(path, check.path),
    ]),
  ];
}
