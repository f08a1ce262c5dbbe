/** Records what a release does, as JSON without the parts that differ from run to run. */
import { setTimeout as delay } from "node:timers/promises";

export const observations = [];
/** The parts of the interface that the release has. Each must appear in the name of an observation. */
export const offered = [];

/** It only catches a hang. */
export const WAIT_MS = 90_000;
const POLL_MS = 10;
const LANES = 8;

/** An application's own data, in which a new key is a difference too. */
const CONTENT = new Set(["content", "value", "current"]);
/** Sentences for people, random ids, clocks, and sizes that depend on them. Only their types are compared. */
const UNSTABLE = new RegExp(
  `^(?:${[
    "message|hint|detail|error|version|token|base|baseBefore|baseAfter|cursor|epoch|update",
    "fingerprint|contentDigest|digest|tag|peerId|processId|clusterId|publicKey|client|score",
    "ms|\\w+Ms|bytes\\w*|\\w+Bytes\\w*|batches|logRows|lastSequence|objects|requests",
  ].join("|")})$`,
);
const UNSTABLE_TEXT = [
  [process.cwd(), "<folder>"],
  [/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "<time>"],
  [/127\.0\.0\.1:\d+/g, "<address>"],
  [/\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g, "<uuid>"],
  [/\b([a-z]?)(?:[\da-f]{8}){3,}\b/g, "$1<hex>"],
];

const uses = new Map();
/** The timers of the calls that are running. */
const hangs = new Set();

/** Records the result of a call or its error, under the call's source text. Returns the result. */
export async function see(call, part = (result) => result) {
  const name = String(call).replace(/^(?:async )?\(\) =>\s*/, "");
  let result;
  const outcome = await attempt(async () => part((result = await call())));
  observe(name.replaceAll(/\s+/g, " "), outcome);
  return result;
}

/** Records an outcome. A name that is used again gets a number. */
export function observe(name, outcome) {
  uses.set(name, (uses.get(name) ?? 0) + 1);
  sample(uses.get(name) > 1 ? `${name} (${uses.get(name)})` : name, outcome);
}

/** Records one of the outcomes of a case that runs several times. */
export function sample(name, outcome) {
  observations.push([name, stable(outcome)]);
}

/** Resolves to the result of a call, or to its error. The run ends once no call returns any more. */
export async function attempt(call) {
  const hang = setTimeout(() => {
    throw new Error(`never returned: ${call}`);
  }, WAIT_MS);
  hangs.add(hang);
  try {
    return await call();
  } catch (error) {
    return error;
  } finally {
    clearTimeout(hang);
    hangs.delete(hang);
    // Hundreds of calls can wait for each other, which takes long on a busy machine.
    for (const other of hangs) other.refresh();
  }
}

/** Lists the methods of an object, also inherited ones, as parts of the interface. */
export function offerMethods(label, object) {
  for (let own = object; own !== null && own !== Object.prototype; own = Object.getPrototypeOf(own))
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(own)))
      if (typeof value === "function" && key !== "constructor") offered.push(`${label}.${key}`);
}

/** JSON with sorted keys, which is compared as a whole. */
export function exact(value) {
  const sorted = (_, inner) =>
    inner?.constructor === Object ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => order(a, b))) : inner;
  return JSON.stringify(value, sorted);
}

/** For lists whose order depends on random ids. */
export function inOrder(list) {
  return list.toSorted((a, b) => order(exact(stable(a)), exact(stable(b))));
}

export function jsonLines(text) {
  return text
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}

export function pick(object, keys) {
  return Object.fromEntries(keys.split(" ").map((key) => [key, object[key]]));
}

/** For a report that is mostly measurements: the types of its fields, and the values of those that are flags. */
export function outline(report) {
  const fields = Object.entries(report ?? {});
  return Object.fromEntries(
    fields.map(([key, value]) => [`${key}:`, typeof value === "boolean" ? value : typeOf(value)]),
  );
}

/** The runs of one case use different names. */
export function withoutName(value, name) {
  if (value instanceof Error) return withoutName(stableError(value), name);
  if (typeof value === "string") return value.replaceAll(name, "NAME");
  if (Array.isArray(value)) return value.map((inner) => withoutName(inner, name));
  if (value?.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withoutName(inner, name)]));
}

/** Works on a few cases at a time, so that none is refused because the peer is busy. */
export async function forEach(cases, work) {
  const waiting = cases.values();
  const lane = async () => {
    for (const one of waiting) await work(one);
  };
  await Promise.all(Array.from({ length: LANES }, lane));
}

export async function until(condition) {
  const deadline = performance.now() + WAIT_MS;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`never came true: ${condition}`);
    await delay(POLL_MS);
  }
}

function stable(value) {
  if (typeof value === "string") return UNSTABLE_TEXT.reduce((text, [from, to]) => text.replaceAll(from, to), value);
  if (value === undefined || typeof value === "function") return typeOf(value);
  if (value === null || typeof value !== "object") return value;
  if (value instanceof Date) return "<date>";
  if (value instanceof Uint8Array) return "<bytes>";
  if (value instanceof Error) return stableError(value);
  if (Array.isArray(value)) return value.map(stable);
  const entries = Object.entries(value).map(([key, inner]) => {
    if (CONTENT.has(key)) return [key, stable(exact(inner))];
    if ((key === "bytes" || key === "sha256") && "filename" in value) return [key, inner];
    return [key, UNSTABLE.test(key) && typeof inner !== "object" ? typeOf(inner) : stable(inner)];
  });
  return Object.fromEntries(entries);
}

/** Only the errors of a peer have documented fields besides their code. */
function stableError(error) {
  const { name, code, hint: _hint, ...fields } = error;
  return { thrown: code ?? name, ...(String(code).startsWith("YARROW_") && stable(fields)) };
}

function typeOf(value) {
  return `<${value === null ? "null" : typeof value}>`;
}

function order(a, b) {
  return a < b ? -1 : Number(a > b);
}
