import type { AppDefinition, ErrorDetail, ExternalVolume } from "../types";

type WithVolumes = Pick<AppDefinition, "container" | "instances" | "upgradeStrategy">;

/** `<namespace>/<name>`. Only options in the namespace `dvdi` reach the driver. */
const optionPattern = /^[a-z0-9-]+\/[a-z0-9._:-]+$/i;
const driverPattern = /^[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?$/;

/** Validates host volumes and external (dvdi) volumes. */
export function volumeProblems(app: WithVolumes): ErrorDetail[] {
  const { container, instances, upgradeStrategy } = app;
  const problems: ErrorDetail[] = [];
  const add = (isInvalid: boolean, path: string, message: string) => {
    if (isInvalid) problems.push({ path, errors: [message] });
  };
  const external: ExternalVolume[] = [];
  for (const [index, volume] of (container?.volumes ?? []).entries()) {
    const path = `/container/volumes(${index})`;
    if ("external" in volume) {
      external.push(volume);
      problems.push(...externalProblems(path, volume, container?.type === "DOCKER"));
    } else if ("hostPath" in volume) {
      add(volume.hostPath === "", `${path}/hostPath`, "not defined");
    }
  }
  if (external.length === 0) return problems;
  add(instances > 1, "/instances", "must be less than or equal to 1 with an external volume");
  add(
    upgradeStrategy.maximumOverCapacity > 0,
    "/upgradeStrategy/maximumOverCapacity",
    "must be 0 with an external volume",
  );
  const names = external.map((volume) => volume.external.name);
  add(new Set(names).size < names.length, "/container/volumes", "a volume name may be used only once");
  return problems;
}

/** Names of volumes that no other app may use. */
export function exclusiveVolumes({ container }: Pick<AppDefinition, "container">): string[] {
  return (container?.volumes ?? []).flatMap((volume) =>
    "external" in volume && !volume.external.shared ? volume.external.name : [],
  );
}

function externalProblems(path: string, volume: ExternalVolume, isDocker: boolean): ErrorDetail[] {
  const { options, size } = volume.external;
  const driver = options["dvdi/driver"];
  const problems: ErrorDetail[] = [];
  const add = (isInvalid: boolean, at: string, message: string) => {
    if (isInvalid) problems.push({ path: `${path}${at}`, errors: [message] });
  };
  add(driver === undefined, '/external/options/"dvdi/driver"', "not defined");
  add(
    driver !== undefined && !driverPattern.test(driver),
    '/external/options/"dvdi/driver"',
    "is not a valid driver name",
  );
  const others = Object.keys(options).filter((name) => name !== "dvdi/driver");
  for (const name of others) {
    add(!optionPattern.test(name), `/external/options/"${name}"`, "must have a namespace, such as dvdi/");
    // The Docker containerizer cannot pass options to the driver.
    add(isDocker, `/external/options/"${name}"`, "is not possible with the Docker containerizer");
  }
  add(isDocker && size !== undefined, "/external/size", "is not possible with the Docker containerizer");
  add(!isDocker && volume.mode !== "RW", "/mode", "must be RW with the Mesos containerizer");
  add(/^\.{1,2}$/.test(volume.containerPath), "/containerPath", "must not be . or ..");
  return problems;
}
