/**
 * Decides whether a spreadsheet may have made a cell out of an exported one that nobody has edited.
 *
 * A spreadsheet reads a cell as a number, date or time in its user's locale, and saves that in a format of its choice. No
 * list of those formats is complete, so this compares what they all keep: the digits of a number, and the parts of a date.
 * A user could have made the same change. Keeping the stored value is then the smaller harm, because a note reports it.
 */
import { isDeepStrictEqual } from "node:util";
import { readBoolean, readDate } from "./spellings.ts";

interface Quantity {
  /** A currency, a percent sign, or nothing. */
  readonly unit: string;
  /** One for each decimal mark under which the digits are a number. */
  readonly values: readonly number[];
}

interface Moment {
  /** The day, month and year in the order of the text, as far as it has them. Years have two digits. */
  readonly date: readonly number[];
  /** Hours, minutes, seconds and their fraction, without the zeros at the end. */
  readonly time: readonly number[];
}

/** Longer text is no number or date. */
const LENGTH_MAX = 60;
/** A fraction with fewer significant digits was rounded by a user. */
const ROUNDED_DIGITS_MIN = 6;
/** The digits of a number that a spreadsheet keeps. */
const KEPT_DIGITS = 15;
/** The languages in which the names of months and weekdays are recognized. */
const LOCALES = ["en", "de", "fr", "es", "it", "nl", "pt", "pl", "sv", "ru"];
/** Spreadsheets count days from this one. */
const SERIAL_EPOCH_MS = Date.UTC(1899, 11, 30);
const DAY_MS = 86_400_000;

const PLAIN_NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d*[1-9])?$/;
const UNIT = /[\p{Sc}%]/gu;
const TIME = /(?:^|[ T])(\d+)(?=:|\s?[AP]M)(?::(\d+))?(?::(\d+))?(?:[.,](\d+))?(?:\s?([AP])M)?$/i;
const DATE = /^(?:(?:\d{1,4}(?!\d)|\p{L}{2,}(?!\p{L}))[-./,\s]*){2,4}$/u;
const ISO_DATE = /^\d{4}-\d\d-\d\d$/;
/** A date as a spreadsheet saves it: with a year, or with the name of a month. */
const SAVED_DATE = /^\d\d?([-./]) ?\d\d?\1 ?(?:\d\d){1,2}\b|^\d{4}([-./]) ?\d\d?\2 ?\d|\p{L}{3}/u;
const SERIAL_DATE = /^\d{5}$/;
/** The number of a weekday's name, which is no part of a date. */
const WEEKDAY = -1;

/** It is built when a cell first needs it, because loading `Intl` is slow. */
let calendarNames: (readonly [name: string, number: number])[] | undefined;

/** Both texts are trimmed, and differ. */
export function mayBeRespelled(cell: string, exported: string): boolean {
  if (cell === "" || exported === "") return false;
  if (`'${cell}` === exported || hasLostCharacters(cell, exported)) return true;
  if (exported.length > LENGTH_MAX || cell.length > LENGTH_MAX) return false;
  return isSameBoolean(cell, exported) || isSameQuantity(cell, exported) || isSameMoment(cell, exported);
}

/** A legacy encoding saves a question mark for each character that it lacks, or for each half of an emoji. */
function hasLostCharacters(cell: string, exported: string): boolean {
  if (!cell.includes("?")) return false;
  const matches = (original: string): boolean =>
    original.length === cell.length &&
    original.split("").every((one, at) => one === cell[at] || (one > "~" && cell[at] === "?"));
  return matches(exported) || matches(exported.replaceAll(/[\u{10000}-\u{10FFFF}]/gu, "?"));
}

function isSameBoolean(cell: string, exported: string): boolean {
  const value = readBoolean(exported.toUpperCase());
  if (value === undefined || cell !== cell.toUpperCase()) return false;
  return readBoolean(cell) === value || cell === (value ? "1" : "0");
}

function isSameQuantity(cell: string, exported: string): boolean {
  const saved = quantityOf(cell);
  const original = quantityOf(exported);
  if (saved === undefined || original === undefined) return false;
  // A spreadsheet may drop a unit, but never adds or changes one.
  if (saved.unit !== "" && saved.unit !== original.unit) return false;
  const hasExponent = /e/i.test(cell);
  // The values below are rounded, and would hide an edit of the last digit of a long id.
  const precise = significantDigitsOf(cell);
  if (!hasExponent && precise.length > KEPT_DIGITS && precise !== significantDigitsOf(exported)) return false;
  if (PLAIN_NUMBER.test(exported) && !hasExponent) {
    // It adds no sign, zeros or separators to a plain number either, so a user has made 007 of 7, and 1.234 of 1234.
    if (cell.startsWith("+") || digitsOf(cell).length > digitsOf(exported).length) return false;
    if (!exported.includes(".") && /[.,]/.test(cell)) return false;
  }
  const isFraction = original.unit === "%" && saved.unit === "";
  const originals = original.values.flatMap((value) => (isFraction ? [value, value / 100] : value));
  const isSaved = (value: number, from: number): boolean => {
    const least = Number.isInteger(value) && !hasExponent ? KEPT_DIGITS : ROUNDED_DIGITS_MIN;
    const digits = digitsOf(value.toExponential().split("e")[0]!).length;
    return value === Number(from.toPrecision(Math.max(digits, least)));
  };
  return saved.values.some((value) => originals.some((from) => isSaved(value, from)));
}

