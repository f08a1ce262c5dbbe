/** Shorthands for the tests of records. */
import { ask } from "../../spaces/hosts.ts";

export const recordsOf = (values) => Object.entries(values).map(([name, value]) => ({ name, value }));
export const numbered = (prefix, length) =>
  Array.from({ length }, (_, n) => ({ name: prefix + String(n).padStart(4, "0"), value: { n, even: n % 2 === 0 } }));
export const list = (peer, options = {}) => Array.fromAsync(peer.records({ timeoutMs: 60_000, ...options }));
export const namesOf = (records) => records.map(({ name }) => name);
export const outcomesOf = (results) => results.map(({ code, changed }) => code ?? changed);

/** `to` is a URL or a data folder. */
export const get = (to, query, token = "ann") =>
  ask(to, "GET", `/records?${new URLSearchParams({ timeoutMs: 60_000, ...query }).toString()}`, { token });
export const post = (to, query, records, token = "ann") =>
  ask(to, "POST", `/records?${new URLSearchParams(query).toString()}`, { token, body: { records } });
