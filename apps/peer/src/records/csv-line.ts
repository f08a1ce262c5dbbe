/** Writes one row of CSV, for every command that prints it. */
import { stringify } from "csv-stringify/sync";
import { cellOf, guardFormulas, looksTyped } from "./fields.ts";

const NEEDS_QUOTES = /^\s|\s$|[;\t\r\n]/;
/** A formatted amount or a telephone number. It can neither call a function nor refer to a cell. */
const SIGNED_DIGITS = /^ *[-+][-\d .,()/%\p{Sc}]*(?:(?<=\d)e[-+]?\d+)?$/iu;

interface CsvStyle {
  /** Text that looks like a number or a boolean gets quotes, by which an import recognizes it. */
  readonly marksText?: boolean;
  /** Signed digits get no guard, because the reader may be a program that does not remove it. */
  readonly keepsSigns?: boolean;
}

/** Guards cells that a spreadsheet would run as a formula. */
export function csvLine(values: readonly unknown[], { marksText = false, keepsSigns = false }: CsvStyle = {}): string {
  const cells = values.map((value) => {
    if (typeof value === "number" || typeof value === "bigint" || typeof value === "boolean") return String(value);
    if (keepsSigns && typeof value === "string" && SIGNED_DIGITS.test(value)) return value;
    const text = guardFormulas(cellOf(value));
    return marksText && looksTyped(cellOf(value)) ? { text } : text;
  });
  return stringify([cells], {
    record_delimiter: "windows",
    quoted_match: NEEDS_QUOTES,
    cast: { object: (cell) => ({ value: (cell as { readonly text: string }).text, quoted: true }) },
  });
}
