/** Ids of apps and groups: absolute paths such as `/prod/web`. The root group is `/`. */

/** Upstream's pattern for {@link isSegment}. Used only in messages, because it backtracks for minutes on long input. */
const segmentPattern = "^(([a-z0-9]|[a-z0-9][a-z0-9\\-]*[a-z0-9])\\.)*([a-z0-9]|[a-z0-9][a-z0-9\\-]*[a-z0-9])$";

/** Labels of lower-case letters, digits and inner hyphens, joined by dots. */
function isSegment(text: string): boolean {
  return text.split(".").every((label) => /^[a-z0-9-]+$/.test(label) && !label.startsWith("-") && !label.endsWith("-"));
}

/** Final segments that would clash with API routes. */
const reserved = new Set(["restart", "tasks", "versions", ".", ".."]);

/** Makes an id absolute: relative ones start at `base`; `.` and `..` are resolved. */
export function absoluteId(id: string, base = "/"): string {
  const segments = id.startsWith("/") ? [] : base.split("/").filter(Boolean);
  for (const part of id.split("/")) {
    if (part === "..") segments.pop();
    else if (part !== "" && part !== ".") segments.push(part);
  }
  return `/${segments.join("/")}`;
}

/** Whether the text is a valid absolute or relative id. */
export function isPath(text: string): boolean {
  return text.split("/").every((part) => ["", ".", ".."].includes(part) || isSegment(part));
}

/** Validates an absolute app id. */
export function appIdProblems(id: string): string[] {
  if (id === "/") return ["Path must contain at least one path element"];
  const last = id.slice(id.lastIndexOf("/") + 1);
  if (reserved.has(last))
    return [`must not end with any of the following reserved keywords: ${[...reserved].join(", ")}`];
  return groupIdProblems(id);
}

/** Mesos limits task ids to 255 characters, and they contain the app id, a UUID and two numbers. */
const maxLength = 190;

/** Validates an absolute group id. */
export function groupIdProblems(id: string): string[] {
  if (id.length > maxLength) return [`must not be longer than ${maxLength} characters`];
  const isInvalid = segmentsOf(id).some((part) => !isSegment(part));
  return isInvalid ? [`must fully match regular expression '${segmentPattern}' in every segment`] : [];
}

export function segmentsOf(id: string): string[] {
  return id.split("/").filter(Boolean);
}

/** The group that holds an app or group; the root's parent is the root. */
export function parentOf(id: string): string {
  return id.slice(0, id.lastIndexOf("/")) || "/";
}

/** All groups above an id, the root first. */
export function ancestorsOf(id: string): string[] {
  // Validation rejects an overlong id later. Listing all its ancestors would take quadratic memory.
  const segments = segmentsOf(id.slice(0, maxLength));
  return segments.map((_, depth) => `/${segments.slice(0, depth).join("/")}`);
}

/** The closest common ancestor; the root group for an empty list. */
export function commonGroup(ids: readonly string[]): string {
  const [first = "/", ...others] = ids;
  const shared = ancestorsOf(first).filter((group) => others.every((id) => isWithin(id, group)));
  return shared.at(-1) ?? "/";
}

/** True for the group itself and everything below it. */
export function isWithin(id: string, group: string): boolean {
  return group === "/" || id === group || id.startsWith(`${group}/`);
}

/** `/prod/web` → `web.prod`: the Mesos task's name and so its name in mesos-dns. */
export function mesosName(id: string): string {
  return segmentsOf(id).reverse().join(".");
}

/** `/prod/web` → `prod_web`: the first part of its task ids. */
export function underscored(id: string): string {
  return segmentsOf(id).join("_");
}
