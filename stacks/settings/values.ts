import * as z from "zod";

export const port = z.int("a whole number").min(1, "1 to 65535").max(65535, "1 to 65535");

export const wholeSeconds = z.int("a whole number of seconds");

/** Limited to characters that need no quoting in systemd units and environment files. */
export const url = z
  .url({ protocol: /^https?$/, error: "a URL that begins with http:// or https://" })
  .regex(/^[\w.~:/?#[\]@!$&()*+,;=%-]*$/, "a URL in ASCII with blanks, quotes and backslashes escaped, as in %20");
