import { createHash } from "node:crypto";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { ServiceFiles } from "../../plugins/drover/sdk/resources";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { users } from "../confinement";
import type { CoreHost } from "../machines/core-host";
import type { ServiceSpec } from "./core-service";

/** On the containers' disk, because a recreated machine on Docker restarts its containers and they need the files. */
const configFolder = "/var/lib/docker/drover-files";

/** What a service's container needs to see its files and folders. */
export interface ServiceMounts {
  user: string;
  volumes: docker.types.input.ContainerVolume[];
  /** Changes when the files change. */
  digest: pulumi.Output<string>;
  /** Ready once all files and folders are on the machine. */
  placed: pulumi.Resource;
}

/** Puts a service's files and folders on its machine, owned by the service's user. */
export function serviceMounts(
  { name, user = "nobody", files = [], folders = {}, mounts = {}, writable = [] }: ServiceSpec,
  { machine, ssh, ready }: CoreHost,
  environment: Environment,
  { parent, dependsOn }: { parent: pulumi.Resource; dependsOn: pulumi.Input<pulumi.Resource>[] },
): ServiceMounts {
  const home = `${configFolder}/${name}`;
  // One output, so that the whole list is secret, also among the resource's outputs, if any file is.
  const uploads = pulumi.output(
    files.map(({ path, content, permissions = "0644" }) => ({ file: path, content, permissions })),
  );
  const place = () =>
    new ServiceFiles(
      `${name}-${machine.hostname}`,
      {
        machine: ssh,
        machineId: machine.instance,
        bootLog: cloudFacts(environment).bootLog(environment.name, machine.hostname),
        home,
        uploads,
        folders: Object.keys(folders),
        owner: users[user],
      },
      { parent, dependsOn: [ready, ...dependsOn] },
    );
  const digest = uploads.apply((all) => createHash("sha256").update(JSON.stringify(all)).digest("hex").slice(0, 12));
  return {
    user: users[user],
    volumes: [
      ...Object.entries({ ...folders, ...mounts }).map(([hostPath, containerPath]) => ({ hostPath, containerPath })),
      ...writable.map((containerPath) => ({ containerPath })),
      ...files.map(({ path }) => ({ hostPath: `${home}${path}`, containerPath: path, readOnly: true })),
    ],
    digest: pulumi.unsecret(digest),
    placed: files.length + Object.keys(folders).length > 0 ? place() : ready,
  };
}
