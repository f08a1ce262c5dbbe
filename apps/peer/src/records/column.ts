/**
 * Infers the type of a table's column, and converts its cells.
 *
 * A column starts with every reading, and each cell rules out those that do not fit it. With none left, it is text.
 * If two are left that disagree about a cell, the rest of the file decides, or else the user must. A column that may
 * not hold numbers at all gets a note, and decides nothing.
 */
import { shellQuote } from "@yarrow/core/command";
import { formsOfCell, literalForms } from "./cell-forms.ts";
import { parseContainer } from "./fields.ts";
import { excerpt, invalidLine } from "./source.ts";
import type { ReadOptions } from "./source.ts";
import type { CellState, Stamp } from "./stamp.ts";
import { isAddress, isGrouped, readBoolean, readDate, readNumber } from "./spellings.ts";

const READERS = {
  point: (text: string) => readNumber(text, "point"),
  comma: (text: string) => readNumber(text, "comma"),
  dmy: (text: string) => readDate(text, "dmy"),
  mdy: (text: string) => readDate(text, "mdy"),
  boolean: readBoolean,
  json: parseContainer,
} satisfies Record<string, (text: string) => unknown>;

export type Reading = keyof typeof READERS;

/** Text that the user may expect to become a number or a date, such as "$5", "(12)", "3 kg" or "3/15/24". */
const QUANTITY = /^[-−(]?\p{Sc}?\s?\d[\d.,/:\s]{0,30}(?:[\p{Sc}%)-]|\s\p{L}{1,3})?$/u;
/** The numbers that spreadsheets keep for the days from 2009 to 2036. */
const SERIAL_DATE = /^4\d{4}$/;
/** Groups such as "555.123.456" that all have one length of at least this are more likely codes than amounts. */
const CODE_LENGTH = 11;
/** An outline level, a version or a list of two ids, such as "1.10" or "3,10". Their parts have no leading zeros. */
const PARTS = /^\d+(?:[.,](?:0|[1-9]\d*))?$/;
/** Beyond this many notes about a column, the keys that it removes are no longer named. */
const NOTES_MAX = 50;
const ISO_DATE = /^\d{4}-\d\d-\d\d$/;

export class Column {
  readonly header: string;
  readonly #options: ReadOptions;
  readonly #separator: string;
  readonly #allowed: readonly Reading[];
  readonly #keep: string;
  readonly #noted = new Set<string>();
  #readings: readonly Reading[];
  /** The cell that made this a column of text. */
  #misfit = "";
  /** The number of cells that look like quantities, less the number of others. */
  #balance = 0;
  #mayBeSerialDates = true;
  #mayBeAddresses = true;
  #mayBeParts = true;
  /** Two cells such as "1.1" and "1.10", which are equal as fractions and different as parts. */
  #twins: string | undefined;
  /** The shortest and the longest cell, as long as all are grouped digits without a fraction. */
  #grouped: readonly [number, number] | undefined = [Infinity, 0];
  #first = "";
  /** The cell of each recent number, by its reading and value. */
  readonly #spellings = new Map<string, string>();
  readonly #spellingsMax: number;
  /** For each reading, two different cells that it makes the same number. */
  readonly #collisions = new Map<Reading, string>();

  constructor(header: string, separator: string, options: ReadOptions, spellingsMax: number) {
    const { decimal, dateOrder } = options;
    this.header = header;
    this.#separator = separator;
    this.#keep = `add --text ${shellQuote(header)} to keep it as it is written`;
    this.#options = options;
    this.#spellingsMax = spellingsMax;
    const numbers: Reading[] = decimal === undefined ? ["point", "comma"] : [decimal];
    const dates: Reading[] = dateOrder === undefined ? ["dmy", "mdy"] : [dateOrder];
    this.#allowed = this.#readings = [...numbers, ...dates, "boolean", "json"];
  }

  /** The only reading that fits all cells, if there is just one. */
  get reading(): Reading | undefined {
    return this.#readings.length === 1 && !this.#isText ? this.#readings[0] : undefined;
  }

  /**
   * Whether the cells may well be codes or outline levels, which only happen to fit {@link reading}. A
   * separator that belongs to the same locales as the reading confirms it.
   */
  get isGuess(): boolean {
    if (this.reading === "point") return this.#separator !== "," && this.#hasParts;
    if (this.reading !== "comma" || this.#separator === ";") return false;
    if (this.#grouped === undefined) return this.#hasParts;
    const [shortest, longest] = this.#grouped;
    return shortest === longest && shortest >= CODE_LENGTH;
  }

  get #hasParts(): boolean {
    return this.#mayBeParts && this.#twins !== undefined;
  }

  /** Where commas separate the cells, "3,1" and "3,10" are lists, unless the user has named the decimal mark. */
  get #isLists(): boolean {
    const hasCommas = this.#separator === "," && this.#readings.length === 1 && this.#readings[0] === "comma";
    return hasCommas && this.#hasParts && this.#options.decimal === undefined;
  }

