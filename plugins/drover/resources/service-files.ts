import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import type { Progress } from "../../../operations/progress";
import type { SshTarget } from "../../../operations/ssh/connection";
import { shellWord } from "../../../operations/ssh/shell";
import { waitForSsh } from "../../../operations/ssh/wait-for-ssh";
import type { ResourceHandler } from "../server/resource";

/** What a container mounts of its machine. */
export interface Mounted {
  /** Where the files lie, each at its path below it. Only root can enter it, and nothing else stays in it. */
  home: string;
  uploads: { file: string; content: string; permissions: string }[];
  /** Made where they are missing; what is in them is kept. */
  folders: string[];
  /** "user:group" in numbers: whose files and folders they are. */
  owner: string;
}

export interface ServiceFilesInputs extends Mounted {
  machine: SshTarget;
  /** Changes when the machine was made again. */
  machineId: string;
  /** The command that shows how the machine boots. */
  bootLog: string;
}

const limitSeconds = 120;

/**
 * A script for root's shell. It has the secrets, so it goes by standard input. Files are new ones: a container that runs
 * keeps those that it was started with.
 */
export function placingScript({ home, uploads, folders, owner }: Mounted): string {
  const [present, next] = [shellWord(home), shellWord(`${home}.new`)];
  const files = uploads.map(({ file, content, permissions }) => {
    const encoded = Buffer.from(content).toString("base64");
    return `echo ${encoded} | base64 -d | install -D -m ${permissions} /dev/stdin ${next}${shellWord(file)}`;
  });
  const [user] = owner.split(":");
  // chown comes to the folder itself last: one that was cut off is done again.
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

/** A digest in the place of the files, which the state would otherwise hold twice, and write anew at each step. */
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
  try {
    await connection.exec("sudo sh", limitSeconds * 1000, Readable.from([placingScript(inputs)]));
  } finally {
    connection.close();
  }
  return { uploads: [], digest: digestOf(inputs) };
}

/** Files and folders of a core service, on its machine: Docker puts nothing into a container whose root is read-only. */
export const serviceFiles: ResourceHandler<ServiceFilesInputs, Placed> = {
  changed: (olds, news) => olds.digest !== digestOf(news),
  create: place,
  update: (_olds, news, progress) => place(news, progress),
};
