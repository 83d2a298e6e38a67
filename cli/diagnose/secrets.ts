import { resourcesIn, type State } from "../pulumi/state";

/** Shorter secrets cannot be distinguished from ordinary words. */
const minLength = 6;

/** A line of a key, or a token: one long word. */
const longWord = /^\S{16,}$/;

/** All strings in a value, at any depth. */
function textsIn(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

/** The state stores each setting as JSON. The quotes around a string are not part of the secret. */
function unquoted(text: string): string[] {
  try {
    return text.startsWith('"') ? [JSON.parse(text), text.slice(1, -1)] : [text];
  } catch {
    return [text];
  }
}

/** A secret and its significant lines, because a log may wrap or indent a key. */
function partsOf(text: string): string[] {
  const lines = text.split("\n").map((line) => line.trim());
  return lines.length === 1 ? [text] : [text, ...lines.filter((line) => longWord.test(line))];
}

/** The secrets in a state. Strings that also occur unencrypted, such as user names and paths, do not count. */
export function secretsIn(state: State): string[] {
  const unencrypted: string[] = [];
  const secret = new Set<string>();
  const visit = (value: unknown): void => {
    const { plaintext } = (value ?? {}) as { plaintext?: unknown };
    if (typeof value === "string") unencrypted.push(value);
    else if (typeof plaintext === "string") {
      for (const part of textsIn(JSON.parse(plaintext)).flatMap(unquoted).flatMap(partsOf)) secret.add(part);
    } else if (typeof value === "object" && value !== null) Object.values(value).forEach(visit);
  };
  visit(resourcesIn(state));
  const shown = unencrypted.join("\n");
  return [...secret].filter((text) => text.length >= minLength && !shown.includes(text));
}

const redacted = "(redacted)";

/** Fields that may hold users' secrets. */
const privateFields = /^(env|environment|environmentVariables|parameters)$|passw|secret|token|credential|_AUTH$/i;

/** Redacts everything in a value except names. */
function blank(value: unknown, key = ""): unknown {
  if (Array.isArray(value)) return value.map((each) => blank(each));
  if (typeof value === "object" && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, blank(each, name)]));
  }
  return key === "name" || key === "key" ? value : redacted;
}

/** Formats a service's JSON response, with private fields redacted. */
export function withoutPrivateFields(json: string): string {
  return JSON.stringify(JSON.parse(json), (key, value) => (privateFields.test(key) ? blank(value) : value), 1);
}

/** Returns a function that redacts the secrets, also in their JSON-escaped form. */
export function withoutSecrets(secrets: readonly string[]): (text: string) => string {
  const written = new Set(secrets.flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1)]));
  // Longest first, because one secret may contain another.
  const sorted = [...written].sort((a, b) => b.length - a.length);
  return (text) => sorted.reduce((rest, secret) => rest.replaceAll(secret, redacted), text);
}
