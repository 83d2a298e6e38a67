import { randomUUID } from "node:crypto";
import { underscored } from "@drover/lib/marathon/model/path-id";

/** Uses the format of Marathon 1.10. */
export function newInstanceId(appId: string): string {
  return `${underscored(appId)}.instance-${randomUUID()}`;
}

/**
 * @param container the container's name in a pod; `_app` for an app
 * @param launch starts at 1, and increases when a failed instance is relaunched
 */
export function taskIdOf(instanceId: string, container = "_app", launch = 1): string {
  return `${instanceId}.${container}.${launch}`;
}

/** The launch counter at the end of a task id. */
export function launchOf(taskId: string): number {
  return Number(taskId.slice(taskId.lastIndexOf(".") + 1)) || 1;
}

/** Parses a task id; app ids never contain underscores. An id in another format is returned as both fields. */
export function ownerOf(taskId: string): { instanceId: string; runSpecId: string } {
  const [, path, uuid] = /^(.+)\.(instance-[^.]+)\./.exec(taskId) ?? [];
  if (path === undefined) return { instanceId: taskId, runSpecId: taskId };
  return { instanceId: `${path}.${uuid}`, runSpecId: `/${path.replaceAll("_", "/")}` };
}
