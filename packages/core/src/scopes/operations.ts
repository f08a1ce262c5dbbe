/**
 * The table of operations. Each method of `Peer` and each HTTP route appears once, with its scope. The checks before a
 * call (`peer-methods.ts`, `http/respond.ts`) and the choice of a space (`spaces/`) follow from the scope.
 */
import type { Peer } from "../api/peer.ts";
import { combineCompacted, combineLists, combineNothing, combineVerified } from "./combine.ts";
import type { Part } from "./combine.ts";

/**
 * What an operation acts on, and so where a peer with spaces runs it:
 * - `name`: the document in the first argument or in the path. The name must be valid and served.
 * - `stored-name`: the same, but the name may be invalid or hidden.
 * - `token`: the document of a consistency token.
 * - `prefix`: the documents under the `prefix` option, which must all lie in one replica.
 * - `replica`: a whole replica. With `combine`, it runs in every one. Otherwise the caller must choose one.
 * - `process`: the process, whatever it hosts.
 */
type OperationScope = "name" | "stored-name" | "token" | "prefix" | "replica" | "process";

export interface Operation {
  readonly scope: OperationScope;
  readonly routes?: readonly string[];
  /** The method returns no promise, so it throws its errors. */
  readonly isSync?: true;
  /** The second argument is a name that the operation writes. It must lie in the same replica. */
  readonly hasTarget?: true;
  /** The method has no effect on a closed peer or an invalid name, and does not report either. */
  readonly isBestEffort?: true;
  /** The operation does not wait for the `load` hook, as all others with the scope `name` do. */
  readonly skipsLoad?: true;
  /** The operation also asks the `load` hook about a document that the peer has. */
  readonly reloads?: true;
  /** The operation changes the documents that it names, so it waits for earlier deletions of them. */
  readonly writes?: true;
  /** It ends the document of its first name. Later writes to that name wait from the moment of the call. */
  readonly deletes?: true;
  /** The operation would start a new document under a deleted name, so a row that has returned is loaded first. */
  readonly edits?: true;
  /** The method returns an async iterable, whose first step can wait. */
  readonly isIterable?: true;
  /**
   * The method says nothing about which documents exist, so it runs during the initial sync. A write does so only
   * without a condition. All other operations that {@link needsDocuments} wait for it; see `peer/sync-wait.ts`.
   */
  readonly skipsSync?: true;
  /** The operation reads documents, although its scope is `replica`. */
  readonly readsDocuments?: true;
  /** An operator may use it on the root set's hidden copies of a space that is no longer listed. */
  readonly reachesOldCopies?: true;
  /** The position of the options that hold `prefix`. */
  readonly optionsAt?: number;
  /** Those options may hold the `name` of one document instead. */
  readonly takesName?: true;
  /** Merges the results of all replicas into one. */
  readonly combine?: (parts: readonly Part<never>[]) => unknown;
}

export type Method = keyof {
  [Key in keyof Peer & string as Peer[Key] extends (...args: never[]) => unknown ? Key : never]: true;
};