  get #isText(): boolean {
    return this.#readings.length === 0 || this.#isLists || (this.#mayBeAddresses && this.#first !== "");
  }

  observe(cell: string, line: number): void {
    const text = cell.trim();
    if (text === "") return;
    this.#first ||= `${excerpt(text)} on line ${line}`;
    this.#mayBeSerialDates &&= SERIAL_DATE.test(text);
    this.#mayBeAddresses &&= isAddress(text);
    this.#mayBeParts &&= PARTS.test(text);
    this.#grouped &&= isGrouped(text)
      ? [Math.min(this.#grouped[0], text.length), Math.max(this.#grouped[1], text.length)]
      : undefined;
    this.#balance += QUANTITY.test(text) ? 1 : -1;
    if (this.#readings.length === 0) return;
    this.#readings = this.#readings.filter((reading) => {
      const value = READERS[reading](text);
      if (typeof value === "number") this.#compareSpelling(reading, value, text, line);
      return value !== undefined;
    });
    if (this.#readings.length === 0) this.#misfit = `${excerpt(text)} on line ${line}`;
  }

  #compareSpelling(reading: Reading, value: number, text: string, line: number): void {
    if (this.#collisions.has(reading) && (this.#hasParts || !this.#mayBeParts)) return;
    const key = `${reading} ${value}`;
    const other = this.#spellings.get(key) ?? text;
    if (other !== text) {
      const both = `${excerpt(other)} and ${excerpt(text)} on line ${line}`;
      if (!this.#collisions.has(reading)) this.#collisions.set(reading, `${both} both become ${value}`);
      if (!Number.isInteger(value)) this.#twins ??= both;
    }
    if (this.#spellings.size >= this.#spellingsMax) this.#spellings.clear();
    this.#spellings.set(key, text);
  }

  /**
   * Converts a cell that is not empty. `stored` is a stored value of the field, whose type is kept if possible, so that
   * a file with a few rows does not turn postal codes into numbers. `usual` are the readings that the file suggests.
   */
  convert(cell: string, line: number, stored: unknown, usual: (text: string) => readonly Reading[]): unknown {
    const text = cell.trim();
    const isText = this.#isText;
    if (typeof stored === "string" && !(ISO_DATE.test(stored) && (readDate(text, "dmy") ?? readDate(text, "mdy")))) {
      if (!isText) this.noteOnce("is imported as text, like the stored values", excerpt(stored));
      return cell;
    }
    const found = (isText && stored !== undefined ? this.#allowed : this.#readings)
      .map((reading) => ({ reading, value: READERS[reading](text) }))
      .filter(({ value }) => !isText || typeof value === typeof stored);
    const [first, second = first] = found;
    if (first === undefined || second === undefined) {
      if (this.#isLists)
        this.noteOnce(
          "is imported as text, because it may hold lists",
          `${this.#twins}; add --decimal comma for numbers`,
        );
      else if (this.#balance >= 0 || stored !== undefined)
        this.noteOnce(
          "is imported as text, because not all its values are plain numbers or dates",
          this.#misfit || this.#first,
        );
      return cell;
    }
    const chosen =
      first.value === second.value ? [first] : found.filter(({ reading }) => usual(text).includes(reading));
    if (chosen.length !== 1) throw this.#ambiguous(text, line, first.value, second.value);
    const { reading, value } = chosen[0]!;
    const collision = this.#collisions.get(reading);
    if (collision !== undefined) this.noteOnce("is ambiguous", `${collision}; ${this.#keep}`);
    const isUncertain = typeof value === "string" || first.value !== second.value || this.#grouped !== undefined;
    if (isUncertain && String(value) !== text)
      this.noteOnce("is converted", `${excerpt(text)} on line ${line} becomes ${String(value)}; ${this.#keep}`);
    if (this.#mayBeSerialDates && stored === undefined)
      this.noteOnce("is imported as numbers; if they stand for dates, format them as dates first", excerpt(text));
    return value;
  }

  /** Compares a cell with the checksums of the exported one. `isText`: it is still in the export's quotes. */
  stateOf(
    text: string,
    line: number,
    stamp: Stamp,
    isText: boolean,
    usual: (text: string) => readonly Reading[],
  ): CellState {
    if (text === "") return stamp.stateOf(this.header, []);
    const literal = literalForms(text);
    if (stamp.stateOf(this.header, literal) === "same") return "same";
    if (isText) return "edited";
    const fitting = (this.#isText ? this.#allowed : this.#readings).filter(
      (reading) => formsOfCell(text, reading).length > 0,
    );
    const likely = fitting.filter((reading) => usual(text).includes(reading));
    const meanings = (likely.length > 0 ? likely : fitting).map((reading) => formsOfCell(text, reading));
    const state = stamp.stateOf(this.header, [...literal, ...meanings.flat()]);
    if (state === "same" && new Set(meanings.map(([first]) => first)).size > 1)
      this.noteOnce(
        "has ambiguous cells, which count as not edited because they can mean the exported value",
        `${excerpt(text)} on line ${line}; to decide, add --decimal or --date-order`,
      );
    return state;
  }

  /** Names a stored key that a cell removes. Users may have added it, and the file does not show it. */
  noteRemoval(key: string, line: number): void {
    const what = `removes the stored key ${excerpt(key)}`;
    const isNamed = this.#noted.size < NOTES_MAX || this.#noted.has(what);
    this.noteOnce(isNamed ? what : "removes further stored keys", `first on line ${line}`);
  }

  noteOnce(what: string, example: string): void {
    if (this.#noted.has(what)) return;
    this.#noted.add(what);
    this.#options.note(`the column ${excerpt(this.header)} ${what}: ${example}`);
  }

  #ambiguous(text: string, line: number, ...values: readonly unknown[]): Error {
    const [one, other] = values.map(String);
    const flags =
      typeof values[0] === "number" ? ["--decimal point", "--decimal comma"] : ["--date-order dmy", "--date-order mdy"];
    return invalidLine(
      this.#options,
      line,
      `has ${excerpt(text)} in the column ${excerpt(this.header)}, which could mean ${one} or ${other}`,
      `Add ${flags[0]} for ${one}, or ${flags[1]} for ${other}. With --text ${shellQuote(this.header)}, the column stays text.`,
    );
  }
}
