/** The image's name without its tag. */
export function repository(imageName: string): string {
  return imageName.replace(/:[^/:]+$/, "");
}

/** The image's tag, `latest` where the name has none. */
export function tagOf(imageName: string): string {
  return /:([^/:]+)$/.exec(imageName)?.[1] ?? "latest";
}

/** The registry that a name points to: its first part when that looks like a host, else Docker Hub. */
export function registryServer(imageName: string): string {
  const [first = "", ...rest] = imageName.split("/");
  return rest.length > 0 && /[.:]|^localhost$/.test(first) ? first : "docker.io";
}
