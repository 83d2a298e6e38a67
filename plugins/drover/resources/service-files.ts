import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import type { Progress } from "../../../operations/progress";
import type { SshTarget } from "../../../operations/ssh/connection";
import { shellWord } from "../../../operations/ssh/shell";
import { waitForSsh } from "../../../operations/ssh/wait-for-ssh";
import type { ResourceHandler } from "../server/resource";

/** The files and folders that a container mounts. */
export interface Mounted {
  /** The root-only folder that holds the files, each at its path below it. Anything else in it is deleted. */
  home: string;
  uploads: { file: string; content: string; permissions: string }[];
  /** Created if missing; their content is kept. */
  folders: string[];
  /** The numeric "user:group" that owns the files and folders. */
  owner: string;
}

export interface ServiceFilesInputs extends Mounted {
  machine: SshTarget;
  /** Changes when the machine is replaced. */
  machineId: string;
  /** The command that shows the machine's boot log. */
  bootLog: string;
}

const limitSeconds = 120;

/**
 * A root script, sent on standard input because it contains secrets. It writes new inodes, so a running container keeps
 * its old files.
 */
export function placingScript({ home, uploads, folders, owner }: Mounted): string {
  const [present, next] = [shellWord(home), shellWord(`${home}.new`)];
  const files = uploads.map(({ file, content, permissions }) => {
    const encoded = Buffer.from(content).toString("base64");
    return `echo ${encoded} | base64 -d | install -D -m ${permissions} /dev/stdin ${next}${shellWord(file)}`;
  });
  const [user] = owner.split(":");
  // The folder itself is changed last, so that an interrupted chown is repeated.
  const owned = folders
    .map(shellWord)
    .map((folder) => `mkdir -p ${folder}; [ "$(stat -c %u ${folder})" = ${user} ] || chown -R ${owner} ${folder}`);
  return `set -eu
rm -rf ${next}
install -d -m 0700 ${next}
${files.join("\n")}
find ${next} -type f -exec chown ${owner} {} + -exec sync {} +
rm -rf ${present}; mv -T ${next} ${present}
${owned.join("\n")}
`;
}

/** The outputs have a digest instead of the files, which the state would otherwise hold twice. */
interface Placed extends Pick<Mounted, "uploads"> {
  digest: string;
}

function digestOf({ machineId, home, uploads, folders, owner }: ServiceFilesInputs): string {
  const fields = ["file", "content", "permissions"];
  return createHash("sha256")
    .update(JSON.stringify([machineId, home, uploads, folders, owner], fields))
    .digest("hex");
}

async function place(inputs: ServiceFilesInputs, progress: Progress): Promise<Placed> {
  const probe = { command: "true", label: "a shell" };
  const connection = await waitForSsh(inputs.machine, probe, inputs.bootLog, limitSeconds, progress);
  await connection
    .exec("sudo sh", limitSeconds * 1000, Readable.from([placingScript(inputs)]))
    .finally(() => connection.close());
  return { uploads: [], digest: digestOf(inputs) };
}

/** A core service's files and folders on its machine. Docker cannot upload files into a read-only container. */
export const serviceFiles: ResourceHandler<ServiceFilesInputs, Placed> = {
  changed: (olds, news) => olds.digest !== digestOf(news),
  create: place,
  update: (_olds, news, progress) => place(news, progress),
};
