/**
 * Spreadsheets respell cells that nobody has edited. A cell counts as not edited if it has a form in common with the
 * exported value. The form of a number starts with a NUL, which no cell contains, because its spelling does not matter.
 * That of text does matter: a spreadsheet turns 007 into 7, but only a user turns 7 into 007.
 *
 * Forms are compared by their checksums, and so also work when the record has changed since the export. While it still has
 * the exported value, `respelling.ts` recognizes many more spellings.
 */
import type { Reading } from "./column.ts";
import { cellOf, normalText } from "./fields.ts";
import { readBoolean, readDate, readNumber } from "./spellings.ts";

/** The digits of a number that a spreadsheet keeps, and those that Excel saves of a fraction or of a large number. */
const DIGITS = { kept: 15, ofFraction: 10, ofLarge: 6 };
/** Excel abbreviates numbers from this size, as in 4.00638E+12. */
const LARGE = 1e11;

const NUMERIC_TEXT = /^[-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i;
/** A locale with a decimal comma reads 1.375 as 1375. */
const LIKE_THOUSANDS = /^-?\d+\.\d{3}$/;
const TIME = /^(?:(.{6,20}?),?[ T])?(\d\d?):(\d\d)(?::(\d\d))?(?:\s?([AP]M))?$/i;
const SHORT_YEAR = /^\d\d?([-/.])\w{1,3}\1\d\d$/;

/** The exact form of an exported value, and then those in which a spreadsheet has lost something. Empty cells have none. */
export function formsOfValue(value: unknown): string[] {
  if (typeof value === "number") {
    const grouped = LIKE_THOUSANDS.test(String(value)) ? [Number(String(value).replace(".", ""))] : [];
    return [...new Set([value, ...roundingsOf(value), ...grouped].map(numberForm))];
  }
  const text = normalText(cellOf(value)).trim();
  if (text === "") return [];
  const forms = [text];
  if (/^(?:true|false)$/i.test(text)) forms.push(text.toLowerCase());
  if (/^\d\d\/\d\d\/\d{4}$/.test(text)) forms.push(text.replaceAll(/\b0/g, ""));
  if (NUMERIC_TEXT.test(text) && Number.isFinite(Number(text))) {
    const number = Number(text);
    const rounded = roundingsOf(number).filter((each) => each !== number || Math.abs(each) >= LARGE);
    forms.push(String(number), ...rounded.map(numberForm));
  }
  // Excel saves a date with its time to the minute.
  for (const time of timesOf(text, "dmy")) forms.push(time, time.replace(/(?<= \d\d:\d\d):\d\d$/, ""));
  return [...new Set(forms)];
}

/** The forms of a filled cell under one of the readings that its column allows. */
export function formsOfCell(text: string, reading: Reading): string[] {
  switch (reading) {
    case "point":
    case "comma": {
      const number = readNumber(text, reading);
      if (number === undefined) return [];
      return [numberForm(number), reading === "comma" && !text.includes(".") ? text.replace(",", ".") : text];
    }
    case "dmy":
    case "mdy":
      return TIME.test(text) ? timesOf(text, reading) : datesOf(text, reading);
    case "boolean":
      return readBoolean(text) === undefined ? [] : [String(readBoolean(text))];
    case "json":
      return [];
  }
}

/** The forms of a filled cell that is spelled as it was exported. */
export function literalForms(text: string): string[] {
  return [text, numberForm(text)];
}

/** A year of two digits may be in either century. */
function datesOf(date: string, order: "dmy" | "mdy"): string[] {
  const spellings = SHORT_YEAR.test(date)
    ? ["19", "20"].map((century) => date.slice(0, -2) + century + date.slice(-2))
    : [date];
  return spellings.flatMap((spelling) => readDate(spelling, order) ?? []);
}

/** Spells a time as 09:30 or 09:30:15, after its date if it has one. */
function timesOf(text: string, order: "dmy" | "mdy"): string[] {
  const match = TIME.exec(text);
  if (match === null) return [];
  const [, date, hours, minutes, seconds = "00", half] = match;
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  const time = `${String(hour).padStart(2, "0")}:${minutes}${seconds === "00" ? "" : `:${seconds}`}`;
  return date === undefined ? [time] : datesOf(date, order).map((day) => `${day} ${time}`);
}

function roundingsOf(number: number): number[] {
  const size = Math.abs(number);
  const wholeDigits = String(Math.trunc(size)).length;
  const saved =
    size >= LARGE ? number.toPrecision(DIGITS.ofLarge) : number.toFixed(Math.max(0, DIGITS.ofFraction - wholeDigits));
  // A number that is too small for the fraction is saved with an exponent, and never as 0.
  return [Number(number.toPrecision(DIGITS.kept)), Number(saved) || Number(number.toPrecision(DIGITS.ofLarge))];
}

function numberForm(number: number | string): string {
  return `\0${number}`;
}
