/** The names under which Drover's block volume driver is registered with Docker. */
export const blockDrivers: readonly string[] = ["drover", "rexray"];

/** A named Docker volume that a container mounts. */
export interface NamedVolume {
  /** In lower case, as the block volume driver reads it. */
  name: string;
  /** Without a driver, Docker uses any existing volume of this name, including a block volume, or creates a local one. */
  driver?: string;
}

type Parameters = readonly { key: string; value: string }[];

/** The named volumes in the Docker parameters `volume` (with `volume-driver`) and `mount`. */
export function namedVolumesIn(parameters: Parameters = []): NamedVolume[] {
  const driver = parameters.findLast(({ key }) => key === "volume-driver")?.value;
  return parameters.flatMap(({ key, value }) => {
    if (key === "mount") return mountedVolume(value);
    const [source, target] = value.split(":");
    return key === "volume" && target !== undefined ? named(source, driver) : [];
  });
}

/** `type=volume,source=data,target=/data,volume-driver=drover`; fields may be quoted as in CSV. */
function mountedVolume(value: string): NamedVolume[] {
  const fields = new Map(
    value.split(",").map((field) => {
      const [key = "", text] = field.replaceAll('"', "").split("=");
      return [key.trim().toLowerCase(), text];
    }),
  );
  if ((fields.get("type") ?? "volume").toLowerCase() !== "volume") return [];
  return named(fields.get("source") ?? fields.get("src"), fields.get("volume-driver"));
}

function named(source: string | undefined, driver: string | undefined): NamedVolume[] {
  if (!source || /^[/.]/.test(source)) return [];
  return [{ name: source.toLowerCase(), ...(driver ? { driver } : {}) }];
}
