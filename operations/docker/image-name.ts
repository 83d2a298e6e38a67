/** The image's name without its tag. */
export function repository(imageName: string): string {
  return imageName.replace(/:[^/:]+$/, "");
}

/** The image's tag. Default: `latest`. */
export function tagOf(imageName: string): string {
  return /:([^/:]+)$/.exec(imageName)?.[1] ?? "latest";
}

/** An image's registry: the first path component if it looks like a host, otherwise Docker Hub. */
export function registryServer(imageName: string): string {
  const [first = "", ...rest] = imageName.split("/");
  return rest.length > 0 && /[.:]|^localhost$/.test(first) ? first : "docker.io";
}
