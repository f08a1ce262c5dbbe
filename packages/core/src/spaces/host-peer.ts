/**
 * The `Peer` of a host. The table of operations says where each method runs: in the replica that its name, prefix or
 * consistency token selects, or in all replicas. A method that can do neither fails with YARROW_SPACE_REQUIRED.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Instant } from "../api/history.ts";
import type { InternalPeer } from "../api/internal.ts";
import type { Peer } from "../api/peer.ts";
import type { SpaceList } from "../api/spaces.ts";
import { nameProblem } from "../base/text/document-name.ts";
import { waitUntilReady } from "../base/concurrency/wait-until-ready.ts";
import { checkTimeout, documentOfToken } from "../documents/fresh-reads.ts";
import { namesOf } from "../features/records/index.ts";
import { revocationTokens } from "../features/revocations/index.ts";
import { listNames, requireAll } from "../scopes/combine.ts";
import type { Outcome } from "../scopes/combine.ts";
import { withOptionChecks } from "../scopes/method-options.ts";
import { callMethod, createRoutedMethods } from "../scopes/operations.ts";
import type { Operation } from "../scopes/operations.ts";
import { spaceOf } from "../scopes/space-name.ts";
import type { Directory } from "./directory.ts";
import type { Host } from "./host.ts";
import { listAcrossSpaces, listPastAcrossSpaces } from "./list-documents.ts";
import { revokeInSpaces, waitForRevocation } from "./revoke.ts";
import type { Plans } from "./space-set.ts";

/** `plan` validates a list. Errors: YARROW_CONFIG_INVALID. */
export function createHostPeer(host: Host, plan: (spaces: SpaceList) => Plans): InternalPeer {
  const { directory } = host;
  const routed = createRoutedMethods((method, operation, args) => {
    const call = (peer: InternalPeer): unknown => callMethod(peer, method, args);
    const isWhole = operation.combine !== undefined && directory.hosted.length > 0;
    return isWhole ? runEverywhere(directory, operation, call) : call(select(directory, operation, args));
  });
  return withOptionChecks({
    ...routed,
    documents: (options = {}) => {
      directory.assertOpen();
      if (spaceOf(options.prefix ?? "") !== undefined) return routed.documents(options);
      return listAcrossSpaces(directory, "operator", options);
    },
    writeRecords: async (records, options) => {
      directory.assertOpen();
      const names = namesOf(records);
      const name = names.find((one) => nameProblem(one) === undefined && directory.find(one)) ?? names[0];
      return name === undefined ? [] : ofName(directory, name).writeRecords(records, options);
    },
    // `changes` checks the prefix, and a space rejects a cursor of another replica.
    cursor: () => directory.ofRoot("operator").peer.cursor(),
    // Each space links under its own peer id and address, so a named link belongs to one of them.
    pauseLinks: async (paused, peer) =>
      peer === undefined ? routed.pauseLinks(paused) : ofPrefix(directory).pauseLinks(paused, peer),
    setRole: async (role) => {
      if (role === "writer") assertNoFollowerByEntry(directory);
      await routed.setRole(role);
    },
    get peerId() {
      return host.peerId;
    },
    get processId() {
      return directory.root?.peer.processId ?? host.processId;
    },
    url: host.url,
    get adminUrl() {
      return host.frontend.adminUrl;
    },
    get metricsUrl() {
      return host.frontend.metricsUrl;
    },
    get role() {
      return host.role;
    },
    status: () => host.status(),
    ready: async ({ timeoutMs = Infinity, signal } = {}) => {
      checkTimeout(timeoutMs);
      await waitUntilReady(host.readiness.awaited, timeoutMs, signal);
    },
    counters: () => host.counters,
    metrics: () => host.frontend.metrics(),
    at: (instant) => pastOf(directory, instant),
    handleUpgrade: (request, socket, head, options) => host.frontend.handleUpgrade(request, socket, head, options),
    handleRequest: (request, response) => host.frontend.handleRequest(request, response),
    fetch: (request) => host.frontend.fetch(request),
    recheck: (user) => host.recheck(user),
    revoke: (options) => revokeInSpaces(directory, "operator", options),
    waitFor: (token, options) =>
      revocationTokens(token).size > 0 ? waitForRevocation(directory, token, options) : routed.waitFor(token, options),
    space: (name) => directory.ofSpace(name, "operator").peer,
    setSpaces: async (spaces) => {
      directory.assertOpen();
      await host.setSpaces(plan(spaces));
    },
    on: (event, listener) => host.listeners.add(event, listener),
    close: () => host.close("owner"),
    [Symbol.asyncDispose]: () => host.close("owner"),
  });
}

