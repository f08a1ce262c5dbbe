/** Validates JSON text in its bytes. `JSON.parse` would build its values, which can take twenty times their size. */
import { VALUE_DEPTH_MAX } from "./update-limits.ts";

const LITERALS = ["null", "true", "false"];
const DIGITS = "0123456789";
const HEX_DIGITS = "0123456789abcdefABCDEF";
const WHITESPACE = " \t\n\r";
const FIRST_PRINTABLE = 0x20;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;

interface Source {
  readonly bytes: Uint8Array;
  fail(reason: string): never;
}

/** Fails unless the range, which must be valid UTF-8, is text that `JSON.parse` accepts and is not nested too deeply. */
export function checkJson(source: Source, from: number, to: number): void {
  new JsonChecker(source, from, to).check();
}

class JsonChecker {
  readonly #source: Source;
  readonly #end: number;
  #at: number;

  constructor(source: Source, from: number, to: number) {
    this.#source = source;
    this.#at = from;
    this.#end = to;
  }

  check(): void {
    this.#value(1);
    this.#require(this.#at === this.#end);
  }

  #value(depth: number): void {
    this.#takeAll(WHITESPACE);
    if (this.#take('"')) this.#restOfString();
    else if (this.#take("{")) this.#members("}", depth);
    else if (this.#take("[")) this.#members("]", depth);
    else if (!this.#takeLiteral()) this.#number();
    this.#takeAll(WHITESPACE);
  }

  #members(closer: "}" | "]", depth: number): void {
    if (depth > VALUE_DEPTH_MAX) this.#source.fail(`JSON nested deeper than ${VALUE_DEPTH_MAX}`);
    this.#takeAll(WHITESPACE);
    if (this.#take(closer)) return;
    do {
      if (closer === "}") this.#key();
      this.#value(depth + 1);
    } while (this.#take(","));
    this.#require(this.#take(closer));
  }

  #key(): void {
    this.#takeAll(WHITESPACE);
    this.#require(this.#take('"'));
    this.#restOfString();
    this.#takeAll(WHITESPACE);
    this.#require(this.#take(":"));
  }

  #restOfString(): void {
    for (let byte = this.#peek(); byte !== QUOTE; byte = this.#peek()) {
      this.#require(byte >= FIRST_PRINTABLE);
      this.#at++;
      if (byte !== BACKSLASH || this.#take('"\\/bfnrt')) continue;
      this.#require(this.#take("u"));
      for (let digit = 0; digit < 4; digit++) this.#require(this.#take(HEX_DIGITS));
    }
    this.#at++;
  }

  #number(): void {
    this.#take("-");
    this.#require(this.#take("0") || this.#takeAll(DIGITS));
    if (this.#take(".")) this.#require(this.#takeAll(DIGITS));
    if (!this.#take("eE")) return;
    this.#take("+-");
    this.#require(this.#takeAll(DIGITS));
  }

  #takeLiteral(): boolean {
    const literal = LITERALS.find((word) => word.charCodeAt(0) === this.#peek());
    if (literal === undefined) return false;
    for (const character of literal) this.#require(this.#take(character));
    return true;
  }

  /** Skips the next byte if it is one of these characters. */
  #take(characters: string): boolean {
    const byte = this.#peek();
    for (let index = 0; index < characters.length; index++) {
      if (characters.charCodeAt(index) !== byte) continue;
      this.#at++;
      return true;
    }
    return false;
  }

  /** Returns false if there was none to skip. */
  #takeAll(characters: string): boolean {
    const start = this.#at;
    while (this.#take(characters));
    return this.#at > start;
  }

  /** -1 at the end of the text. */
  #peek(): number {
    return this.#at < this.#end ? (this.#source.bytes[this.#at] as number) : -1;
  }

  #require(isValid: boolean): void {
    if (!isValid) this.#source.fail("not JSON");
  }
}
