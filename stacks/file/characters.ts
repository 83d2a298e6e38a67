/** Characters that an environment file must not contain, each with the cause and the fix. */
const forbidden: readonly [RegExp, string][] = [
  [/\0/, "the file has NUL bytes, as UTF-16 and UTF-32 do; save it as UTF-8"],
  // What decoding as UTF-8 makes of any other encoding.
  [/\uFFFD/, "the file is not valid UTF-8; save it as UTF-8"],
  [/\r(?!\n)/, "the line ends with CR alone; save the file with LF or CRLF line ends"],
  // Pulumi's parser breaks lines at these and most editors do not, so a comment could hide a setting.
  [/[\u0085\u2028\u2029]/, "the line has a Unicode line separator; replace it with LF"],
  [/(?![\t\r\n])\p{Cc}/u, "the line has a control character; remove it"],
  [/^ *([\w:.-]+:)?\u00A0/m, "the line has a no-break space, as text copied from a web page does; type a plain space"],
];

/** Reports the first sign that a file was saved in another encoding or with other line ends. */
export function characterProblem(text: string): string | undefined {
  for (const [pattern, problem] of forbidden) {
    const at = text.search(pattern);
    if (at >= 0) return `line ${text.slice(0, at).split("\n").length}: ${problem}`;
  }
  return undefined;
}
