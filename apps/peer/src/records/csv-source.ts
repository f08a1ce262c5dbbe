/** Turns the rows of a table into records. */
import { isDeepStrictEqual } from "node:util";
import { usageError } from "../failure.ts";
import { count } from "../terminal/quantity.ts";
import { CellTally } from "./cell-tally.ts";
import { Column } from "./column.ts";
import type { Reading } from "./column.ts";
import { filled, findColumn } from "./csv-rows.ts";
import type { CsvRow, Header } from "./csv-rows.ts";
import {
  cellOf,
  changesOf,
  foldHeader,
  hasFields,
  headerOf,
  isFields,
  leavesOf,
  NAME_COLUMN,
  normalText,
  pathOf,
  removedKeys,
  STAMP_COLUMN,
  valueAt,
} from "./fields.ts";
import type { Fields, Path } from "./fields.ts";
import { COLUMNS_MAX, SPELLINGS_MAX } from "./limits.ts";
import { mayBeRespelled } from "./respelling.ts";
import { excerpt, invalidLine, showValue } from "./source.ts";
import type { ReadOptions, Source, SourceRow, ToChange } from "./source.ts";
import { isAbbreviated, isShortened } from "./spellings.ts";
import type { Spooled } from "./spool.ts";
import { parseCell } from "./stamp-cell.ts";
import type { StampCell } from "./stamp-cell.ts";
import type { Stamp } from "./stamp.ts";

/** Where the cells of a column go. */
interface Target {
  readonly at: number;
  readonly column: Column;
  readonly path: Path;
  /** A value that another stored record has in this field. */
  readonly example: unknown;
  /** The paths within this field that have columns of their own. */
  readonly inner: readonly Path[];
}

/** A row's line, its cells, and the indexes of those that an export has marked as text. */
type Row = Required<CsvRow>;

type UsualReadings = (text: string) => readonly Reading[];

const TOTALS = /^(?:(?:grand )?total[es]?|totaal|sum|summe|gesamt|ergebnis):?$/i;
const ROW_HINT = "Remove notes from the table, and put cells that contain the separator in quotes.";

export class CsvSource implements Source {
  readonly rows: AsyncIterable<SourceRow>;
  readonly needsSample = true;
  readonly #header: Header;
  readonly #options: ReadOptions;
  /** The columns that become fields, by index. */
  readonly #columns = new Map<number, Column>();
  readonly #nameAt: number;
  readonly #stampAt: number;
  readonly #idAt: number;
  /** The name of each column's field, with a number if an earlier column has the same header. */
  readonly #numbered: readonly string[];
  readonly #respelled = new CellTally();
  readonly #text: ReadonlySet<number>;
  readonly #skipped: ReadonlySet<number>;
  #hasIntegerIds = true;
  /** The last value in a first column that has no header and numbers the rows. */
  #rowNumber: number | undefined;

  constructor(header: Header, rows: AsyncIterable<CsvRow>, options: ReadOptions) {
    const { cells, line } = header;
    this.#header = header;
    this.#options = options;
    this.#nameAt = findColumn(cells, NAME_COLUMN);
    this.#stampAt = findColumn(cells, STAMP_COLUMN);
    this.#idAt = options.idColumn === undefined ? -1 : findColumn(cells, options.idColumn);
    if (cells.length > COLUMNS_MAX)
      throw invalidLine(options, line, `has more than ${count(COLUMNS_MAX, "column")}`, "Import JSON instead.");
    this.#numbered = numberRepeats(cells);
    this.#text = this.#select("--text", options.text);
    this.#skipped = this.#select("--skip", options.skip);
    const seen = new Set<string>();
    for (const [at, cell] of cells.entries()) {
      if (cell.trim() === "" || at === this.#nameAt || at === this.#stampAt || this.#skipped.has(at)) continue;
      const plain = headerOf(pathOf(cell));
      const name = seen.has(plain) ? this.#numbered[at]! : plain;
      if (name !== plain)
        options.note(`column ${at + 1} repeats ${excerpt(plain)}, so it is imported as ${excerpt(name)}`);
      seen.add(plain);
      this.#columns.set(at, new Column(name, header.separator, options, SPELLINGS_MAX / cells.length));
    }
    this.rows = this.#read(rows);
  }

  /** Whether `records export` has written the file, so that its cells may have passed through a spreadsheet. */
  get #isExport(): boolean {
    return this.#nameAt !== -1 || this.#stampAt !== -1;
  }

