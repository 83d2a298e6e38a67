/** The parts of `ct:<due epoch ms>:<attempt>:<job name>:<arguments>`. */
export interface TaskIdParts {
  dueMs: number;
  /** 0 for the first one. */
  attempt: number;
  jobName: string;
  arguments: string;
}

const pattern = /^ct:(\d+):(\d+):([^:]+):?(.*)$/s;

/** Mesos rejects longer ids. */
const maxLength = 255;

/** Includes the arguments without `;`, unless Mesos would reject them for a slash, control character or length. */
export function formatTaskId({ dueMs, attempt, jobName, arguments: words }: TaskIdParts): string {
  const plain = `ct:${dueMs}:${attempt}:${jobName}:`;
  const id = plain + words.replaceAll(";", "");
  const isControl = [...id].some((letter) => letter < " " || letter === "\u007f");
  return isControl || id.includes("/") || id.length > maxLength ? plain : id;
}

/** Undefined if the id is not a Chronos task id. */
export function parseTaskId(id: string): TaskIdParts | undefined {
  const [, dueMs, attempt, jobName, words = ""] = pattern.exec(id) ?? [];
  if (jobName === undefined) return undefined;
  return { dueMs: Number(dueMs), attempt: Number(attempt), jobName, arguments: words };
}
