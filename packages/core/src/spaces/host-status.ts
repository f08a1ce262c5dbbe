/** The status of a host: a summary of each space, totals, and the problems of all of them. */
import type { SpaceStatus } from "../api/spaces.ts";
import type { PeerStatus, SearchMarkStatus } from "../api/status.ts";
import { overallState } from "../base/monitoring/demotion-state.ts";
import type { Problem } from "../base/monitoring/problems.ts";
import { combineRoots } from "../scopes/combine.ts";
import { TURNS_USERS_AWAY } from "../store/disk-space/disk-space.ts";
import type { Directory } from "./directory.ts";
import { describeUncopied } from "./old-copies.ts";
import type { Space } from "./space.ts";
import type { Splits } from "./splits.ts";

/** The fields that describe the process itself. */
export type ProcessStatus = Pick<
  PeerStatus,
  | "peerId"
  | "name"
  | "appVersion"
  | "incarnation"
  | "version"
  | "publicKey"
  | "role"
  | "state"
  | "url"
  | "addresses"
  | "signInKeys"
  | "problems"
> & { readonly synchronous: PeerStatus["store"]["synchronous"] };

/** The other fields, on a host without a root set. */
const NO_SET = {
  clusterId: undefined,
  rememberedRole: undefined,
  writers: [],
  upstream: [],
  links: [],
  indirect: [],
  gossip: { origins: 0, eagerLinks: 0, lazyLinks: 0, wanted: 0, payloadBytes: 0 },
  membership: { mode: "mesh", peers: 0, active: 0, passive: 0 },
  copies: {
    wanted: 0,
    whenMissing: "wait",
    timeoutMs: 0,
    state: "off",
    waiting: { edits: 0, documents: 0, oldestMs: 0 },
    degradations: 0,
    skipped: 0,
    peers: [],
  },
  query: { state: "idle", lagMs: undefined, progress: undefined },
  lag: { lagMs: 0, updatesBehind: 0, bytesBehind: 0, verifiedMs: undefined, writers: [] },
  paused: false,
  apart: false,
  filling: undefined,
  unsynced: false,
  catchingUp: undefined,
  duplicateIdentity: false,
  merged: [],
  rolledBack: [],
  backup: { running: undefined, last: undefined, taken: 0, failures: 0, lastFailure: undefined },
  archive: undefined,
  consumers: [],
  members: { decidedBy: "nobody", owner: undefined, known: [] },
} as const satisfies Partial<PeerStatus>;

export class HostStatus {
  readonly #directory: Directory;
  readonly #splits: Splits;
  /** When the current trouble of each space was first seen. */
  readonly #troubledSince = new WeakMap<Space, number>();

  constructor(directory: Directory, splits: Splits) {
    this.#directory = directory;
    this.#splits = splits;
  }