function quantityOf(text: string): Quantity | undefined {
  const unit = text.match(UNIT)?.join("") ?? "";
  const bare = text.replaceAll(UNIT, "").trim();
  const signed = bare.replace(/^\((.*)\)$|^(.*)-$/, "-$1$2");
  const mixed = /^(-?)(\d+) (\d+)\/(\d+)$/.exec(signed);
  if (mixed !== null) {
    const [, sign, whole, above, below] = mixed;
    return { unit, values: [(sign === "" ? 1 : -1) * (Number(whole) + Number(above) / Number(below))] };
  }
  const compact = signed.normalize("NFKC").replaceAll(/[\s'’]/g, "");
  if (!/^[-+]?[.,]?\d[\d.,]*(?:e[-+]?\d+)?$/i.test(compact)) return undefined;
  // Excel takes any mark that three or more digits follow for a separator of thousands.
  const withPoint = compact.replaceAll(/,(?=\d{3}|\d\d,)/g, "");
  const withComma = compact.replaceAll(/\.(?=\d{3})/g, "").replace(",", ".");
  return { unit, values: [Number(withPoint), Number(withComma)].filter(Number.isFinite) };
}

function isSameMoment(cell: string, exported: string): boolean {
  // Between two whole dates, the file's order of day and month decides; see `Column.stateOf`.
  if (ISO_DATE.test(exported) && (readDate(cell, "dmy") ?? readDate(cell, "mdy")) !== undefined) return false;
  // A cell that has lost its format shows the number of its day.
  const shown = SERIAL_DATE.test(cell) ? new Date(SERIAL_EPOCH_MS + Number(cell) * DAY_MS).toJSON().slice(0, 10) : cell;
  const saved = momentOf(shown);
  const original = momentOf(exported);
  if (original === undefined || saved === undefined) return false;
  // A spreadsheet may drop the seconds or their fraction.
  const time = withoutFinalZeros(original.time.slice(0, Math.max(2, saved.time.length)));
  if (!isDeepStrictEqual(saved.time, time)) return false;
  if (original.date.length === 0) return saved.date.length === 0;
  const countIn = ({ date }: Moment, part: number): number => date.filter((one) => one === part).length;
  if (!SAVED_DATE.test(shown) || original.date.some((part) => countIn(saved, part) < countIn(original, part)))
    return false;
  // Only a user swaps the parts within one format.
  return shapeOf(shown) !== shapeOf(exported) || isDeepStrictEqual(saved.date, original.date);
}

function momentOf(text: string): Moment | undefined {
  const match = TIME.exec(text);
  const day = text.slice(0, match?.index).trim();
  if (day !== "" && !(/\d/.test(day) && DATE.test(day))) return undefined;
  const parts = (day.match(/\d+|\p{L}+/gu) ?? []).map((part) =>
    /\d/.test(part) ? Number(part) % 100 : numberOf(part),
  );
  if (parts.some(Number.isNaN)) return undefined;
  const [, hours = 0, minutes = 0, seconds = 0, fraction = 0, half] = match ?? [];
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  return {
    date: parts.filter((part) => part !== WEEKDAY),
    time: withoutFinalZeros([hour, Number(minutes), Number(seconds), Number(`0.${fraction}`)]),
  };
}

/** The number of the month whose name begins with this word, or {@link WEEKDAY}, or NaN. */
function numberOf(word: string): number {
  const namesOf = (unit: "month" | "weekday"): (readonly [string, number])[] =>
    LOCALES.flatMap((locale) => {
      const format = new Intl.DateTimeFormat(locale, { [unit]: "long", timeZone: "UTC" });
      // The first days of a year's months include every weekday.
      return Array.from({ length: 12 }, (_, at) => {
        return [format.format(Date.UTC(2001, at)).toLowerCase(), unit === "month" ? at + 1 : WEEKDAY] as const;
      });
    });
  calendarNames ??= [...namesOf("month"), ...namesOf("weekday")];
  const start = word.toLowerCase().replace("mrz", "mär");
  return calendarNames.find(([name]) => name.startsWith(start))?.[1] ?? Number.NaN;
}

function withoutFinalZeros(parts: readonly number[]): number[] {
  return parts.slice(0, parts.findLastIndex((part) => part !== 0) + 1);
}

function digitsOf(text: string): string {
  return text.replaceAll(/\D/g, "");
}

function significantDigitsOf(text: string): string {
  return digitsOf(text).replaceAll(/^0+|0+$/g, "");
}

function shapeOf(text: string): string {
  return text.replaceAll(/\d/g, "0");
}
