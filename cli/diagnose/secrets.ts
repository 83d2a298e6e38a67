import { resourcesIn, type State } from "../pulumi/deployment";

/** Shorter ones cannot be told from ordinary words. */
const shortest = 6;

/** A line of a key, or a token: one long word. */
const longWord = /^\S{16,}$/;

/** All texts in a value, however deep. */
function textsIn(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

/** A text, and of several lines those that are secret by themselves: what prints a key may break or indent its lines. */
function partsOf(text: string): string[] {
  const lines = text.split("\n").map((line) => line.trim());
  return lines.length === 1 ? [text] : [text, ...lines.filter((line) => longWord.test(line))];
}

/** What a stack's state keeps secret. A text that it also has in clear is none: users' names, paths of files. */
export function secretsIn(state: State): string[] {
  const open: string[] = [];
  const secret = new Set<string>();
  const look = (value: unknown): void => {
    const { plaintext } = (value ?? {}) as { plaintext?: unknown };
    if (typeof value === "string") open.push(value);
    else if (typeof plaintext === "string") {
      for (const part of textsIn(JSON.parse(plaintext)).flatMap(partsOf)) secret.add(part);
    } else if (typeof value === "object" && value !== null) Object.values(value).forEach(look);
  };
  look(resourcesIn(state));
  const shown = open.join("\n");
  return [...secret].filter((text) => text.length >= shortest && !shown.includes(text));
}

const leftOut = "(left out)";

/** Fields whose values may be anybody's secrets: what apps and jobs are given, and what is called so. */
const privateFields = /^(env|environment|environmentVariables|parameters)$|passw|secret|token|credential|_AUTH$/i;

/** A value without its texts, but for names. */
function blank(value: unknown, key = ""): unknown {
  if (Array.isArray(value)) return value.map((each) => blank(each));
  if (typeof value === "object" && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, blank(each, name)]));
  }
  return key === "name" || key === "key" ? value : leftOut;
}

/** An answer of a service, easy to read, without what its apps are given. */
export function withoutPrivateFields(json: string): string {
  return JSON.stringify(JSON.parse(json), (key, value) => (privateFields.test(key) ? blank(value) : value), 1);
}

/** Gives a function that takes secrets out of texts, also as JSON writes them. */
export function withoutSecrets(secrets: readonly string[]): (text: string) => string {
  const written = new Set(secrets.flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1)]));
  // The longest first: another one may be a part of it.
  const sorted = [...written].sort((a, b) => b.length - a.length);
  return (text) => sorted.reduce((rest, secret) => rest.replaceAll(secret, leftOut), text);
}