  read({ synchronous, ...own }: ProcessStatus): PeerStatus {
    const root = this.#directory.root?.peer.status();
    const all = root === undefined ? [] : [root];
    const spaces: SpaceStatus[] = [];
    const demotions = all.map(({ demotion }) => demotion);
    const problems = [...own.problems, ...(root?.problems ?? [])];
    for (const [name, space] of this.#directory.listed) {
      const status = space === "away" ? undefined : space.backend?.peer.status();
      if (status !== undefined) all.push(status);
      spaces.push(summarize(name, space, status));
      if (space === "away") continue;
      problems.push(...this.#problemsOf(space, status));
      demotions.push(status?.demotion);
    }
    const sum = (of: (status: PeerStatus) => number): number => all.reduce((total, status) => total + of(status), 0);
    const count = (state: keyof PeerStatus["documents"]): number => sum(({ documents }) => documents[state]);
    // The spaces usually share one disk, so it is reported once.
    const [fullest] = all
      .map(({ store }) => store)
      .sort((a, b) => (a.freeBytes ?? Infinity) - (b.freeBytes ?? Infinity));
    const ofDisk = problems.filter(({ part }) => part === "disk-space");
    const lackOfSpace = ofDisk.find(({ detail }) => detail.endsWith(TURNS_USERS_AWAY)) ?? ofDisk[0];
    return {
      ...(root ?? { ...NO_SET, ...own, root: combineRoots(spaces) }),
      state: own.state === "ready" ? (root?.state ?? own.state) : own.state,
      documents: {
        alive: count("alive"),
        deleted: count("deleted"),
        pending: count("pending"),
        quarantined: count("quarantined"),
      },
      demotion: combineDemotions(demotions),
      searchMark: combineSearchMarks(all.flatMap(({ searchMark }) => searchMark ?? [])),
      conflicts: sum(({ conflicts }) => conflicts),
      repairs: sum(({ repairs }) => repairs),
      sessions: sum(({ sessions }) => sessions),
      store: {
        bytes: sum(({ store }) => store.bytes),
        logRows: sum(({ store }) => store.logRows),
        synchronous,
        uploadBytes: sum(({ store }) => store.uploadBytes),
        freeBytes: fullest?.freeBytes,
        totalBytes: fullest?.totalBytes,
      },
      problems: problems.filter((problem) => problem.part !== "disk-space" || problem === lackOfSpace),
      spaces,
    };
  }

  #problemsOf(space: Space, status: PeerStatus | undefined): Problem[] {
    const trouble = status === undefined ? space.failure?.detail : (troubleOf(status) ?? this.#uncopied(space, status));
    const sinceMs = this.#troubledSince.get(space) ?? Date.now();
    if (trouble === undefined) this.#troubledSince.delete(space);
    else this.#troubledSince.set(space, sinceMs);
    const own: Problem[] = trouble === undefined ? [] : [{ part: "space", detail: trouble, sinceMs }];
    return [...own, ...(status?.problems ?? [])].map((one) => ({
      ...one,
      detail: `space ${space.name}: ${one.detail}`,
    }));
  }

  #uncopied({ name, backend }: Space, { state }: PeerStatus): string | undefined {
    if (backend === undefined || state !== "ready") return undefined;
    return describeUncopied(name, backend, this.#directory.root, this.#splits.copiedThrough(backend));
  }
}

function combineSearchMarks(all: readonly SearchMarkStatus[]): SearchMarkStatus {
  const ages = all.flatMap(({ ageMs }) => ageMs ?? []);
  return {
    ageMs: ages.length === 0 ? undefined : Math.max(...ages),
    awaitedWriters: all.flatMap(({ awaitedWriters }) => awaitedWriters),
  };
}

function combineDemotions(all: readonly PeerStatus["demotion"][]): PeerStatus["demotion"] {
  if (all.every((one) => one === undefined)) return undefined;
  return { state: overallState(all), peers: all.flatMap((one) => one?.peers ?? []) };
}

function troubleOf({ state, links }: PeerStatus): string | undefined {
  if (state === "read-only") return "the disk is full, so writes are refused";
  if (links.some((link) => link.state === "open")) return undefined;
  // Unlike an outage, this does not heal by itself.
  const refusal = links.find(({ trouble }) => trouble?.code === "YARROW_CREDENTIAL_REFUSED")?.trouble;
  if (state !== "joining") return refusal && `it is not replicating, because its links are refused: ${refusal.detail}`;
  const cause = links.find(({ trouble }) => trouble !== undefined)?.trouble?.detail;
  const remedy = "to serve without its documents, run `yarrow link skip-sync`";
  return cause === undefined ? undefined : `no peer can be reached for the initial sync: ${cause}; ${remedy}`;
}

function summarize(name: string, space: Space | "away", status: PeerStatus | undefined): SpaceStatus {
  const { closed, failure } = space === "away" ? { closed: false, failure: undefined } : space;
  const open = status?.links.filter(({ state }) => state === "open") ?? [];
  const stopped = space === "away" ? "away" : failure === undefined ? "starting" : "failed";
  return {
    name,
    state: status === undefined || status.state === "closing" ? stopped : status.state,
    closed,
    configuredRole: space === "away" ? undefined : space.role,
    failure: status === undefined ? failure : undefined,
    role: status?.role,
    peerId: status?.peerId,
    clusterId: status?.clusterId,
    root: status?.root,
    documents: status?.documents.alive ?? 0,
    conflicts: status?.conflicts ?? 0,
    bytes: status?.store.bytes ?? 0,
    sessions: status?.sessions ?? 0,
    links: open.length,
    equalLinks: open.filter(({ equal }) => equal).length,
    downLinks: status?.links.filter(isDown).length ?? 0,
  };
}

function isDown({ state, trouble, via, lastSeenMs = 0 }: PeerStatus["links"][number]): boolean {
  return state !== "open" && state !== "paused" && (trouble !== undefined || lastSeenMs > 0) && via === undefined;
}
