import { isDeepStrictEqual } from "node:util";
import type { AppDefinition, ErrorDetail, PersistentVolume } from "../types";
import { appPorts } from "./ports";
import { isPod, type RunSpec, type UnversionedApp } from "./run-spec";

/** Empty for pods, which do not support persistent volumes. */
export function persistentVolumes(spec: Pick<AppDefinition, "container"> | RunSpec): PersistentVolume[] {
  const container = "container" in spec ? spec.container : undefined;
  return (container?.volumes ?? []).filter((volume): volume is PersistentVolume => "persistent" in volume);
}

/** Whether the app keeps its reservations and volumes when its tasks exit. */
export function isResident(spec: RunSpec): boolean {
  return !isPod(spec) && persistentVolumes(spec).length > 0;
}

/** Rules for apps with persistent volumes. @param previous the app before the change */
export function residencyProblems(app: UnversionedApp, previous?: AppDefinition): ErrorDetail[] {
  const volumes = (app.container?.volumes ?? []).flatMap((volume, index) =>
    "persistent" in volume ? volumeProblems(`/container/volumes(${index})`, volume) : [],
  );
  const isResidentApp = persistentVolumes(app).length > 0;
  if (!isResidentApp || volumes.length > 0) return volumes;
  const problems: [isInvalid: boolean, path: string, message: string][] = [
    [app.role === "*", "/role", "Resident apps cannot have the role *"],
    [
      app.unreachableStrategy !== "disabled",
      "/unreachableStrategy",
      "unreachableStrategy must be disabled for resident tasks",
    ],
    [app.upgradeStrategy.maximumOverCapacity !== 0, "/upgradeStrategy/maximumOverCapacity", "must be equal to 0"],
    ...(previous && isResident(previous) ? changeProblems(app, previous) : []),
  ];
  return problems.filter(([isInvalid]) => isInvalid).map(([, path, message]) => ({ path, errors: [message] }));
}

function volumeProblems(path: string, { containerPath, mode, persistent }: PersistentVolume): ErrorDetail[] {
  const { type, size, maxSize, constraints } = persistent;
  const problems: [isInvalid: boolean, path: string, message: string][] = [
    [size <= 0, "/persistent/size", `got ${size}, expected more than 0`],
    [maxSize !== undefined && type !== "mount", "/persistent", "Only mount volumes can have maxSize"],
    [maxSize !== undefined && maxSize <= size, "/persistent", "Max size must be larger than size"],
    [type === "root" && constraints.length > 0, "/persistent", "Constraints on root volumes are not supported"],
    [containerPath.includes("/"), "/containerPath", 'value must not contain "/"'],
    [/^\.{1,2}$/.test(containerPath), "/containerPath", "must not be . or .."],
    [mode !== "RW", "/mode", "does not equal RW"],
  ];
  return problems
    .filter(([isInvalid]) => isInvalid)
    .map(([, at, message]) => ({ path: `${path}${at}`, errors: [message] }));
}

/** An update cannot change reserved resources. */
function changeProblems(app: UnversionedApp, previous: AppDefinition): [boolean, string, string][] {
  const resources = (["cpus", "mem", "disk", "gpus"] as const).filter((name) => app[name] !== previous[name]);
  const ports = (one: UnversionedApp) => appPorts(one).map(({ hostPort }) => hostPort);
  return [
    [
      !isDeepStrictEqual(persistentVolumes(app), persistentVolumes(previous)),
      "/",
      "Persistent volumes can not be changed!",
    ],
    [resources.length > 0, "/", "Resident Tasks may not change resource requirements!"],
    [!isDeepStrictEqual(ports(app), ports(previous)), "/", "Resident Tasks may not change resource requirements!"],
  ];
}