export const OPERATIONS = {
  open: { scope: "name", writes: true, reloads: true, edits: true },
  show: { scope: "name", routes: ["GET /documents/{name}"] },
  read: { scope: "name" },
  record: { scope: "name" },
  write: {
    scope: "name",
    writes: true,
    edits: true,
    skipsSync: true,
    routes: ["PUT /documents/{name}", "PATCH /documents/{name}", "POST /stream/{name}", "PUT /import/{name}"],
  },
  seed: { scope: "name", writes: true, skipsLoad: true },
  importUpdate: { scope: "name", skipsSync: true, writes: true, skipsLoad: true },
  importState: { scope: "name", writes: true, skipsLoad: true, routes: ["POST /import/{name}"] },
  delete: { scope: "name", writes: true, deletes: true, skipsLoad: true, routes: ["DELETE /documents/{name}"] },
  erase: {
    scope: "name",
    writes: true,
    deletes: true,
    skipsLoad: true,
    reachesOldCopies: true,
    routes: ["POST /erase/{name}"],
  },
  flush: { scope: "name", skipsLoad: true, routes: ["POST /flush/{name}"] },
  reset: { scope: "name", writes: true, routes: ["POST /reset/{name}"] },
  copy: { scope: "name", writes: true, hasTarget: true, routes: ["POST /copy/{name}"] },
  rename: { scope: "name", writes: true, deletes: true, hasTarget: true, routes: ["POST /rename/{name}"] },
  renamedTo: { scope: "name", skipsLoad: true, routes: ["GET /rename/{name}"] },
  history: { scope: "name", routes: ["GET /history/{name}"] },
  revert: { scope: "name", writes: true, routes: ["POST /revert/{name}"] },
  saveVersion: { scope: "name", writes: true, routes: ["POST /versions/{name}"] },
  versions: { scope: "name", routes: ["GET /versions/{name}"] },
  openVersion: { scope: "name" },
  restoreVersion: { scope: "name", writes: true },
  removeVersion: { scope: "name", writes: true, routes: ["DELETE /versions/{name}"] },
  addFile: { scope: "name", writes: true, routes: ["POST /files/{name}", "POST /uploads/{name}"] },
  files: { scope: "name", skipsLoad: true, routes: ["GET /files/{name}"] },
  readFile: { scope: "name", skipsLoad: true },
  removeFile: { scope: "name", writes: true, skipsLoad: true, routes: ["DELETE /files/{name}"] },
  restoreConflict: { scope: "name", writes: true, skipsLoad: true, routes: ["POST /conflicts/{name}"] },
  dismissConflict: { scope: "name", writes: true, skipsLoad: true, routes: ["DELETE /conflicts/{name}"] },
  authors: { scope: "name", routes: ["GET /authors/{name}"] },
  broadcastStateless: { scope: "name", skipsSync: true, skipsLoad: true, isSync: true, isBestEffort: true },
  release: { scope: "stored-name", routes: ["POST /quarantine/{name}"] },
  waitFor: { scope: "token", routes: ["POST /wait"] },

  // A host also lists documents across replicas; see `spaces/list-documents.ts`.
  documents: { scope: "prefix", optionsAt: 0, isSync: true, reachesOldCopies: true, routes: ["GET /documents"] },
  changes: { scope: "prefix", skipsSync: true, optionsAt: 0, isSync: true, routes: ["GET /changes"] },
  search: { scope: "prefix", optionsAt: 1, routes: ["GET /search"] },
  records: {
    scope: "prefix",
    optionsAt: 0,
    isSync: true,
    isIterable: true,
    routes: ["GET /records", "POST /records/find"],
  },
  // The method has no prefix, so a host chooses by the names of the records.
  writeRecords: { scope: "prefix", skipsSync: true, writes: true, routes: ["POST /records"] },
  conflicts: { scope: "prefix", optionsAt: 0, takesName: true, routes: ["GET /conflicts"] },
  dismissConflicts: { scope: "prefix", optionsAt: 0, routes: ["DELETE /conflicts"] },
  consume: { scope: "prefix", skipsSync: true, optionsAt: 2 },

  verify: { scope: "replica", combine: combineVerified, routes: ["POST /verify"] },
  compact: { scope: "replica", combine: combineCompacted, routes: ["POST /compact"] },
  setRole: { scope: "replica", combine: combineNothing, routes: ["PUT /role"] },
  pauseLinks: { scope: "replica", combine: combineNothing, routes: ["POST /links/pause", "POST /links/resume"] },
  skipInitialSync: { scope: "replica", combine: combineNothing, routes: ["POST /links/skip-sync"] },
  waitUntilFresh: { scope: "replica", combine: combineNothing },
  rebuildProjection: { scope: "replica", combine: combineNothing, isSync: true, routes: ["POST /query/rebuild"] },
  quarantined: { scope: "replica", combine: combineLists, isSync: true, routes: ["GET /quarantine"] },
  backup: { scope: "replica", routes: ["POST /backup", "GET /backup/{name}"] },
  query: { scope: "replica", readsDocuments: true, routes: ["POST /query"] },
  limitLink: { scope: "replica", routes: ["POST /links/limit"] },
  forgetPeer: { scope: "replica", routes: ["POST /links/forget"] },
  cursor: { scope: "replica", isSync: true },

  // The methods of its result have the scopes of `open` and `documents`.
  at: { scope: "process" },
  status: { scope: "process", routes: ["GET /status"] },
  ready: { scope: "process" },
  metrics: { scope: "process" },
  recheck: { scope: "process" },
  space: { scope: "process" },
  setSpaces: { scope: "process" },
  handleUpgrade: { scope: "process" },
  handleRequest: { scope: "process" },
  fetch: { scope: "process" },
  on: { scope: "process" },
  // A host revokes in each affected replica; see `spaces/revoke.ts`.
  revoke: { scope: "process", routes: ["POST /revoke"] },
  close: { scope: "process", routes: ["POST /stop"] },
} as const satisfies Record<Method, Operation>;