function select(directory: Directory, operation: Operation, args: readonly unknown[]): InternalPeer {
  const { scope, optionsAt = 0, takesName } = operation;
  const first = args[0] as string;
  switch (scope) {
    case "name":
      return directory.ofOldCopies(operation, first)?.peer ?? ofName(directory, first);
    case "stored-name":
      return directory.ofStoredName(first, undefined, "operator").peer;
    case "token":
      return ofName(directory, nameOfToken(first));
    case "prefix": {
      const { name, prefix } = (args[optionsAt] ?? {}) as { readonly name?: string; readonly prefix?: string };
      if (takesName && name !== undefined) return ofName(directory, name);
      return directory.ofOldCopies(operation, prefix)?.peer ?? ofPrefix(directory, prefix);
    }
    case "replica":
    case "process":
      return ofPrefix(directory);
  }
}

/** Runs in all replicas at once. One that fails or is not running does not keep the others from doing their part. */
function runEverywhere(
  directory: Directory,
  { combine, isSync }: Operation,
  call: (peer: InternalPeer) => unknown,
): unknown {
  const start = (space: string): Outcome<unknown> => {
    try {
      return { space, value: call(directory.ofSpace(space, "operator").peer) };
    } catch (error) {
      return { space, error };
    }
  };
  const finish = (outcomes: readonly Outcome<unknown>[]): unknown => combine!(requireAll(outcomes as Outcome<never>[]));
  const started = directory.choices.map(start);
  return isSync ? finish(started) : Promise.all(started.map(settle)).then(finish);
}

async function settle(started: Outcome<unknown>): Promise<Outcome<unknown>> {
  const { space } = started;
  try {
    return "value" in started ? { space, value: await started.value } : started;
  } catch (error) {
    return { space, error };
  }
}

/** A failover must not turn a site's read-only copy of a space into a writer. */
function assertNoFollowerByEntry(directory: Directory): void {
  const followers = directory.hosted.filter(({ role }) => role === "follower").map(({ name }) => name);
  if (followers.length === 0) return;
  const why = `the whole peer cannot be promoted, because its settings give the role follower to ${listNames(followers)}`;
  throw directory.spaceRequired("operator", why);
}

/** A relative moment is fixed now, and not when a space is chosen. */
function pastOf(directory: Directory, instant: Instant): ReturnType<Peer["at"]> {
  const at = new Date(typeof instant === "number" && instant < 0 ? Date.now() + instant : instant);
  return {
    at,
    open: async (name, options) => ofName(directory, name).at(at).open(name, options),
    documents: async (options) => {
      directory.assertOpen();
      if (spaceOf(options?.prefix ?? "") === undefined) return listPastAcrossSpaces(directory, at, options);
      return ofPrefix(directory, options?.prefix).at(at).documents(options);
    },
  };
}

function ofName(directory: Directory, name: string): InternalPeer {
  return directory.ofName(name, undefined, "operator").peer;
}

function ofPrefix(directory: Directory, prefix = ""): InternalPeer {
  return directory.ofPrefix(prefix, undefined, "operator").peer;
}

function nameOfToken(token: string): string {
  const name = documentOfToken(token);
  if (name !== undefined) return name;
  throw new YarrowError("YARROW_TOKEN_INVALID", "malformed consistency token", {
    hint: "Pass the token exactly as the write returned it.",
  });
}
