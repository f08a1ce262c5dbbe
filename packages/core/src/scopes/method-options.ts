/**
 * The options of each method of `Peer`. JavaScript callers may pass anything. An unknown option gives a warning and no
 * error, because programs of earlier releases may pass one. A call is refused only if ignoring a part of it would do
 * harm: a dry run that would write, or a prefix that would select every document.
 */
import { YarrowError } from "@yarrow/protocol";
import type { InternalPeer } from "../api/internal.ts";
import type { Peer } from "../api/peer.ts";
import { takeValues } from "./call-values.ts";
import { OPERATIONS } from "./operations.ts";
import type { Operation, RoutedMethod } from "./operations.ts";

type CheckedMethod = RoutedMethod | "revoke" | "setSpaces" | "ready";

/** The position of the options, also for a method that has none, and their names. */
interface Signature<At extends number = number, Option extends PropertyKey = string> {
  readonly at: At;
  readonly known: Readonly<Record<Option, true>>;
  readonly isWrite: boolean;
}

/** Makes the compiler reject a row that lacks one of the method's declared options. */
type SignatureOf<Args extends readonly unknown[]> = Args extends [...infer Before, infer Last extends object]
  ? Signature<Before["length"], keyof Last>
  : Signature<Args["length"], never>;

const WAIT = ["timeoutMs", "signal"] as const;
const SAVE = ["principal", "copies", ...WAIT] as const;
const WRITE = ["expects", ...SAVE] as const;
const PAGE = ["prefix", "after", "limit"] as const;

const SIGNATURES: Readonly<Record<CheckedMethod, Signature>> = {
  open: writes(1, "signal", "principal"),
  show: reads(1, "as"),
  record: reads(1),
  read: reads(1, "format", "root", "version"),
  write: writes(2, ...WRITE, "format", "root", "base", "dryRun", "append", "shared", "check", "lossy"),
  seed: writes(2, ...WRITE),
  importUpdate: writes(2, ...WRITE),
  importState: writes(2, ...WAIT, "copies", "force", "as"),
  delete: writes(1, "expects", "principal", "moved"),
  erase: writes(1, ...WAIT, "expects"),
  flush: writes(1, ...WAIT),
  reset: writes(1, ...WAIT),
  copy: writes(2, ...WRITE),
  rename: writes(2, ...WAIT, "copies", "expects"),
  renamedTo: reads(1, "clients"),
  history: reads(1, "limit", "before", "togetherMs"),
  revert: writes(2, ...WRITE),
  saveVersion: writes(1, ...WRITE, "label"),
  versions: reads(1),
  openVersion: reads(2, "as"),
  restoreVersion: writes(2, ...WRITE),
  removeVersion: writes(2),
  addFile: writes(2, ...SAVE, "id", "filename", "type", "deleted"),
  files: reads(1, "deleted"),
  readFile: reads(2, "deleted"),
  removeFile: writes(2, "deleted"),
  restoreConflict: writes(2, ...SAVE),
  dismissConflict: writes(2),
  authors: reads(1, "root", "since", "version"),
  broadcastStateless: writes(2, "local"),
  release: writes(1),
  waitFor: reads(1, ...WAIT),
  documents: reads(0, ...PAGE, "deleted"),
  changes: reads(0, "since", "prefix", "updates", "signal"),
  search: reads(1, ...PAGE, ...WAIT, "offset", "typeahead", "loose"),
  records: reads(0, ...WAIT, "prefix", "where", "sort", "fold"),
  writeRecords: writes(1, ...SAVE),
  conflicts: reads(0, ...PAGE, "name"),
  dismissConflicts: writes(0, "prefix", "field"),
  consume: writes(2, "prefix", "existing", "debounceMs", "maxWaitMs", "concurrency", "timeoutMs"),
  verify: reads(0, ...WAIT, "deep", "perDocument", "acceptMoving"),
  compact: writes(0),
  setRole: writes(1),
  pauseLinks: writes(2),
  skipInitialSync: writes(0),
  ready: reads(0, ...WAIT),
  waitUntilFresh: reads(0, ...WAIT, "maxLagMs"),
  rebuildProjection: writes(0),
  quarantined: reads(0),
  backup: writes(1, "signal", "onProgress", "maxBytesPerSecond", "force", "toldAs"),
  query: reads(2, ...WAIT, "after", "maxRows"),
  limitLink: writes(2),
  forgetPeer: writes(1),
  cursor: reads(0),
  revoke: writes(0, "user", "name", "prefix", "before"),
  setSpaces: writes(1),
} satisfies {
  [Key in CheckedMethod]: Key extends "setSpaces" ? Signature : SignatureOf<Required<Parameters<Peer[Key]>>>;
};

