import { type Dial, tunnelRequest } from "../http/tunnel";
import { mesosAgentPort } from "../ports";

const timeoutMs = 10_000;

/** The most that an agent returns for one read. */
export const maxReadBytes = 64 * 1024;

/** A task and the address of its agent, which keeps the sandbox for days after the task ends. */
export interface TaskLocation {
  taskId: string;
  host: string;
}

/** The directory with a task's `stdout` and `stderr`. Both methods return undefined for a path that does not exist. */
export interface Sandbox {
  /** Part of a file, and the file's total size. */
  read(file: string, offset: number, length: number): Promise<{ data: Buffer; size: number } | undefined>;
  list(directory: string): Promise<{ name: string; size: number }[] | undefined>;
}

/** The agent's path of a task's directory. The containers of a Marathon pod have theirs below their executor's. */
export function taskDirectory(frameworkId: string, taskId: string): string {
  const [, pod, uuid] = /^([^:]+)\.instance-([^.]+)\.(?!_app\.)[^.]+\.\d+$/.exec(taskId) ?? [];
  if (pod === undefined) return executorDirectory(frameworkId, taskId);
  return `${executorDirectory(frameworkId, `instance-${pod}.${uuid}`)}/tasks/${taskId}`;
}

export function executorDirectory(frameworkId: string, executorId: string): string {
  return `/frameworks/${frameworkId}/executors/${executorId}/runs/latest`;
}

/** A directory that is read through the agent's API. Its methods throw if the agent does not respond. */
export function agentSandbox(dial: Dial, host: string, directory: string): Sandbox {
  const call = async <T>(message: object): Promise<T | undefined> => {
    const request = { method: "POST", path: "/api/v1", body: JSON.stringify(message), timeoutMs };
    const { status, body } = await tunnelRequest(dial, host, mesosAgentPort, request);
    if (status === 404) return undefined;
    if (status !== 200) throw new Error(`the agent at ${host} returned ${status}: ${body}`);
    return JSON.parse(body) as T;
  };
  return {
    read: async (file, offset, length) => {
      const message = { type: "READ_FILE", read_file: { path: `${directory}/${file}`, offset, length } };
      const part = (await call<{ read_file: { data?: string; size?: number } }>(message))?.read_file;
      return part && { data: Buffer.from(part.data ?? "", "base64"), size: part.size ?? 0 };
    },
    list: async (name) => {
      const message = { type: "LIST_FILES", list_files: { path: `${directory}/${name}` } };
      const listing = await call<{ list_files?: { file_infos?: { path: string; size?: number }[] } }>(message);
      const files = listing?.list_files?.file_infos ?? [];
      return listing && files.map(({ path, size = 0 }) => ({ name: path.slice(path.lastIndexOf("/") + 1), size }));
    },
  };
}
