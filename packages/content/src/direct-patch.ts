/** What `first-patch.ts` and `field-patch.ts` share, which encode the usual writes to a record without a Y.Doc. */
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import * as encoding from "lib0/encoding";
import { checkText, checkValue, parseJson } from "./formats/parse-json.ts";
import { ITEMS_MAX } from "./limits.ts";
import { isObject } from "./model/nodes.ts";
import type { EditTarget } from "./record-edit.ts";
import type { RootEdit } from "./types.ts";

export const ROOT = "data";
/** The id under which `DerivedEdit` hashes an edit. */
export const PLACEHOLDER = Number.MAX_SAFE_INTEGER;

/** Values of the Yjs update format V1. */
export const STRUCT = { garbage: 0, type: 7, any: 8, hasKey: 0x20, hasOrigin: 0x80 } as const;
const STRING_VALUE = 119;

/** Lengths and characters below this take one byte. */
const ONE_BYTE_END = 128;

/** Hashed bytes are written here, because allocating a buffer costs more than hashing them. */
const scratch = new Uint8Array(4_096);

/** The patch, if the write is a shared merge patch of the current state under a derived id. Errors: YARROW_CONTENT_INVALID. */
export function directPatchOf(target: EditTarget, edit: RootEdit): Record<string, unknown> | undefined {
  const { format, root, source } = edit;
  const isOnCurrent = target.base === target.current && target.loaded === undefined;
  const hasDerivedId = target.own === undefined;
  // Without a name, the content of the document decides the root.
  const isData = root === undefined ? target.current.length === 0 : root === ROOT;
  if (!isOnCurrent || !hasDerivedId || !isData || target.shared !== true || format !== "merge-patch") return undefined;
  // Every value takes a character, so a shorter patch is within the limit.
  if (source.length > ITEMS_MAX) return undefined;
  checkText(source, undefined);
  const value = parseJson(source);
  checkValue(value, undefined);
  return isObject(value) ? value : undefined;
}

/** The SHA-256 of `context` and of what `write` writes, which must not call this function. */
export function digestOf(context: string, write: (encoder: encoding.Encoder) => void): Buffer {
  const encoder: encoding.Encoder = { cbuf: scratch, cpos: 0, bufs: [] };
  if (context !== "") encoding.writeUint8Array(encoder, Buffer.from(context));
  write(encoder);
  const bytes = encoder.bufs.length === 0 ? scratch.subarray(0, encoder.cpos) : encoding.toUint8Array(encoder);
  // By way of a string, the result comes from Node's pool of buffers.
  return Buffer.from(hash("sha256", bytes, "binary"), "binary");
}

export function writeNumbers(encoder: encoding.Encoder, ...numbers: number[]): void {
  for (const number of numbers) encoding.writeVarUint(encoder, number);
}

export function writeText(encoder: encoding.Encoder, text: string): void {
  if (!writeShortAscii(encoder, text)) encoding.writeVarString(encoder, text);
}

export function writeValue(encoder: encoding.Encoder, value: unknown): void {
  if (typeof value !== "string") return encoding.writeAny(encoder, value as encoding.AnyEncodable);
  encoding.writeUint8(encoder, STRING_VALUE);
  writeText(encoder, value);
}

/** It is several times faster than a call of `TextEncoder`. Returns false, and has written nothing, for any other text. */
function writeShortAscii(encoder: encoding.Encoder, text: string): boolean {
  const { cbuf: bytes, cpos: start } = encoder;
  if (text.length >= ONE_BYTE_END || start + 1 + text.length > bytes.length) return false;
  bytes[start] = text.length;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code >= ONE_BYTE_END) return false;
    bytes[start + 1 + at] = code;
  }
  encoder.cpos = start + 1 + text.length;
  return true;
}
