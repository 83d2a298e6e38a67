// Pulumi reads YAML with gopkg.in/yaml.v3, whose unquoted values follow neither YAML 1.1 nor 1.2 (see its resolve.go).

export type ScalarValue = string | number | boolean | null;

const words = new Map<string, ScalarValue>([
  ...["true", "True", "TRUE"].map((word) => [word, true] as const),
  ...["false", "False", "FALSE"].map((word) => [word, false] as const),
  ...["", "~", "null", "Null", "NULL"].map((word) => [word, null] as const),
]);

const integer = /^([-+]?)(0x[\da-f]+|0o[0-7]+|0b[01]+|\d+)$/i;
const float = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;

/** The value that Pulumi gives an unquoted scalar for which {@link scalarProblem} finds nothing. */
export function plainScalar(text: string): ScalarValue {
  const word = words.get(text);
  if (word !== undefined) return word;
  if (!/^([-+\d]|\.\d)/.test(text)) return text;
  const digits = text.replaceAll("_", "");
  const [, sign, magnitude] = integer.exec(digits) ?? [];
  if (magnitude !== undefined) return Number(magnitude) * (sign === "-" ? -1 : 1);
  return float.test(digits) && Number.isFinite(Number(digits)) ? Number(digits) : text;
}

/** Reports an unquoted scalar that Pulumi would turn into a value that its author hardly meant. */
export function scalarProblem(text: string): string | undefined {
  if (/^[-+]?0[\d_]+$/.test(text)) {
    return `${text} has a leading zero, which can mean an octal number; remove the zero, or write "${text}" for text`;
  }
  if (/^\d{4}-\d\d?-\d\d?([Tt]\d\d?:\d\d?:\d\d?(\.\d+)?(Z|[-+]\d\d:\d\d)| \d\d?:\d\d?:\d\d?(\.\d+)?)?$/.test(text)) {
    return `Pulumi reads ${text} as a timestamp and rewrites it; write "${text}"`;
  }
  if (/^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/.test(text)) {
    return `${text} is not a finite number; write a number, or "${text}" for text`;
  }
  return undefined;
}
