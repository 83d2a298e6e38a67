import { createHash } from "node:crypto";
import { shellWord } from "@drover/lib/ssh/shell";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { Environment } from "../../stacks/environment";
import { type ConfigPart, mountedFolder } from "../../templates/machine/config";
import { users } from "../confinement";
import type { ServiceSpec } from "./service-spec";

/** What a service's container needs to see its files and folders. Docker cannot upload into a read-only container. */
export interface ServiceMounts {
  user: string;
  volumes: docker.types.input.ContainerVolume[];
  /** Changes when the files change. */
  digest: pulumi.Output<string>;
  /** Puts the files and folders on the machine, owned by the service's user. */
  part: pulumi.Output<ConfigPart>;
}

/**
 * All machines get their new files before the first container is replaced. Each version has a folder of its own, so a
 * container that has not had its turn keeps its old files, also when it restarts.
 */
export function serviceMounts(spec: ServiceSpec, { images }: Environment): ServiceMounts {
  const { name, files = [], folders = {}, mounts = {}, writable = [] } = spec;
  const owner = users[spec.user ?? "nobody"];
  const uploads = pulumi.output(
    files.map(({ path, content, permissions = "0644" }) => ({ file: path, content, permissions })),
  );
  const digest = pulumi.unsecret(
    uploads.apply((all) => createHash("sha256").update(JSON.stringify(all)).digest("hex").slice(0, 12)),
  );
  const home = digest.apply((version) => `${mountedFolder}/${name}-${version}`);
  const image = images[spec.image] && shellWord(images[spec.image] ?? "");
  return {
    user: owner,
    volumes: [
      ...Object.entries({ ...folders, ...mounts }).map(([hostPath, containerPath]) => ({ hostPath, containerPath })),
      ...writable.map((containerPath) => ({ containerPath })),
      ...files.map(({ path }) => ({
        hostPath: pulumi.interpolate`${home}${path}`,
        containerPath: path,
        readOnly: true,
      })),
    ],
    digest,
    part: pulumi.all([uploads, home]).apply(
      ([all, folder]): ConfigPart => ({
        name: `${name}-container`,
        files: all.map(({ file, ...rest }) => ({ path: `${folder}${file}`, ...rest, owner })),
        folders: Object.fromEntries(Object.keys(folders).map((path) => [path, owner])),
        // Only the host may have the registry's login. The Docker plugin then pulls the image with that.
        ...(image && {
          prepare: `docker image inspect ${image} >/dev/null 2>&1 || timeout 600 docker pull --quiet ${image} || true`,
        }),
      }),
    ),
  };
}
