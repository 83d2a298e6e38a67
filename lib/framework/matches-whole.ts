import { setFlagsFromString } from "node:v8";
import { translateJavaPattern } from "./java-pattern";

// A pattern such as `(.*)*x` would block the leader for hours, and then its successor. With this flag V8 falls back to
// a linear-time engine, which supports neither backreferences nor lookarounds.
setFlagsFromString("--enable-experimental-regexp-engine-on-excessive-backtracks");

/** Whether all of a text matches the regular expression of a constraint. An invalid pattern matches nothing. */
export function matchesWhole(text: string, pattern = ""): boolean {
  try {
    return compile(pattern, text).test(text);
  } catch {
    return false;
  }
}

/** Why a constraint's regular expression is invalid; undefined if it is valid. */
export function patternProblem(pattern: string): string | undefined {
  try {
    compile(pattern, "");
    return undefined;
  } catch {
    return "is not a valid regular expression";
  }
}

/** Reads Java's syntax, as upstream does. Stored definitions may have patterns that only JavaScript accepts. */
function compile(pattern: string, text: string): RegExp {
  try {
    return new RegExp(`^(?:${translateJavaPattern(pattern, text)})$`);
  } catch {
    return new RegExp(`^(?:${new RegExp(pattern).source})$`);
  }
}
