/** Runs bash, or sh if bash is missing. */
export const anyShell = "if command -v bash >/dev/null; then exec bash; else exec sh; fi";

/**
 * Shell code for a slave: sets `container` to the Docker container of the task id in `task`, or to the empty string.
 * Marathon labels an app's containers with their task id, and the executor those of a pod.
 */
export const findContainer = `container=$(docker ps --quiet --filter "label=MESOS_TASK_ID=$task")
[ -n "$container" ] || container=$(docker ps --quiet --filter "label=mesos.task=$task")`;
