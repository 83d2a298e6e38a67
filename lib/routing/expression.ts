/** The sample fetches that labels may use. None reads files, proxy state or another app's data. */
const fetches = new Set([
  ...["src", "src_port", "dst", "dst_port", "ssl_fc", "ssl_fc_sni", "ssl_fc_protocol", "ssl_fc_cipher"],
  ...["method", "path", "pathq", "query", "url", "url_param", "urlp", "base", "hdr", "hdr_cnt", "hdr_ip"],
  ...["req.hdr", "req.fhdr", "req.hdr_cnt", "req.cook", "req.ver", "cook", "res.hdr", "res.fhdr", "res.cook", "status"],
  ...["date", "rand", "uuid", "unique-id", "http_first_req", "always_true", "always_false"],
]);
const converters = new Set([
  ...["lower", "upper", "field", "word", "length", "base64", "hex", "crc32", "url_dec", "http_date", "ltime", "utime"],
  ...["ipmask", "mod", "div", "mul", "add", "sub", "regsub", "ub64enc", "ub64dec", "sha1", "sha2"],
]);

/** The match-method suffixes of ACL criteria, as in `path_beg` and `hdr_dom(host)`. */
const comparison = /_(beg|end|sub|reg|dir|dom|len|str|val)$/;

const chain = /^[a-z][\w.-]*(\([^()]*\))?(,[a-z]\w*(\([^()]*\))?)*$/;

/** @throws Error if a sample expression, such as `req.hdr(host),lower`, is not allowed */
export function checkExpression(text: string): void {
  const [fetch = "", ...converted] = text.replace(/\([^()]*\)/g, "").split(",");
  const isKnown = fetches.has(fetch) || fetches.has(fetch.replace(comparison, ""));
  if (!chain.test(text) || !isKnown || !converted.every((name) => converters.has(name))) {
    throw new Error(`'${text}' is not an allowed sample expression`);
  }
}

/** @throws Error if a log-format string contains a `%[expression]` that is not allowed */
export function checkFormat(text: string): void {
  const rest = text.replace(/%\[([^\]]*)\]/g, (_, expression: string) => {
    checkExpression(expression);
    return "";
  });
  if (/%(?!%|[a-zA-Z])/.test(rest.replaceAll("%%", ""))) throw new Error(`'${text}' has a stray '%'`);
}

/**
 * Checks the condition after `if` or `unless`: ACL names, and anonymous ACLs in braces.
 * @throws Error that says which part is not allowed
 */
export function checkCondition(words: readonly string[]): void {
  let inBraces: string[] | undefined;
  for (const word of words) {
    if (word === "{" || word === "!{") inBraces = [];
    else if (word === "}" && inBraces) {
      checkCriterion(inBraces);
      inBraces = undefined;
    } else if (inBraces) inBraces.push(word);
    else if (!/^(!?[A-Za-z0-9_.-]+|\|\||!)$/.test(word)) throw new Error(`'${word}' is not a valid condition`);
  }
  if (inBraces) throw new Error("unclosed brace");
}

/** Checks `path_beg -i /api /v2`. @throws Error that says which part is not allowed */
export function checkCriterion([expression = "", ...values]: readonly string[]): void {
  checkExpression(expression);
  // Options come before the first value, and some of them read files.
  for (let i = 0; values[i]?.startsWith("-") && values[i] !== "--"; i++) {
    if (values[i] === "-m") i++;
    else if (values[i] !== "-i" && values[i] !== "-n") throw new Error(`'${values[i]}' is not allowed here`);
  }
}
