/** Quotes a string as one shell word. */
export function shellWord(word: string): string {
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(word) ? word : `'${word.replace(/'/g, `'\\''`)}'`;
}

/** Joins arguments into a safely quoted command line. */
export function shellCommand(args: readonly string[]): string {
  return args.map(shellWord).join(" ");
}
