/** Turns the rows of a table into records. */
import { count } from "../terminal/quantity.ts";
import { Column } from "./column.ts";
import type { Reading } from "./column.ts";
import { filled, findColumn } from "./csv-rows.ts";
import type { CsvRow, Header } from "./csv-rows.ts";
import {
  cellOf,
  foldHeader,
  headerOf,
  isFields,
  leavesOf,
  NAME_COLUMN,
  normalText,
  pathOf,
  valueAt,
} from "./fields.ts";
import type { Fields, Path } from "./fields.ts";
import { COLUMNS_MAX } from "./limits.ts";
import { excerpt, invalidLine } from "./source.ts";
import type { ReadOptions, Source, SourceRow, ToPatch } from "./source.ts";
import { isAbbreviated, isShortened } from "./spellings.ts";

/** Where the cells of a column go. */
interface Target {
  readonly at: number;
  readonly column: Column;
  readonly path: Path;
  /** A value that another stored record has in this field. */
  readonly example: unknown;
}

const TOTALS = /^(?:(?:grand )?total[es]?|totaal|sum|summe|gesamt|ergebnis):?$/i;
const ROW_HINT = "Remove notes from the table, and put cells that contain the separator in quotes.";

export class CsvSource implements Source {
  readonly rows: AsyncIterable<SourceRow>;
  readonly #header: Header;
  readonly #options: ReadOptions;
  /** The columns that become fields, by index. */
  readonly #columns = new Map<number, Column>();
  readonly #nameAt: number;
  readonly #idAt: number;
  #hasIntegerIds = true;

