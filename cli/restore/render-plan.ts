import type { Manifest } from "@drover/lib/backup/contents";
import { renderTable } from "../terminal/format";
import { isChange } from "./definitions";
import { type Plan, stepsOf, wasInterrupted } from "./plan";
import { sharedVolumeName } from "./plan-volumes";

/** Notes quote a backup's text, which must not send escape sequences to the terminal. */
const printable = (text: string): string => text.replace(/[^\P{Cc}\n]/gu, "?");

export function hasWork(plan: Plan): boolean {
  return stepsOf(plan).some(isChange) || wasInterrupted(plan);
}

/** What a restore changes, what it keeps, and what the backup cannot bring back. */
export function renderPlan(plan: Plan, manifest: Manifest, stack: string, warnings: readonly string[]): string {
  const steps = stepsOf(plan);
  const listed = steps.filter(({ action }) => action !== "unchanged");
  const stopped = [
    ...Object.keys(plan.stop.apps).map((id) => `app:${id}`),
    ...plan.stop.jobs.map((name) => `job:${name}`),
  ];
  const rows = [
    ...listed.map(({ action, name, notes }) => [`  ${action}`, name, notes.join("; ")]),
    ...stopped.map((name) => ["  stop", name, "while its block volume is restored"]),
  ];
  const unchanged = steps.length - listed.length;
  const notes = [
    ...(unchanged > 0 ? [`Unchanged apps, pods and jobs: ${unchanged}`] : []),
    ...(wasInterrupted(plan) ? ["This also finishes an interrupted restore."] : []),
    ...manifest.notSaved.map(({ what, why }) => `Not in the backup: ${what} (${why})`),
    ...warnings.map((warning) => `Warning: ${warning}`),
  ];
  const title = `Restore the backup of ${manifest.environment} from ${manifest.createdAt} into ${stack}:\n`;
  return printable(title + renderTable(rows) + notes.map((note) => `${note}\n`).join(""));
}

const imageTag = /^docker\/docker\/registry\/v2\/repositories\/(.+)\/_manifests\/tags\/([^/]+)\/current\/link$/;

/** Lists the image tags, and then the other files, that a restore of the shared volume takes back. */
export function renderOverwritten(files: readonly string[], limit: number): string {
  if (files.length === 0) return "";
  const tags = files.filter((file) => imageTag.test(file)).map((file) => file.replace(imageTag, "image $1:$2"));
  const names = [...tags, ...files.filter((file) => !imageTag.test(file))];
  const more = names.length > limit ? [`and ${names.length - limit} more; --dry-run lists all`] : [];
  const lines = [...names.slice(0, limit), ...more].map((name) => `  ${name}\n`).join("");
  return printable(
    `These have changed on the shared volume and are overwritten (--skip ${sharedVolumeName} keeps them):\n${lines}`,
  );
}
