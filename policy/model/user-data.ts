import { parse } from "yaml";
import { record, records, text } from "../resource";
import type { MachineFile } from "./files";

/** A machine's parsed cloud-init user data. */
export interface UserData {
  text: string;
  config: Readonly<Record<string, unknown>>;
  files: readonly MachineFile[];
}

/** Decodes user data if it is cloud-config in base64. */
function decoded(given: string): string {
  if (given.startsWith("#")) return given;
  const bytes = Buffer.from(given, "base64").toString("utf8");
  return bytes.startsWith("#") ? bytes : given;
}

/** A cache, because every rule parses the same user data. */
const known = new Map<string, UserData>();

/** Parses user data. Anything but cloud-config has only `text`. Undefined if it is unknown or absent. */
export function parseUserData(given: string | undefined): UserData | undefined {
  if (given === undefined) return undefined;
  const before = known.get(given);
  if (before) return before;
  const parsed = parseText(given);
  known.set(given, parsed);
  return parsed;
}

function parseText(given: string): UserData {
  const all = decoded(given);
  let config: Readonly<Record<string, unknown>> = {};
  if (all.startsWith("#cloud-config")) {
    try {
      config = record(parse(all));
    } catch {
      config = {};
    }
  }
  const files = records(config.write_files).map(({ path, content }) => ({
    path: text(path) ?? "",
    content: text(content) ?? "",
  }));
  return { text: all, config, files };
}

/** The accounts that cloud-init creates. */
export function accounts({ config }: UserData): Readonly<Record<string, unknown>>[] {
  return [record(config.user), ...records(config.users)];
}
