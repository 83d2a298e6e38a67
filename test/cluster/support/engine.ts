import { exec } from "../../../cli/host/exec";

/** A different id means that the container was replaced; a different start time, that it restarted. */
export interface ContainerStart {
  id: string;
  startedAt: string;
}

/** Runs the Docker CLI against the host's engine. */
export function docker(...args: string[]): Promise<string> {
  return exec("docker", args, { timeoutMs: 60_000 });
}

const lines = (text: string) => text.split("\n").filter((line) => line !== "");

/** A stack's Docker objects, as "container NAME", "network NAME" and "volume NAME". */
export async function dockerObjectsOf(stack: string): Promise<string[]> {
  const filter = `label=drover.stack=${stack}`;
  const kinds = {
    container: docker("ps", "-a", "--filter", filter, "--format", "{{.Names}}"),
    network: docker("network", "ls", "--filter", filter, "--format", "{{.Name}}"),
    volume: docker("volume", "ls", "--filter", filter, "--format", "{{.Name}}"),
  };
  const found: string[] = [];
  for (const [kind, names] of Object.entries(kinds)) {
    found.push(...lines(await names).map((name) => `${kind} ${name}`));
  }
  return found.sort();
}

/** A stack's running containers, keyed by name without the stack prefix. */
export async function runningContainers(stack: string): Promise<Record<string, ContainerStart>> {
  const ids = lines(await docker("ps", "-q", "--no-trunc", "--filter", `label=drover.stack=${stack}`));
  if (ids.length === 0) return {};
  const format = "{{.Name}} {{.Id}} {{.State.StartedAt}}";
  const found = lines(await docker("inspect", "-f", format, ...ids)).map((line): [string, ContainerStart] => {
    const [name = "", id = "", startedAt = ""] = line.split(" ");
    return [name.replace(`/drover-${stack}-`, ""), { id, startedAt }];
  });
  return Object.fromEntries(found.sort(([a], [b]) => a.localeCompare(b)));
}

/** Starts the tags of the images that tests build on top of Drover's. */
export const derivedTag = "eeeeeeee";

export async function removeDerivedImages(): Promise<void> {
  const images = lines(await docker("image", "ls", "--format", "{{.Repository}}:{{.Tag}}", `drover/*:${derivedTag}*`));
  if (images.length > 0) await docker("image", "rm", ...images);
}
