import { HttpError } from "./reply";

/** Far deeper than any real definition, and far below what overflows the stack of recursive code. */
const MAX_DEPTH = 200;

const [quote, backslash, comma, openList, closeList, openObject, closeObject] = Buffer.from('"\\,[]{}');

/**
 * Checks the size of JSON before parsing. Parsed, `[{},{},…]` takes 20 times its length in memory, and its schema
 * errors 100 times. Syntax errors are left to the parser.
 * @throws HttpError 413 for too many values, 400 for too deep nesting
 */
export function checkJsonSize(body: Buffer, maxValues: number): void {
  let [values, level, inString] = [0, 0, false];
  for (let at = 0; at < body.length; at++) {
    const byte = body[at];
    if (byte === backslash) at++;
    else if (byte === quote) inString = !inString;
    else if (inString) continue;
    else if (byte === comma) values++;
    else if (byte === closeList || byte === closeObject) level--;
    else if (byte === openList || byte === openObject) {
      values++;
      if (++level > MAX_DEPTH) throw new HttpError(400, `the body is nested more than ${MAX_DEPTH} deep`);
    }
  }
  if (values > maxValues) throw new HttpError(413, `the body has ${values} values, at most ${maxValues} are accepted`);
}