/** How many different warnings a process gives. */
const WARNINGS_MAX = 100;

const warned = new Set<string>();

/** Makes the methods of `peer` check their options first. Errors of those methods: YARROW_CONFIG_INVALID. */
export function withOptionChecks(peer: InternalPeer): InternalPeer {
  const methods = (Object.keys(SIGNATURES) as CheckedMethod[]).map((method) => {
    const call = peer[method] as (...args: unknown[]) => unknown;
    const run = (...args: unknown[]): unknown => {
      checkOptions(method, args);
      const { at, isWrite } = SIGNATURES[method];
      return call(...(isWrite ? takeValues(method, args, at) : args));
    };
    return [
      method,
      (OPERATIONS[method] as Operation).isSync ? run : async (...args: unknown[]) => run(...args),
    ] as const;
  });
  Object.defineProperty(peer, "keptEdits", { value: refuseKeptEdits });
  return Object.assign(peer, Object.fromEntries(methods));
}

/** Whether an option or a parameter is `dryRun` in any of its usual spellings. */
export function isDryRun(name: string): boolean {
  return /^dry[-_]?run$/i.test(name);
}

export function warnOnce(message: string, detail: string): void {
  if (warned.has(message) || warned.size >= WARNINGS_MAX) return;
  warned.add(message);
  process.emitWarning(message, { type: "YarrowWarning", detail });
}

function refuseKeptEdits(): never {
  throw new YarrowError("YARROW_CONFIG_INVALID", "peer.keptEdits has been removed", {
    hint: "Use peer.conflicts. A conflict with a version holds the edits that a deletion had not seen.",
  });
}

function checkOptions(method: CheckedMethod, args: readonly unknown[]): void {
  const { at, known, isWrite } = SIGNATURES[method];
  const options = args[at];
  if (typeof options === "string" && options !== "") {
    const message = `peer.${method} takes no string as argument ${at + 1}`;
    if (!("prefix" in known)) return warnOnce(`${message}, and ignores it`, listOptions(method));
    const hint = `Pass an object of options, such as { prefix: "orders/" }. ${listOptions(method)}`;
    throw new YarrowError("YARROW_CONFIG_INVALID", message, { hint });
  }
  // As the callback of `map`, a method is also given an index and an array.
  if (typeof options !== "object" || options === null || Symbol.iterator in options) return;
  // Options may be inherited from an object of defaults or a class.
  for (const option of [...Object.keys(options), "dryRun"]) {
    const value: unknown = Object.hasOwn(known, option) ? undefined : Reflect.get(options, option);
    if (value === undefined) continue;
    const message = `peer.${method} has no option ${JSON.stringify(option)}`;
    if (isWrite && !("dryRun" in known) && isDryRun(option) && value) {
      const hint = "Only peer.write has a dry run.";
      throw new YarrowError("YARROW_CONFIG_INVALID", `${message}; nothing was changed`, { hint });
    }
    warnOnce(`${message}, and ignores it`, listOptions(method));
  }
}

function listOptions(method: CheckedMethod): string {
  const names = Object.keys(SIGNATURES[method].known);
  return names.length === 0 ? "It has no options." : `Its options are ${names.join(", ")}.`;
}

function reads<At extends number, Option extends string = never>(
  at: At,
  ...options: Option[]
): Signature<At, NoInfer<Option>> {
  const known = Object.fromEntries(options.map((option) => [option, true])) as Record<Option, true>;
  return { at, known, isWrite: false };
}

function writes<At extends number, Option extends string = never>(
  at: At,
  ...options: Option[]
): Signature<At, NoInfer<Option>> {
  return { ...reads(at, ...options), isWrite: true };
}
