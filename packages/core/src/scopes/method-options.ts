/** The options of each method of `Peer`. JavaScript callers may pass anything, so any other option is refused. */
import type { ListOptions } from "../api/documents.ts";
import type { InternalPeer } from "../api/internal.ts";
import type { Peer } from "../api/peer.ts";
import { checkOptionNames } from "../base/errors/known-options.ts";
import { refuseTokenAsAfter } from "../base/text/consistency-token.ts";
import { takeValues } from "./call-values.ts";
import { checkCursor, listWhole, listWholeAsync } from "./list-pages.ts";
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
  show: reads(1, "as", "signal"),
  record: reads(1, "signal"),
  read: reads(1, "format", "root", "version", "signal"),
  write: writes(2, ...WRITE, "format", "root", "base", "overwrite", "dryRun", "append", "shared", "check", "lossy"),
  seed: writes(2, ...WRITE),
  importUpdate: writes(2, ...WRITE),
  importState: writes(2, ...WAIT, "copies", "force", "as"),
  delete: writes(1, ...WRITE, "moved"),
  erase: writes(1, ...WAIT, "copies", "expects"),
  flush: writes(1, ...WAIT),
  reset: writes(1, ...WAIT),
  copy: writes(2, ...WRITE),
  rename: writes(2, ...WAIT, "copies", "expects"),
  renamedTo: reads(1, "clients", "signal"),
  history: reads(1, "limit", "before", "togetherMs", "signal"),
  revert: writes(2, ...WRITE),
  saveVersion: writes(1, ...WRITE, "label"),
  versions: reads(1, "signal"),
  openVersion: reads(2, "as", "signal"),
  restoreVersion: writes(2, ...WRITE),
  removeVersion: writes(2),
  addFile: writes(2, ...SAVE, "id", "filename", "type", "deleted"),
  files: reads(1, "deleted", "signal"),
  readFile: reads(2, "deleted", "signal"),
  removeFile: writes(2, "deleted", "signal"),
  restoreConflict: writes(2, ...SAVE),
  dismissConflict: writes(2),
  authors: reads(1, "root", "since", "version", "signal"),
  broadcastStateless: writes(2, "local"),
  release: writes(1),
  waitFor: reads(1, ...WAIT),
  documents: reads(0, ...PAGE, "deleted"),
  changes: reads(0, "since", "prefix", "updates", "signal"),
  search: reads(1, ...WAIT, "waitFor", "prefix", "limit", "offset", "typeahead", "loose"),
  records: reads(0, ...WAIT, "prefix", "where", "sort", "fold", "bases"),
  writeRecords: writes(1, ...SAVE),
  conflicts: reads(0, ...PAGE, "name", "signal"),
  dismissConflicts: writes(0, "prefix", "field", "signal"),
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
  query: reads(2, ...WAIT, "waitFor", "maxRows"),
  limitLink: writes(2),
  forgetPeer: writes(1),
  cursor: reads(0),
  revoke: writes(0, "user", "name", "prefix", "before"),
  setSpaces: writes(1),
} satisfies {
  [Key in CheckedMethod]: Key extends "setSpaces" ? Signature : SignatureOf<Required<Parameters<Peer[Key]>>>;
};

/** Makes the methods of `peer` check their options first. Errors of those methods: YARROW_CONFIG_INVALID. */
export function withOptionChecks(peer: InternalPeer): InternalPeer {
  Object.assign(peer, listMethods(peer));
  const methods = (Object.keys(SIGNATURES) as CheckedMethod[]).map((method) => {
    const call = peer[method] as (...args: unknown[]) => unknown;
    const run = (...args: unknown[]): unknown => {
      checkOptions(`peer.${method}`, SIGNATURES[method], args);
      const { at, isWrite } = SIGNATURES[method];
      return call(...(isWrite ? takeValues(method, args, at) : args));
    };
    return [
      method,
      (OPERATIONS[method] as Operation).isSync ? run : async (...args: unknown[]) => run(...args),
    ] as const;
  });
  return Object.assign(peer, Object.fromEntries(methods));
}

/** The methods that list by name, with the rules of `list-pages.ts`. */
function listMethods(peer: InternalPeer): Pick<InternalPeer, "documents" | "conflicts" | "at"> {
  const unchecked = {
    documents: peer.documents.bind(peer),
    conflicts: peer.conflicts.bind(peer),
    at: peer.at.bind(peer),
  };
  const checked = (options: ListOptions | undefined): ListOptions => {
    if (options) checkCursor(unchecked, options);
    return options || {};
  };
  return {
    documents: (options) => listWhole(checked(options), unchecked.documents),
    conflicts: (options) => unchecked.conflicts(checked(options)),
    at: (instant) => {
      const past = unchecked.at(instant);
      return {
        at: past.at,
        open: async (...args) => {
          checkOptions("peer.at(…).open", reads(1, "as", "signal"), args);
          return past.open(...args);
        },
        documents: async (...args) => {
          checkOptions("peer.at(…).documents", reads(0, ...PAGE, "deleted", "signal"), args);
          return listWholeAsync(checked(args[0]), (page) => past.documents({ ...page, signal: args[0]?.signal }));
        },
      };
    },
  };
}

function checkOptions(call: string, { at, known }: Signature, args: readonly unknown[]): void {
  // As a callback, a method is also given an index, or by a Set the value again and the Set.
  const isCallback = at === 1 && (typeof args[1] === "number" || args[2] instanceof Set);
  if (isCallback) return;
  const options = args[at] as Record<string, unknown> | undefined;
  if (!known["after"]) refuseTokenAsAfter(options?.["after"]);
  checkOptionNames(call, options, Object.keys(known));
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
