import { ApiError } from "./api-error";

type LabelPredicate = (labels: Readonly<Record<string, string>>) => boolean;

const comma = /,(?![^()]*\))/;

/**
 * Parses comma-separated label selectors: `k==v`, `k!=v`, `k in (a,b)`, `k notin (a,b)` and `k` (is set). A missing
 * label never matches. A backslash escapes the next character.
 * @throws ApiError 422 naming the invalid selector
 */
export function parseLabelSelector(text: string): LabelPredicate {
  const tests = text.split(comma).map((part) => parseOne(part.trim()));
  return (labels) => tests.every((test) => test(labels));
}

function parseOne(text: string): LabelPredicate {
  const [, key = "", operator, value] = /^([^\s=!()]+)\s*(?:(==|!=)\s*((?:\\.|[^\s=!()\\])+))?$/.exec(text) ?? [];
  if (key !== "") {
    const name = unquote(key);
    const wanted = unquote(value ?? "");
    if (operator === "==") return (labels) => labels[name] === wanted;
    if (operator === "!=") return (labels) => name in labels && labels[name] !== wanted;
    return (labels) => name in labels;
  }
  const [, setKey = "", setOperator, list = ""] = /^([^\s=!()]+)\s+(in|notin)\s*\(([^()]*)\)$/.exec(text) ?? [];
  if (setKey === "") {
    throw new ApiError(422, `Can not parse label selector ${text}: use k==v, k!=v, k in (a,b), k notin (a,b) or k`);
  }
  const name = unquote(setKey);
  const values = new Set(list.split(",").map((each) => unquote(each.trim())));
  const isWanted = setOperator === "in";
  return (labels) => name in labels && values.has(labels[name] ?? "") === isWanted;
}

function unquote(text: string): string {
  return text.replace(/\\(.)/g, "$1");
}