  constructor(header: Header, rows: AsyncIterable<CsvRow>, options: ReadOptions) {
    const { cells, line } = header;
    this.#header = header;
    this.#options = options;
    this.#nameAt = findColumn(cells, NAME_COLUMN);
    this.#idAt = options.idColumn === undefined ? -1 : findColumn(cells, options.idColumn);
    if (cells.length > COLUMNS_MAX)
      throw invalidLine(options, line, `has more than ${count(COLUMNS_MAX, "column")}`, "Import JSON instead.");
    const seen = new Set<string>();
    for (const [at, cell] of cells.entries()) {
      if (cell.trim() === "" || at === this.#nameAt) continue;
      const name = headerOf(pathOf(cell));
      if (seen.has(name)) throw invalidLine(options, line, `has the column ${excerpt(name)} twice`, "Rename one.");
      seen.add(name);
      this.#columns.set(at, new Column(name, options));
    }
    this.rows = this.#read(rows);
  }

  converter(sample: readonly Fields[]): ToPatch {
    const targets = this.#targets(sample);
    const proven = [...new Set(targets.flatMap(({ column }) => column.proven ?? []))];
    // Programs write 1.234 between commas and mean a fraction. Locales with a decimal comma use another separator.
    const isPlain = this.#header.separator === "," && !proven.includes("comma");
    const usual = (text: string): Reading[] => (isPlain && !text.includes(",") ? [...proven, "point"] : proven);
    return (text, line, stored) => {
      const cells = JSON.parse(text) as string[];
      const patch = Object.create(null) as Fields;
      for (const { at, column, path, example } of targets) {
        const [cell, before] = [normalText(cells[at] ?? ""), valueAt(stored, path)];
        const [now, exported] = [cell.trim(), normalText(cellOf(before)).trim()];
        if (now === exported) continue;
        if (isShortened(now, exported)) {
          const found = `line ${line} has ${excerpt(now)} for ${excerpt(exported)}`;
          column.noteOnce("keeps the stored values that a spreadsheet has shortened", found);
          continue;
        }
        if (isAbbreviated(now))
          column.noteOnce(
            "may have lost digits; format it as text in the spreadsheet",
            `${excerpt(now)} on line ${line}`,
          );
        if (now.includes("\n") && now.split(this.#header.separator).length >= targets.length)
          column.noteOnce("may have swallowed rows after a stray quote", `${excerpt(now)} on line ${line}`);
        let value: unknown = now === "" ? null : now;
        if (now !== "" && (at !== this.#idAt || this.#hasIntegerIds))
          value = column.convert(cell, line, exported === "" ? example : before, usual);
        if (value === before || setField(patch, path, value)) continue;
        const problem = `fills both the column ${excerpt(column.header)} and a column that contains it`;
        throw invalidLine(this.#options, line, problem, "Dots in a header nest fields. Rename one of the columns.");
      }
      return patch;
    };
  }

  async *#read(rows: AsyncIterable<CsvRow>): AsyncGenerator<SourceRow, void> {
    // The line of a row of totals that only footnotes have followed.
    let totalsLine: number | undefined;
    for await (const row of rows) {
      const { line, cells } = row;
      this.#checkShape(row);
      const [name, id] = [cells[this.#nameAt] || undefined, cells[this.#idAt]?.trim()];
      if (name === undefined && id !== undefined && isAbbreviated(id)) {
        const hint = "Format the column as text in the spreadsheet, and save the file again.";
        throw invalidLine(this.#options, line, `has the id ${excerpt(id)}, which has lost digits`, hint);
      }
      this.#hasIntegerIds &&= /^(?:0|[1-9]\d*)?$/.test(id ?? "");
      for (const [at, column] of this.#columns) column.observe(cells[at] ?? "", line);
      if (name === undefined && TOTALS.test(id ?? "")) {
        this.#options.note(`line ${line} looks like a row of totals`);
        totalsLine = line;
      } else if (filled(row).length > 1 || this.#columns.size === 1) totalsLine = undefined;
      yield { line, name, id, text: JSON.stringify(cells) };
    }
    if (totalsLine !== undefined)
      throw invalidLine(this.#options, totalsLine, "is a row of totals", "Remove it, or move it up if it is a record.");
  }

  #checkShape({ line, cells }: CsvRow): void {
    const headers = this.#header.cells;
    const width = headers.findLastIndex((header) => header.trim() !== "") + 1;
    const stray = cells.findIndex((cell, at) => !this.#columns.has(at) && at !== this.#nameAt && cell.trim() !== "");
    if (stray !== -1) {
      const problem = `has ${excerpt(cells[stray]!)} in column ${stray + 1}, which has no header`;
      throw invalidLine(this.#options, line, problem, `Give every column a header. ${ROW_HINT}`);
    }
    if (cells.length < width) {
      const problem = `has ${count(cells.length, "cell")} instead of ${width}: ${excerpt(cells.join(this.#header.separator))}`;
      throw invalidLine(this.#options, line, problem, `Check that the file is complete. ${ROW_HINT}`);
    }
    if (width > 1 && headers.every((header, at) => header === cells[at]?.trim()))
      throw invalidLine(this.#options, line, "repeats the header", "Remove that line.");
  }

  /** Outer fields come first, as {@link setField} requires. */
  #targets(sample: readonly Fields[]): Target[] {
    const examples = new Map<string, unknown>();
    for (const [path, value] of sample.flatMap((record) => [...leavesOf(record)])) {
      const header = headerOf(path);
      // One "n/a" among numbers does not make a field text.
      if (cellOf(value) !== "" && typeof (examples.get(header) ?? "") === "string") examples.set(header, value);
    }
    const known = new Map([...examples.keys()].map((header) => [foldHeader(header), header]));
    const alike = Map.groupBy(this.#columns.values(), ({ header }) => foldHeader(header));
    const idHeader = this.#columns.get(this.#idAt)?.header;
    const wantsLowerCase = idHeader !== this.#options.idColumn && idHeader?.toLowerCase() === this.#options.idColumn;
    const respell = (header: string): string => {
      if (this.#nameAt !== -1 || examples.has(header) || alike.get(foldHeader(header))!.length > 1) return header;
      const isCamelCase = header !== idHeader && /\p{Ll}\p{Lu}/u.test(header);
      return known.get(foldHeader(header)) ?? (wantsLowerCase && !isCamelCase ? header.toLowerCase() : header);
    };
    const targets = [...this.#columns].map(([at, column]) => {
      const field = respell(column.header);
      if (field !== column.header) column.noteOnce("is imported into the field", excerpt(field));
      return { at, column, path: pathOf(field), example: examples.get(field) };
    });
    return targets.sort((a, b) => a.path.length - b.path.length);
  }
}

/** Returns false if the patch already gives an enclosing field a value that cannot hold this one. */
function setField(patch: Fields, path: Path, value: unknown): boolean {
  let fields = patch;
  for (const key of path.slice(0, -1)) {
    const inner = valueAt(fields, [key]) ?? {};
    if (!isFields(inner)) return value === null;
    // Without a prototype, a header such as `__proto__` is an ordinary key, which the check of the patch then rejects.
    fields = fields[key] = Object.setPrototypeOf(inner, null) as Fields;
  }
  fields[path.at(-1)!] = value;
  return true;
}
