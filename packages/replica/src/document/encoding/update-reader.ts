/**
 * Parses the structs of a Yjs update without constructing them. The format is defined by src/structs/ and by
 * UpdateDecoderV1 in src/utils/UpdateDecoder.js of Yjs 13.
 */
import { ByteReader } from "./byte-reader.ts";
import { checkJson } from "./check-json.ts";
import { ROOT_NAME_BYTES_MAX, VALUE_DEPTH_MAX } from "./update-limits.ts";

// A struct's info byte: the content kind in the low five bits, and flags for the header fields above them.
export const CONTENT_KIND = 0x1f;
export const HAS_PARENT_KEY = 0x20;
export const HAS_RIGHT_ORIGIN = 0x40;
export const HAS_ORIGIN = 0x80;

export const GC = 0;
export const DELETED = 1;
export const JSON_VALUES = 2;
export const BINARY = 3;
export const STRING = 4;
const EMBED = 5;
const FORMAT = 6;
export const TYPE = 7;
export const ANY = 8;
export const SUBDOCUMENT = 9;
export const SKIP = 10;

// Shared types, by their number in TYPE content.
const XML_ELEMENT = 3;
const XML_HOOK = 5;
const XML_TEXT = 6;

const PROTO = asciiBytes("__proto__");
const UNDEFINED = asciiBytes("undefined");
// The values of nearly all formatting marks. Parsing them would take a large part of scanning rich text.
const NULL = asciiBytes("null");
const TRUE = asciiBytes("true");
const EMPTY_OBJECT = asciiBytes("{}");

export type Reference = "left" | "right" | "parent";

export class UpdateReader extends ByteReader {
  /** The last struct read is a Skip. */
  skipped = false;
  /** The last struct read is a GC struct or a deleted item. */
  dead = false;
  /** The last struct read refers to a struct of another client. */
  dependent = false;
  /** Offset at which the content of the last struct begins. */
  contentStart = 0;

  /** Skips the struct of `client` at `clock` and returns its length in clocks, which may be 0. Sets the three flags. */
  skipStruct(client: number, clock: number): number {
    const info = this.readByte();
    const kind = info & CONTENT_KIND;
    this.skipped = kind === SKIP;
    this.dead = kind === GC || kind === DELETED;
    this.dependent = false;
    if (kind === GC || kind === SKIP) {
      // Yjs ignores extra bits here in some code paths but not in others.
      if (info !== kind) this.fail("struct with stray bits");
      this.contentStart = this.offset;
      return this.readClock();
    }
    if (kind > SKIP) this.fail(`unknown struct ${kind}`);
    if ((info & HAS_ORIGIN) !== 0) this.skipReference(client, clock, "left");
    if ((info & HAS_RIGHT_ORIGIN) !== 0) this.skipReference(client, clock, "right");
    if ((info & (HAS_ORIGIN | HAS_RIGHT_ORIGIN)) === 0) {
      this.skipParent(client, clock);
      if ((info & HAS_PARENT_KEY) !== 0) this.skipText();
    }
    this.contentStart = this.offset;
    return this.skipContent(kind);
  }

  /** Skips one element of a struct that holds several values. */
  skipElement(kind: number): void {
    if (kind === JSON_VALUES) this.skipJson(true);
    else this.skipAny(1);
  }

  /** Is called for each id that a struct names. */
  protected refersTo(_as: Reference, _client: number, _clock: number): void {}

  private skipReference(client: number, clock: number, as: Reference): void {
    const target = this.readClient();
    const targetClock = this.readClock();
    if (target !== client) this.dependent = true;
    else if (targetClock >= clock) this.fail("struct refers to itself or to a later one");
    this.refersTo(as, target, targetClock);
  }

  private skipParent(client: number, clock: number): void {
    const named = this.readByte();
    if (named === 0) {
      this.skipReference(client, clock, "parent");
      return;
    }
    if (named !== 1) this.fail("neither a root nor a parent");
    this.skipRootName();
  }

  protected skipRootName(): void {
    const start = this.offset;
    this.skipText(ROOT_NAME_BYTES_MAX);
    if (this.isText(start, PROTO)) this.fail("root named __proto__");
  }

