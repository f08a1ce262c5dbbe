/**
 * A streaming splitter for JSON objects. It accepts any layout that `jq` and editors produce: one object per line,
 * multi-line objects, concatenated objects, or arrays. It only finds where each object begins and ends; `JSON.parse`
 * does the parsing.
 */

/** The text of an object, and the line on which it begins. */
export interface FoundObject {
  readonly text: string;
  readonly line: number;
}

/** A structural error in the text. The message continues the phrase "line 5 of FILE". */
export class JsonTextError extends Error {
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.line = line;
  }
}

/** The maximum characters in one object: several times the largest document in its longest encoding. */
const OBJECT_LENGTH_MAX = 192 * 1_048_576;

/**
 * Objects may be separated by commas, by the record separators of `jq --seq`, or by the byte-order marks of
 * concatenated files.
 */
// oxlint-disable-next-line no-control-regex
const BETWEEN_OBJECTS = /[^\s,\u001E\uFEFF]|\n/g;
const IN_OBJECT = /["{}\n]/g;
const IN_STRING = /\\[^]|["\n]/g;

export class JsonObjects {
  #line = 1;
  /** The number of open arrays around the objects. */
  #arrays = 0;
  /** The number of open braces in the current object. */
  #braces = 0;
  #inString = false;
  /** The current object's text so far. `#cut` holds an escape sequence that was split between parts. */
  #begun: string[] = [];
  #beginsAt = 1;
  #cut = "";

  /** Yields the objects that end in this part of the text. Errors: {@link JsonTextError}. */
  *read(part: string): Generator<FoundObject, void> {
    const text = this.#cut + part;
    const end = text.length - (backslashesAtEnd(text) % 2);
    this.#cut = text.slice(end);
    let begin = 0;
    for (let at = 0; ;) {
      const token = this.#inString ? IN_STRING : this.#braces > 0 ? IN_OBJECT : BETWEEN_OBJECTS;
      token.lastIndex = at;
      const found = token.exec(text);
      if (found === null || token.lastIndex > end) break;
      at = token.lastIndex;
      const before = this.#braces;
      this.#take(found[0], text.slice(found.index, found.index + 20));
      if (before === 0 && this.#braces === 1) begin = found.index;
      if (before === 1 && this.#braces === 0) {
        yield { text: [...this.#begun, text.slice(begin, at)].join(""), line: this.#beginsAt };
        this.#begun = [];
      }
    }
    if (this.#braces > 0) this.#begun.push(text.slice(begin, end));
    if (this.#begun.reduce((sum, { length }) => sum + length, 0) > OBJECT_LENGTH_MAX)
      throw new JsonTextError("exceeds the maximum size of a document", this.#beginsAt);
  }

  /** Errors: {@link JsonTextError} if an object or array is still open. */
  end(): void {
    if (this.#braces > 0)
      throw new JsonTextError("starts an object that is never closed, so the input is incomplete", this.#beginsAt);
    if (this.#arrays > 0) throw new JsonTextError("ends inside an array; the file may be truncated", this.#line);
  }

  #take(token: string, excerpt: string): void {
    const wrong = (message: string): JsonTextError => new JsonTextError(message, this.#line);
    if (token === "\n") {
      if (this.#inString) throw wrong("is not JSON: it ends inside a string");
      this.#line += 1;
    } else if (token === '"' && this.#braces > 0) this.#inString = !this.#inString;
    else if (token === "{") {
      if (this.#braces === 0) this.#beginsAt = this.#line;
      this.#braces += 1;
    } else if (token === "}" && this.#braces > 0) this.#braces -= 1;
    else if (token === "[") this.#arrays += 1;
    else if (token === "]" && this.#arrays > 0) this.#arrays -= 1;
    else if (!this.#inString) throw wrong(`has ${JSON.stringify(excerpt.split("\n")[0])} where an object should begin`);
  }
}

function backslashesAtEnd(text: string): number {
  let count = 0;
  while (text.at(-1 - count) === "\\") count += 1;
  return count;
}
