/**
 * Encodes Yjs updates by hand, so that load clients use little CPU and leave the machine to the server.
 *
 * Each keystroke inserts a timestamp. Keystrokes come in runs at different positions, as in real typing. One endless
 * run would be unrealistically expensive for a server that re-encodes updates from its own document, and having no runs
 * would be unrealistically cheap.
 */

export const KEYSTROKE_ROOT = "text";
const STAMP_MARK = "t=";
/** Milliseconds since 1970 with three decimals: `1764000000000.123`. */
const STAMP_DIGITS = 17;
const STAMP_CHARS = STAMP_MARK.length + STAMP_DIGITS;
const [MARK_FIRST, MARK_SECOND] = Buffer.from(STAMP_MARK, "latin1");
const ZERO = 0x30;
const POINT = 0x2e;
/** Three ids of 13 bytes at most, the stamp, and a few counts. */
const UPDATE_BYTES_MAX = 64;

/** Keystrokes per run. Each run starts at the beginning of the text. */
const RUN_KEYSTROKES = 32;
/** The info byte of an `Item` with string content, and its flags for the left and right origin. */
const CONTENT_STRING = 4;
const HAS_ORIGIN = 0x80;
const HAS_RIGHT_ORIGIN = 0x40;

/** Milliseconds since 1970, the same clock in every process of the machine. */
export function clockMs(): number {
  return performance.timeOrigin + performance.now();
}

export class KeystrokeWriter {
  private readonly clientId: number;
  private count = 0;

  constructor(clientId: number) {
    this.clientId = clientId;
  }

  /** This client's entry in the state vector. */
  get clock(): number {
    return this.count * STAMP_CHARS;
  }

  /** Whether the latest keystroke has continued a run. */
  get isInRun(): boolean {
    return (this.count - 1) % RUN_KEYSTROKES > 0;
  }

  /** The next keystroke as a Yjs update, encoding V1, stamped with `atMs`. */
  next(atMs: number): Uint8Array {
    const bytes = Buffer.allocUnsafe(UPDATE_BYTES_MAX);
    return Uint8Array.from(bytes.subarray(0, this.write(bytes, 0, stampOf(atMs))));
  }

  /** An update that deletes the last character of the latest keystroke. */
  backspace(): Uint8Array {
    const bytes = Buffer.allocUnsafe(UPDATE_BYTES_MAX);
    // No structs, and one client with one deleted range.
    const end = [0, 1, this.clientId, 1, this.clock - 1, 1].reduce((at, value) => writeNumber(bytes, at, value), 0);
    return Uint8Array.from(bytes.subarray(0, end));
  }

  /** Writes the next keystroke into `bytes` at `start` and returns the end offset. */
  write(bytes: Buffer, start: number, stamp: Uint8Array): number {
    // One client, with one struct.
    bytes[start] = bytes[start + 1] = 1;
    let at = this.writeOrigins(bytes, this.writeId(bytes, start + 2, this.count * STAMP_CHARS));
    bytes[at++] = stamp.length;
    bytes.set(stamp, at);
    this.count++;
    return writeNumber(bytes, at + stamp.length, 0);
  }

  /** The left origin is the previous keystroke, except at a run's start. The right origin starts the previous run. */
  private writeOrigins(bytes: Buffer, start: number): number {
    const run = Math.floor(this.count / RUN_KEYSTROKES);
    const follows = this.count % RUN_KEYSTROKES > 0;
    let at = start;
    bytes[at++] = CONTENT_STRING | (follows ? HAS_ORIGIN : 0) | (run > 0 ? HAS_RIGHT_ORIGIN : 0);
    if (follows) at = this.writeId(bytes, at, this.count * STAMP_CHARS - 1);
    if (run > 0) at = this.writeId(bytes, at, (run - 1) * RUN_KEYSTROKES * STAMP_CHARS);
    if (this.count > 0) return at;
    bytes[at++] = 1;
    bytes[at++] = KEYSTROKE_ROOT.length;
    return at + bytes.write(KEYSTROKE_ROOT, at);
  }

  private writeId(bytes: Buffer, at: number, clock: number): number {
    return writeNumber(bytes, writeNumber(bytes, at, this.clientId), clock);
  }
}

export function stampOf(atMs: number): Buffer {
  return Buffer.from(STAMP_MARK + atMs.toFixed(3), "latin1");
}

/** Calls `found` with each stamp in a frame, in order; a server may have merged several updates into one. Returns their number. */
export function readStamps(bytes: Buffer, found?: (stampMs: number) => void, start = 0, end = bytes.length): number {
  let count = 0;
  for (let at = start; at + STAMP_CHARS <= end; at++) {
    if (bytes[at] !== MARK_FIRST || bytes[at + 1] !== MARK_SECOND) continue;
    const stampMs = readTime(bytes, at + STAMP_MARK.length);
    // Two bytes of a number can look like the marker, but no valid time follows them.
    if (stampMs === 0) continue;
    count++;
    found?.(stampMs);
    at += STAMP_CHARS - 1;
  }
  return count;
}

/** Returns 0 if the bytes are not a timestamp. */
function readTime(bytes: Buffer, start: number): number {
  let microseconds = 0;
  for (let at = start; at < start + STAMP_DIGITS; at++) {
    const digit = bytes[at]! - ZERO;
    if (digit >= 0 && digit <= 9) microseconds = 10 * microseconds + digit;
    // A server that re-encodes its document leaves out a last digit that a backspace has deleted.
    else if (at === start + STAMP_DIGITS - 1) microseconds *= 10;
    else if (bytes[at] !== POINT) return 0;
  }
  return microseconds / 1_000;
}

/** Writes a variable-length integer and returns the end offset. */
function writeNumber(bytes: Buffer, start: number, value: number): number {
  let at = start;
  let rest = value;
  for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) bytes[at++] = 0x80 | (rest & 0x7f);
  bytes[at] = rest;
  return at + 1;
}