  stampOf({ name, text, line }: Spooled): StampCell | "copied" | undefined {
    if (this.#stampAt === -1 || this.#skipped.has(this.#stampAt)) return undefined;
    const { cells } = parseRow(text, line);
    const cell = cells[this.#stampAt]?.trim() ?? "";
    if (cell === "") return undefined;
    if ((cells[this.#nameAt] || name) !== name) return "copied";
    const parsed = parseCell(cell);
    if (parsed !== undefined) return parsed;
    throw invalidLine(
      this.#options,
      line,
      `has a changed cell in the column ${STAMP_COLUMN}, so its edits cannot be told: ${excerpt(cell)}`,
      "Edit a new export, and leave that column as it is. Or add --all to overwrite the records with every row.",
    );
  }

  converter(sample: readonly Fields[]): ToChange {
    const targets = this.#targets(sample);
    const usual = this.#usualReadings();
    return (text, line, stored, stamp) => {
      const row = parseRow(text, line);
      // A root that is an array is compared by index, so that its export changes nothing either.
      const fields = { ...stored };
      const edited = targets.filter((target) =>
        stamp === undefined
          ? !this.#keepsStored(row, target, fields)
          : this.#isEdited(row, target, fields, stamp, usual),
      );
      if (stamp !== undefined && edited.length === 0) return { kind: "unedited" };
      if (stamp !== undefined && stored === undefined) return { kind: "outdated" };
      const patch = this.#patchOf(row, edited, fields, usual);
      const isWritten = ({ path }: Target): boolean => valueAt(patch, path) !== undefined;
      // Edits that the record has already, as after an earlier import of this file, are nobody else's changes.
      const applied = edited.filter((target) => !isWritten(target)).map(({ path }) => headerOf(path));
      if (stamp !== undefined && hasFields(patch) && !stamp.describes(fields, applied)) return { kind: "outdated" };
      if (stored === undefined || !this.#isExport) return { kind: "patch", patch };
      // The empty cell of an object is no edit, although the patch has its fields.
      const isEdit = ({ at, path }: Target): boolean => row.cells[at]?.trim() !== "" || valueAt(patch, path) === null;
      const edits = edited
        .filter((target) => isWritten(target) && isEdit(target))
        .map(({ column, path }) => ({
          column: column.header,
          line,
          old: valueAt(fields, path) ?? null,
          new: valueAt(patch, path),
        }));
      return { kind: "patch", patch, edits };
    };
  }

  noteRespelled(): void {
    for (const { column, cells, line, old, new: cell } of this.#respelled.columns)
      this.#options.note(
        `the column ${excerpt(column)} keeps ${count(cells, "stored value")} that a spreadsheet may have respelled: ` +
          `line ${line} has ${showValue(cell)}${old === null ? "" : ` for ${showValue(old)}`}`,
      );
  }

  #isEdited(row: Row, target: Target, stored: Fields, stamp: Stamp, usual: UsualReadings): boolean {
    const { at, column, path } = target;
    const text = normalText(row.cells[at] ?? "").trim();
    const before = valueAt(stored, path);
    if (this.#text.has(at) && text !== "" && typeof (before ?? "") !== "string") return true;
    const state = column.stateOf(text, row.line, stamp, row.quoted.includes(at), usual);
    if (state === "same") return false;
    // The stamp has only checksums, so the exported value is known only while the record still has it.
    const isAsExported = stamp.has(column.header, before);
    if (state === "edited") return !isAsExported || !this.#keepsStored(row, target, stored);
    this.#respelled.add({ column: column.header, line: row.line, old: isAsExported ? before : null, new: text });
    return false;
  }

  /** Whether a spreadsheet may have made a different cell out of the stored value. Such cells are counted. */
  #keepsStored({ line, cells, quoted }: Row, { at, column, path }: Target, stored: Fields): boolean {
    const before = valueAt(stored, path);
    const now = normalText(cells[at] ?? "").trim();
    const exported = normalText(cellOf(before)).trim();
    if (now === exported) return false;
    const mayBeSaved = this.#isExport && !quoted.includes(at);
    if (!isShortened(now, exported) && !(mayBeSaved && mayBeRespelled(now, exported))) return false;
    this.#respelled.add({ column: column.header, line, old: before, new: now });
    return true;
  }

  #patchOf({ line, cells, quoted }: Row, targets: readonly Target[], stored: Fields, usual: UsualReadings): Fields {
    const patch = Object.create(null) as Fields;
    for (const { at, column, path, example, inner } of targets) {
      const [cell, before] = [normalText(cells[at] ?? ""), valueAt(stored, path)];
      const [now, exported] = [cell.trim(), normalText(cellOf(before)).trim()];
      // An export leaves the cell of an object empty, because its fields have columns of their own.
      const isEmptied = hasFields(before) && inner.length === 0;
      const becomesText = this.#text.has(at) && now !== "" && typeof before !== "string";
      if (now === exported && !isEmptied && !becomesText) continue;
      if (isAbbreviated(now))
        column.noteOnce(
          "may have lost digits; format it as text in the spreadsheet",
          `${excerpt(now)} on line ${line}`,
        );
      if (now.includes("\n") && now.split(this.#header.separator).length >= this.#columns.size)
        column.noteOnce("may have swallowed rows after a stray quote", `${excerpt(now)} on line ${line}`);
      const known = exported === "" && !hasFields(before) ? example : before;
      const isText = this.#text.has(at) || (quoted.includes(at) && typeof (known ?? "") === "string");
      let value: unknown = now === "" ? null : now;
      if (now !== "" && (at !== this.#idAt || this.#hasIntegerIds))
        value = isText ? cell : column.convert(cell, line, known, usual);
      const hasColumn = (key: Path): boolean =>
        inner.some((other) => key.every((part, depth) => part === other[depth]));
      if (isFields(value) && isFields(before)) {
        value = changesOf(value, before, (key) => !hasColumn(key));
        if (!hasFields(value)) continue;
      }
      for (const key of removedKeys(value, before)) if (!hasColumn(key)) column.noteRemoval(headerOf(key), line);
      if (isDeepStrictEqual(value, before) || setField(patch, path, value)) continue;
      const problem = `fills both the column ${excerpt(column.header)} and a column that contains it`;
      throw invalidLine(this.#options, line, problem, "Dots in a header nest fields. Rename one of the columns.");
    }
    return patch;
  }

  /** The readings that the file as a whole suggests for a cell. Guesses count only against the default. */
  #usualReadings(): UsualReadings {
    const { separator } = this.#header;
    const columns = [...this.#columns].flatMap(([at, column]) =>
      at !== this.#idAt || this.#hasIntegerIds ? column : [],
    );
    const proven = [...new Set(columns.flatMap((column) => (column.isGuess ? [] : (column.reading ?? []))))];
    // Programs write 1.234 between commas and mean a fraction. Locales with a decimal comma use another separator.
    const isPlain = separator === "," && !columns.some(({ reading }) => reading === "comma");
    return (text) => (isPlain && !text.includes(",") ? [...proven, "point"] : proven);
  }

  async *#read(rows: AsyncIterable<CsvRow>): AsyncGenerator<SourceRow, void> {
    // The line of a row of totals that only footnotes have followed.
    let totalsLine: number | undefined;
    for await (const row of rows) {
      const { line, cells, quoted = [] } = row;
      this.#checkShape(row);
      const [name, id] = [cells[this.#nameAt] || undefined, cells[this.#idAt]?.trim()];
      if (name === undefined && id !== undefined && isAbbreviated(id)) {
        const hint = "Format the column as text in the spreadsheet, and save the file again.";
        throw invalidLine(this.#options, line, `has the id ${excerpt(id)}, which has lost digits`, hint);
      }
      this.#hasIntegerIds &&= /^(?:0|[1-9]\d*)?$/.test(id ?? "");
      for (const [at, column] of this.#columns) if (!this.#text.has(at)) column.observe(cells[at] ?? "", line);
      if (!cells[this.#stampAt] && TOTALS.test(name ?? id ?? "")) {
        this.#options.note(`line ${line} looks like a row of totals`);
        totalsLine = line;
      } else if (filled(row).length > 1 || this.#columns.size === 1) totalsLine = undefined;
      yield { line, name, id, text: JSON.stringify([cells, quoted]) };
    }
    if (totalsLine !== undefined)
      throw invalidLine(this.#options, totalsLine, "is a row of totals", "Remove it, or move it up if it is a record.");
  }

  #checkShape({ line, cells }: CsvRow): void {
    const headers = this.#header.cells;
    const width = headers.findLastIndex((header) => header.trim() !== "") + 1;
    const isNumbered = headers[0]?.trim() === "" && !this.#skipped.has(0) && this.#countRow(cells[0] ?? "");
    const isStray = (cell: string, at: number): boolean =>
      cell.trim() !== "" && (headers[at] ?? "").trim() === "" && !this.#skipped.has(at) && !(at === 0 && isNumbered);
    const stray = cells.findIndex(isStray);
    if (stray !== -1) {
      const problem = `has ${excerpt(cells[stray]!)} in column ${stray + 1}, which has no header`;
      throw invalidLine(
        this.#options,
        line,
        problem,
        `Give the column a header, or add --skip ${stray + 1}. ${ROW_HINT}`,
      );
    }
    if (cells.length < width) {
      const problem = `has ${count(cells.length, "cell")} instead of ${width}: ${excerpt(cells.join(this.#header.separator))}`;
      throw invalidLine(this.#options, line, problem, `Check that the file is complete. ${ROW_HINT}`);
    }
    if (width > 1 && headers.every((header, at) => header === cells[at]?.trim()))
      throw invalidLine(this.#options, line, "repeats the header", "Remove that line.");
  }

  /** Whether a cell continues the row numbers that pandas and R write, which count from 0 or from 1. */
  #countRow(cell: string): boolean {
    const expected = this.#rowNumber === undefined ? ["0", "1"] : [String(this.#rowNumber + 1)];
    if (!expected.includes(cell)) return false;
    if (this.#rowNumber === undefined)
      this.#options.note("column 1 has no header and numbers the rows, so it is skipped");
    this.#rowNumber = Number(cell);
    return true;
  }

  /** The indexes of the columns that an option names. A header takes precedence over a number. */
  #select(flag: string, names: readonly string[] = []): Set<number> {
    const { cells } = this.#header;
    const indexOf = (name: string): number => {
      const at = [cells, this.#numbered].map((headers) => findColumn(headers, name)).find((found) => found !== -1);
      if (at !== undefined) return at;
      // A column to the right of the last header can only be skipped.
      if (/^[1-9]\d*$/.test(name) && (flag === "--skip" || Number(name) <= cells.length)) return Number(name) - 1;
      const headers = filled(this.#header).slice(0, 20).map(excerpt).join(", ");
      const hint = `Give ${flag} one header, or the number of a column. The file has ${headers}.`;
      throw usageError(`${this.#options.place} has no column ${excerpt(name)}`, hint);
    };
    return new Set(names.map(indexOf));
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
    const inner = new Map(targets.map(({ path }) => [JSON.stringify(path), [] as Path[]]));
    for (const { path } of targets)
      for (let length = 1; length < path.length; length++)
        inner.get(JSON.stringify(path.slice(0, length)))?.push(path.slice(length));
    return targets
      .map((target) => ({ ...target, inner: inner.get(JSON.stringify(target.path))! }))
      .sort((a, b) => a.path.length - b.path.length);
  }
}

/** Gives "Labels", "Labels 2" and so on for a repeated header. It skips the numbers that other headers have. */
function numberRepeats(cells: readonly string[]): string[] {
  const paths = cells.map(pathOf);
  const taken = new Set(paths.map(headerOf));
  const lastNumbers = new Map<string, number>();
  return paths.map((path) => {
    const plain = headerOf(path);
    let header = plain;
    let number = lastNumbers.get(plain);
    while (number !== undefined && taken.has(header)) {
      number += 1;
      header = headerOf([...path.slice(0, -1), `${path.at(-1)} ${number}`]);
    }
    lastNumbers.set(plain, number ?? 1);
    taken.add(header);
    return header;
  });
}

function parseRow(text: string, line: number): Row {
  const [cells, quoted] = JSON.parse(text) as [string[], number[]];
  return { line, cells, quoted };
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
