/**
 * The `Peer` of a host. A method that takes a name, a prefix or a consistency token goes to that space. Any other goes
 * to the root set, or fails with YARROW_SPACE_REQUIRED.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Instant } from "../api/history.ts";
import type { Peer } from "../api/peer.ts";
import type { SpaceList } from "../api/spaces.ts";
import { spaceOf } from "../base/space-name.ts";
import { documentOfToken } from "../documents/fresh-reads.ts";
import type { Host } from "./host.ts";
import { listAcrossSpaces } from "./list-documents.ts";
import type { Plans } from "./space-set.ts";

const BY_NAME = [
  "open",
  "show",
  "read",
  "write",
  "seed",
  "delete",
  "erase",
  "importUpdate",
  "importState",
  "copy",
  "rename",
  "history",
  "revert",
  "saveVersion",
  "versions",
  "openVersion",
  "restoreVersion",
  "removeVersion",
  "authors",
] as const;

const OF_ROOT = [
  "query",
  "verify",
  "compact",
  "backup",
  "setRole",
  "waitUntilFresh",
  "pauseLinks",
  "limitLink",
  "forgetPeer",
] as const;

/** `plan` validates a list. Errors: YARROW_CONFIG_INVALID. */
export function createHostPeer(host: Host, plan: (spaces: SpaceList) => Plans): Peer {
  const { directory, frontend } = host;
  const ofName = (name: string): Peer => directory.ofName(name, undefined, "operator").peer;
  const ofPrefix = (prefix = ""): Peer => directory.ofPrefix(prefix, undefined, "operator").peer;
  const assertOpen = (): void => {
    if (directory.isClosed) throw new YarrowError("YARROW_PEER_CLOSED", "the peer is closed");
  };
  return {
    ...forward(BY_NAME, (name) => ofName(name as string)),
    ...forward(OF_ROOT, () => ofPrefix()),
    peerId: host.peerId,
    processId: directory.root?.peer.processId ?? host.processId,
    url: host.url,
    get adminUrl() {
      return frontend.adminUrl;
    },
    get metricsUrl() {
      return frontend.metricsUrl;
    },
    get role() {
      return host.role;
    },
    status: () => host.status(),
    counters: () => host.counters,
    documents: (options = {}) => {
      assertOpen();
      if (spaceOf(options.prefix ?? "") !== undefined) return ofPrefix(options.prefix).documents(options);
      return listAcrossSpaces(directory, "operator", options);
    },
    at: (instant) => pastOf(instant, ofName, ofPrefix),
    search: async (text, options) => ofPrefix(options?.prefix).search(text, options),
    consume: async (group, handler, options) => ofPrefix(options?.prefix).consume(group, handler, options),
    changes: (options) => ofPrefix(options?.prefix).changes(options),
    cursor: () => ofPrefix().cursor(),
    rebuildProjection: () => ofPrefix().rebuildProjection(),
    quarantined: () => ofPrefix().quarantined(),
    release: async (name) => ofPrefix(name).release(name),
    waitFor: async (token, options) => ofName(nameOfToken(token)).waitFor(token, options),
    broadcastStateless: (name, ...rest) => ofName(name).broadcastStateless(name, ...rest),
    handleUpgrade: (request, socket, head, options) => frontend.handleUpgrade(request, socket, head, options),
    handleRequest: (request, response) => frontend.handleRequest(request, response),
    fetch: (request) => frontend.fetch(request),
    recheck: (user) => host.recheck(user),
    space: (name) => directory.ofSpace(name, "operator").peer,
    setSpaces: async (spaces) => {
      assertOpen();
      await host.setSpaces(plan(spaces));
    },
    on: (event, listener) => host.listeners.add(event, listener),
    close: () => host.close("owner"),
    [Symbol.asyncDispose]: () => host.close("owner"),
  };
}

/** Creates asynchronous methods that call the same method of the peer that `find` chooses by the first argument. */
function forward<Method extends keyof Peer>(
  methods: readonly Method[],
  find: (first: unknown) => Peer,
): Pick<Peer, Method> {
  const entries = methods.map((method) => {
    const call = async (...request: unknown[]): Promise<unknown> => {
      const peer = find(request[0]);
      return (peer[method] as (...request: unknown[]) => Promise<unknown>).apply(peer, request);
    };
    return [method, call];
  });
  return Object.fromEntries(entries) as Pick<Peer, Method>;
}

/** A relative moment is fixed now, and not when a space is chosen. */
function pastOf(
  instant: Instant,
  ofName: (name: string) => Peer,
  ofPrefix: (prefix?: string) => Peer,
): ReturnType<Peer["at"]> {
  const at = new Date(typeof instant === "number" && instant < 0 ? Date.now() + instant : instant);
  return {
    at,
    open: async (name, options) => ofName(name).at(at).open(name, options),
    documents: async (options) => ofPrefix(options?.prefix).at(at).documents(options),
  };
}

function nameOfToken(token: string): string {
  const name = documentOfToken(token);
  if (name !== undefined) return name;
  throw new YarrowError("YARROW_TOKEN_INVALID", "malformed consistency token", {
    hint: "Pass the token exactly as the write returned it.",
  });
}
