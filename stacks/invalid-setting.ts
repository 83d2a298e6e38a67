/**
 * The message for an invalid or missing setting.
 * @param key without `drover:`
 * @param value undefined if it is missing
 * @param advice ends the message, as in "it must be a number"
 */
export function invalidSetting(key: string, value: unknown, advice: string): string {
  const problem = value === undefined ? " is required" : `: ${JSON.stringify(value)} is invalid`;
  return `drover:${key}${problem}; ${advice}`;
}