  protected skipContent(kind: number): number {
    switch (kind) {
      case DELETED:
        return this.readClock();
      case JSON_VALUES: {
        const count = this.readCount(1, "values");
        for (let index = 0; index < count; index++) this.skipJson(true);
        return count;
      }
      case BINARY:
        this.skip(this.readVarUint());
        return 1;
      case STRING:
        return this.skipText();
      case EMBED:
        this.skipJson(false);
        return 1;
      case FORMAT:
        this.skipText();
        this.skipJson(false);
        return 1;
      case TYPE: {
        const type = this.readByte();
        if (type > XML_TEXT) this.fail(`unknown shared type ${type}`);
        if (type === XML_ELEMENT || type === XML_HOOK) this.skipText();
        return 1;
      }
      case ANY: {
        const count = this.readCount(1, "values");
        for (let index = 0; index < count; index++) this.skipAny(1);
        return count;
      }
      case SUBDOCUMENT:
        this.skipText();
        this.skipSubdocumentOptions();
        return 1;
      default:
        return this.fail(`unknown content ${kind}`);
    }
  }

  /** Skips JSON text. With `undefinedToo`, also accepts the bare word "undefined", which Yjs writes for that value. */
  protected skipJson(undefinedToo: boolean): void {
    const start = this.offset;
    const length = this.readVarUint();
    const from = this.offset;
    this.skip(length);
    if (undefinedToo && this.isText(start, UNDEFINED)) return;
    if (this.isText(start, NULL) || this.isText(start, TRUE) || this.isText(start, EMPTY_OBJECT)) return;
    this.offset = start;
    this.skipText();
    checkJson(this, from, this.offset);
  }

  /** lib0's tagged values: lib0 0.2, src/encoding.js, writeAny. */
  protected skipAny(depth: number): void {
    if (depth > VALUE_DEPTH_MAX) this.fail(`value nested deeper than ${VALUE_DEPTH_MAX}`);
    const tag = this.readByte();
    switch (tag) {
      case 127: // undefined
      case 126: // null
      case 121: // false
      case 120: // true
        return;
      case 125:
        return this.skipVarInt();
      case 124: // float32
        return this.skip(4);
      case 123: // float64
      case 122: // bigint
        return this.skip(8);
      case 119:
        this.skipText();
        return;
      case 118: {
        const count = this.readCount(2, "entries");
        for (let index = 0; index < count; index++) {
          const start = this.offset;
          this.skipText();
          if (this.isText(start, PROTO)) this.fail("value with the key __proto__");
          this.skipAny(depth + 1);
        }
        return;
      }
      case 117: {
        const count = this.readCount(1, "values");
        for (let index = 0; index < count; index++) this.skipAny(depth + 1);
        return;
      }
      case 116:
        return this.skip(this.readVarUint());
      default:
        this.fail(`unknown value ${tag}`);
    }
  }

  /**
   * Yjs passes a subdocument's options to the Y.Doc constructor. They must be an object with boolean flags, and must
   * not override the document's identity or an option that Yjs calls as a function.
   */
  private skipSubdocumentOptions(): void {
    if (this.readByte() !== 118) this.fail("subdocument options are not an object");
    const count = this.readCount(2, "options");
    for (let index = 0; index < count; index++) {
      const start = this.offset;
      this.skipText(ROOT_NAME_BYTES_MAX);
      if (REFUSED_OPTIONS.some((name) => this.isText(start, name))) {
        this.fail("forbidden subdocument option");
      }
      if (SWITCHES.some((name) => this.isText(start, name))) {
        const tag = this.readByte();
        if (tag !== 120 && tag !== 121) this.fail("subdocument flag is not a boolean");
      } else {
        this.skipAny(2);
      }
    }
  }

  /** True when the length-prefixed string at `start`, already read, is this text. */
  private isText(start: number, text: Uint8Array): boolean {
    if (this.offset - start !== text.length + 1) return false;
    for (let index = 0; index < text.length; index++) {
      if (this.bytes[start + 1 + index] !== text[index]) return false;
    }
    return true;
  }
}

const REFUSED_OPTIONS = ["__proto__", "guid", "gcFilter", "collectionid"].map(asciiBytes);
const SWITCHES = ["gc", "autoLoad", "shouldLoad"].map(asciiBytes);

function asciiBytes(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}
