/**
 * The client of the previous release, which runs beside today's in another tab or after a rollback.
 * `apps/acceptance/releases/previous-client.ts` makes the file: a CommonJS bundle without Yjs.
 */
import { readFileSync } from "node:fs";
import { compileFunction } from "node:vm";
import { gunzipSync } from "node:zlib";
import * as Y from "yjs";

export function previousSource(): string {
  const url = import.meta.resolve("@yarrow/acceptance/releases/previous/client.js.gz");
  return String(gunzipSync(readFileSync(new URL(url))));
}

/** Returns its exports, which use the globals of this process. */
export function loadPrevious() {
  const module = {};
  compileFunction(previousSource(), ["module", "require"])(module, () => Y);
  return module.exports;
}
