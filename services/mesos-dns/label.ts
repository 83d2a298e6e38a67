import { createHash } from "node:crypto";

/** Converts any text to a DNS label; empty if no usable characters remain. */
export type LabelRule = (text: string) => string;

/** RFC 1123: up to 63 letters, digits and inner dashes. The default. */
export const rfc1123: LabelRule = (text) => label(text, 63, /^-+/);

/** RFC 952, with `enforceRFC952`: up to 24 characters, starting with a letter. */
export const rfc952: LabelRule = (text) => label(text, 24, /^[-0-9]+/);

/** Converts each dot-separated part to a label and drops the empty ones. */
export function domainFragment(text: string, rule: LabelRule): string {
  return text.split(".").map(rule).filter(Boolean).join(".");
}

/** Lower-cases, maps `.` and `_` to `-`, and drops other characters. Truncation never leaves a trailing dash. */
function label(text: string, limit: number, unwantedStart: RegExp): string {
  const mapped = text
    .toLowerCase()
    .replace(/[._]/g, "-")
    .replace(/[^a-z0-9-]/g, "")
    .replace(unwantedStart, "");
  const head = mapped.slice(0, limit).replace(/-+$/, "");
  const tail = mapped.slice(limit).replace(/^-+/, "");
  const isCutAtDashes = head.length < Math.min(limit, mapped.length);
  return isCutAtDashes ? head + tail.slice(0, limit - head.length) : head;
}

const ZBASE32 = "ybndrfg8ejkmcpqxot1uwisza345h769";

/** The first five characters of zbase32(SHA-1(task id)). Distinguishes tasks with the same name. */
export function taskHash(taskId: string): string {
  const digest = createHash("sha1").update(taskId).digest();
  const bits = [...digest.subarray(0, 4)].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  return Array.from({ length: 5 }, (_, n) => ZBASE32[Number.parseInt(bits.slice(n * 5, n * 5 + 5), 2)]).join("");
}
