/** Translates a filter such as `status = open and total > 10` into the `where` of a request for records. */
import { InputError, isDecimal } from "./values.ts";

export type Where = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

const OPERATORS: Readonly<Record<string, string>> = {
  "=": "$in",
  "==": "$in",
  "!=": "$ne",
  ">": "$gt",
  ">=": "$gte",
  "<": "$lt",
  "<=": "$lte",
};
const CONDITION =
  /\s*("[^"]+"|[^"=!<>~]+?)\s*([=!<>~]+)\s*("[^"]*"|'[^']*'|[^\s"=<>][^"=<>]*?)(?:\s*$|\s+and\s+|\s*&&)/iy;
const ADVICE = "Compare fields with =, !=, <, <=, > or >=, as in: status = open and total > 10.";

/** Whether the text may be meant as a filter. */
export function isFilter(text: string): boolean {
  return /[=<>]|\s~\s|^\s*\{/.test(text.replaceAll(/"[^"]*"/g, ""));
}

/** Throws an {@link InputError}. */
export function parseFilter(text: string): Where {
  const where = new Map<string, Where[string]>();
  for (let rest = text.trim(); rest !== "";) {
    CONDITION.lastIndex = 0;
    const [whole, field = "", sign = "", written = ""] = CONDITION.exec(rest) ?? [];
    const operator = OPERATORS[sign];
    if (whole === undefined || operator === undefined || /^[^"'].*?\s(?:and|or)(?:\s|$)/i.test(written))
      throw new InputError(`“${rest}” is not a complete condition. ${ADVICE}`);
    const path = unquote(field);
    if (where.get(path)?.[operator] !== undefined) throw new InputError(`The filter has “${path} ${sign}” twice.`);
    const value = literalOf(written);
    // A table shows 1042 and "1042" alike, so an equality finds both.
    const operand = operator === "$in" ? [...new Set([value, unquote(written)])] : value;
    where.set(path, { ...where.get(path), [operator]: operand });
    rest = rest.slice(whole.length);
  }
  return Object.fromEntries(where);
}

export function pathOf(key: string): string {
  return key.replaceAll(".", "\\.");
}

function literalOf(written: string): unknown {
  if (isDecimal(written)) return Number(written);
  return /^(?:true|false|null)$/.test(written) ? JSON.parse(written) : unquote(written);
}

function unquote(text: string): string {
  return text.replace(/^(["'])(.*)\1$/, "$2");
}
