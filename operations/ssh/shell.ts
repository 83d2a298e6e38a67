/** One word for a machine's shell, whatever is in it. */
export function shellWord(word: string): string {
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(word) ? word : `'${word.replace(/'/g, `'\\''`)}'`;
}

/** A command line of these arguments. */
export function shellCommand(args: readonly string[]): string {
  return args.map(shellWord).join(" ");
}