/** Operations that are not methods of `Peer`. */
export const OTHER_OPERATIONS = {
  /** Merges an update, or appends a line. */
  edit: { scope: "name", writes: true, edits: true, routes: ["POST /documents/{name}"] },
  collection: { scope: "prefix", routes: ["POST /changes", "POST /documents"] },
  exportKeys: { scope: "prefix", routes: ["POST /records/keys"] },
  resumeUpload: {
    scope: "name",
    skipsLoad: true,
    routes: ["HEAD /uploads/{name}", "PATCH /uploads/{name}", "DELETE /uploads/{name}"],
  },
  openPast: { scope: "name", routes: ["GET /past/{name}"] },
  conflictsOfName: { scope: "name", skipsLoad: true, routes: ["GET /conflicts/{name}"] },
  links: { scope: "replica", combine: combineLists, routes: ["GET /links"] },
  members: { scope: "replica", routes: ["POST /members"] },
  monitor: {
    scope: "process",
    routes: [
      "GET /alive",
      "GET /metrics",
      "GET /top",
      "GET /openapi.json",
      "POST /links/probe",
      "POST /console-url",
      "POST /console-url/write",
    ],
  },
} as const satisfies Record<string, Operation>;

/** The methods that a host passes on to its replicas. It implements the others itself. */
export type RoutedMethod = {
  [Key in Method]: (typeof OPERATIONS)[Key]["scope"] extends "process" ? never : Key;
}[Method];

const BY_ROUTE = new Map<string, Operation>(
  Object.values<Operation>({ ...OPERATIONS, ...OTHER_OPERATIONS }).flatMap((operation) =>
    (operation.routes ?? []).map((route) => [route, operation] as const),
  ),
);

/** A route that is missing from the table gets the narrowest scope, so it never answers for a part of a host. */
export function operationOfRoute(route: string): Operation {
  return BY_ROUTE.get(route) ?? { scope: route.endsWith("{name}") ? "name" : "replica" };
}

/** Builds the methods whose scope is not `process`. `call` is given each call, and its errors become rejections. */
export function createRoutedMethods(
  call: (method: RoutedMethod, operation: Operation, args: readonly unknown[]) => unknown,
): Pick<Peer, RoutedMethod> {
  const routed = Object.entries<Operation>(OPERATIONS).filter(([, { scope }]) => scope !== "process");
  const methods = routed.map(([method, operation]) => {
    const run = (...args: unknown[]): unknown => call(method as RoutedMethod, operation, args);
    return [method, operation.isSync ? run : async (...args: unknown[]) => run(...args)];
  });
  return Object.fromEntries(methods) as Pick<Peer, RoutedMethod>;
}

/** Whether the operation reads or writes documents, which a peer lacks during its initial sync. */
export function needsDocuments({ scope, readsDocuments }: Operation): boolean {
  return scope === "name" || scope === "prefix" || readsDocuments === true;
}

/** The documents in the arguments of a method whose scope is `name`. */
export function namesIn({ hasTarget }: Operation, args: readonly unknown[]): string[] {
  return args.slice(0, hasTarget ? 2 : 1) as string[];
}

/** The signal in a method's options, which come last. */
export function signalIn(args: readonly unknown[]): AbortSignal | undefined {
  const given = (args.at(-1) as { readonly signal?: unknown } | null | undefined)?.signal;
  return given instanceof AbortSignal ? given : undefined;
}

/** Calls a method with arguments that `createRoutedMethods` has passed on. */
export function callMethod(peer: Pick<Peer, RoutedMethod>, method: RoutedMethod, args: readonly unknown[]): unknown {
  return (peer[method] as (...args: readonly unknown[]) => unknown)(...args);
}
