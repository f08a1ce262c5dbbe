/**
 * The client of release 0.12.0 (e28c58aa), which runs beside today's in another tab or after a rollback. The file is a
 * CommonJS bundle of its entry points and `storage/indexed-db.ts`, without Yjs.
 */
import { readFileSync } from "node:fs";
import { compileFunction } from "node:vm";
import { gunzipSync } from "node:zlib";
import * as Y from "yjs";

export const PREVIOUS_RELEASE = "0.12.0";

export function previousSource(): string {
  const url = import.meta.resolve(`@yarrow/acceptance/releases/daemons/${PREVIOUS_RELEASE}/client.js.gz`);
  return String(gunzipSync(readFileSync(new URL(url))));
}

/** Returns its exports, which use the globals of this process. */
export function loadPrevious() {
  const module = {};
  compileFunction(previousSource(), ["module", "require"])(module, () => Y);
  return module.exports;
}
