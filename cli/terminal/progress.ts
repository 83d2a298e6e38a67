const started = Date.now();

/** The first column of a progress line. */
function elapsed(): string {
  return `[${((Date.now() - started) / 1000).toFixed(1).padStart(5)}s]`;
}

/** Prints a progress line. It goes to standard error, so that standard output carries only results. */
export function say(line: string): void {
  process.stderr.write(`${elapsed()} ${line}\n`);
}
