/** Runs bash, or sh if bash is missing. */
export const anyShell = "if command -v bash >/dev/null; then exec bash; else exec sh; fi";

/**
 * Shell code for a slave: sets `container` to the Docker container of the task id in `task`, or to the empty string.
 * Marathon labels containers with their task id.
 */
export const findContainer = 'container=$(docker ps --quiet --filter "label=MESOS_TASK_ID=$task")';
