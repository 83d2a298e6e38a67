import { absoluteId } from "../marathon/model/path-id";
import type { ErrorDetail } from "../marathon/types";
import { plainMessage } from "./explain";
import type { Kind } from "./exported";
import { type Fields, formatProblem, type Note, type Path } from "./problem";
import type { DefinitionFile } from "./read";

/** One app, pod or job, or a group without its members. */
export interface Workload {
  kind: Kind;
  /** The absolute id, or a job's name. */
  id: string;
  value: Fields;
  /** Prefixes a message with the file, line and field. */
  describe(path: Path, message: string): string;
}

/** The name that commands take: an id without its leading slash. */
export function nameOf({ id }: Pick<Workload, "id">): string {
  return id.replace(/^\/(?=.)/, "");
}

/** Flattens groups, parents first, and makes ids absolute. */
export function workloadsIn({ file, definitions }: DefinitionFile): Workload[] {
  return definitions.flatMap(({ kind, value, problemAt }) => {
    const flatten = (kind: Kind, value: Fields, parent: string, base: Path): Workload[] => {
      const describe: Workload["describe"] = (path, text) => formatProblem(file, problemAt([...base, ...path], text));
      if (kind === "job") return [{ kind, id: String(value.name), value, describe }];
      const id = absoluteId(String(value.id ?? ""), parent);
      if (kind !== "group") return [{ kind, id, value: { ...value, id }, describe }];
      const { apps: _apps, pods: _pods, groups: _groups, ...own } = value;
      const members = (list: string, kind: Kind): Workload[] =>
        ((value[list] ?? []) as Fields[]).flatMap((each, index) => flatten(kind, each, id, [...base, list, index]));
      const group = { kind, id, value: { ...own, id }, describe };
      return [group, ...members("apps", "app"), ...members("pods", "pod"), ...members("groups", "group")];
    };
    return flatten(kind, value, "/", []);
  });
}

/** Marathon's validation errors as notes on the fields, in plain words. */
export function notesOfDetails(details: readonly ErrorDetail[]): Note[] {
  return details.flatMap(({ path, errors }) => {
    const parts = [...path.matchAll(/\((\d+)\)|"([^"]*)"|[^/(]+/g)].map(([name, index, quoted]) =>
      index ? Number(index) : (quoted ?? name),
    );
    return errors.map((error): Note => {
      // Upstream reports GPUs for the whole app, and some uses of pullConfig as a missing feature.
      if (path === "/" && error.includes("gpu_resources")) return { path: ["gpus"], message: plainMessage(error) };
      return {
        path: parts,
        message: plainMessage(path.endsWith("/pullConfig") ? "pullConfig is not supported" : error),
      };
    });
  });
}

/** Marathon's validation errors, with the file and line of each field. */
export function describeDetails(workload: Workload, details: readonly ErrorDetail[]): string[] {
  return notesOfDetails(details).map(({ path, message }) => workload.describe(path, message));
}
