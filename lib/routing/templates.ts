import { fillIn, readWords } from "./config-text";
import { type Auth, userLine } from "./values";

/** marathon-lb templates that do not contain backend lines. Each function throws an Error for an invalid template. */

const linesOf = (text: string) =>
  text
    .split(/\r?\n/)
    .map(readWords)
    .filter((words) => words.length > 0);

/** The users in USERLIST_HEAD. Drover chooses the list's name. */
export function readUsers(template: string, auth: Auth): string[] {
  const lines = linesOf(fillIn(template, { backend: "", user: auth.user, passwd: auth.password }));
  const users = lines.filter(([statement]) => statement !== "userlist");
  if (users.length === 0) throw new Error("it lists no users");
  return users.map(([statement, user = "", kind, password = "", ...rest]) => {
    if (statement !== "user" || kind !== "password" || rest.length > 0) {
      throw new Error("each line must be 'user <name> password <hash>'");
    }
    return userLine(user, password);
  });
}

/** Accepts only an HTTPS redirect, which the ingress proxy does anyway. */
export function checkRedirectToHttps(template: string): void {
  if (!linesOf(template).every((words) => /^(http-request )?redirect scheme https\b/.test(words.join(" ")))) {
    throw new Error("only 'redirect scheme https' is allowed: put other rules in BACKEND_HTTP_OPTIONS");
  }
}
