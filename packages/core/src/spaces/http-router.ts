/** Routes authorized HTTP requests, and the bridge, to spaces. */
import type { IncomingMessage } from "node:http";
import { YarrowError } from "@yarrow/protocol";
import { answerJson, answerPlainly, targetOf } from "../base/network/http-messages.ts";
import { OPERATIONS } from "../scopes/operations.ts";
import type { Operation } from "../scopes/operations.ts";
import { spaceOf, UNLISTED } from "../scopes/space-name.ts";
import type { BridgeUpgrade } from "../http/control-server.ts";
import { errorBody } from "../http/error-reply.ts";
import type { SourceRouter } from "../http/respond.ts";
import type { Scope } from "../http/route.ts";
import type { HostSources, Sources } from "../http/sources.ts";
import type { Audience, Directory } from "./directory.ts";
import { listAcrossSpaces } from "./list-documents.ts";
import { revokeInSpaces } from "./revoke.ts";

export interface HttpRouterParts {
  readonly directory: Directory;
  readonly process: Omit<HostSources, "revoke" | "replicas" | "usages" | "awaitSync" | "isStalled" | "refusesUsers">;
  readonly started: SourceRouter["started"];
  readonly audience: Audience;
  /** Set if the endpoint serves only this space. */
  readonly within: string | undefined;
}

export function createHttpRouter({ directory, process, started, audience, within }: HttpRouterParts): SourceRouter {
  const refusals = (): (string | undefined)[] =>
    directory.running(audience).map(({ sources }) => sources.refusesUsers());
  // One space that waits for its initial sync must not keep users from revoking in the others.
  const refusalOfAll = (): string | undefined => (refusals().every(Boolean) ? refusals()[0] : undefined);
  const host: HostSources = {
    ...process,
    revoke: (options, revoker) => revokeInSpaces(directory, audience, options, revoker),
    replicas: () => directory.choices.map((space) => directory.ofSpace(space, audience).sources),
    usages: () => directory.running(audience).flatMap(({ sources }) => sources.usages()),
    awaitSync: () => allSynced(directory, audience),
    isStalled: () => directory.running(audience).some(({ sources }) => sources.isStalled()),
    refusesUsers: () => refusals().find(Boolean),
  };
  const selectHost: SourceRouter["selectHost"] = (operation, { name, prefix = "" }, spaces) => {
    if (onlySpace(within, spaces) !== undefined) return undefined;
    // The host finds the replicas of a revocation's token, and says what is wrong with a malformed one.
    const isHostToken = operation.scope === "token" && name === undefined;
    if (operation.scope === "process" || isHostToken)
      return { ...host, awaitSync: async () => undefined, isStalled: () => false, refusesUsers: refusalOfAll };
    if (operation.combine !== undefined) return host;
    if (operation !== OPERATIONS.documents || spaceOf(prefix) !== undefined) return undefined;
    // The host's own method lists for an operator, whose errors name other spaces.
    return { ...host, peer: { ...host.peer, documents: (options) => listAcrossSpaces(directory, audience, options) } };
  };
  const select = (operation: Operation, { name, prefix = "" }: Scope, spaces: readonly string[]): Sources => {
    const space = onlySpace(within, spaces);
    const mayReachOld = audience === "operator" && (space ?? UNLISTED) === UNLISTED;
    const old = mayReachOld ? directory.ofOldCopies(operation, name ?? prefix) : undefined;
    if (old !== undefined) return old.sources;
    switch (operation.scope) {
      case "name":
      case "token":
        return (name === undefined ? directory.ofSpace(space!, audience) : directory.ofName(name, space, audience))
          .sources;
      case "stored-name":
        // A replica may store names from outside its space.
        if (space !== undefined) return directory.ofSpace(space, audience).sources;
        return directory.ofStoredName(name ?? "", space, audience).sources;
      case "prefix":
        return (
          name === undefined ? directory.ofPrefix(prefix, space, audience) : directory.ofName(name, space, audience)
        ).sources;
      case "replica":
      case "process":
        return directory.ofPrefix(prefix, space, audience).sources;
    }
  };
  const lists = (space: string): boolean => directory.listed.has(space) || directory.former.has(space);
  return { log: process.log, started, select, selectHost, lists };
}

/** A bridge runs for one space, which it names with `?space=`, or for the root set. */
export function createBridgeRouter(directory: Directory, within: string | undefined): BridgeUpgrade {
  const find = (request: IncomingMessage): BridgeUpgrade => {
    const space = onlySpace(within, targetOf(request).search.getAll("space"));
    return (space === undefined ? directory.ofRoot("operator") : directory.ofSpace(space, "operator")).bridge;
  };
  return (request, socket, head, answer) => {
    try {
      find(request)(request, socket, head, answer);
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
      const status = error.code === "YARROW_SPACE_UNAVAILABLE" ? 409 : 400;
      answerPlainly(request, socket, (_asked, response) => answerJson(response, status, errorBody(error, false)));
    }
  };
}

/** Errors: YARROW_SPACE_MISMATCH if a request names two spaces. */
function onlySpace(within: string | undefined, named: readonly string[]): string | undefined {
  const [space, other] = new Set(within === undefined ? named : [within, ...named]);
  if (other === undefined) return space;
  const both = [space, other].map((name) => JSON.stringify(name?.slice(0, 80))).join(" and ");
  throw new YarrowError("YARROW_SPACE_MISMATCH", `wrong space: the request is for both ${both}`);
}

async function allSynced(directory: Directory, audience: Audience): Promise<void> {
  await Promise.all(directory.running(audience).map(({ sources }) => sources.awaitSync()));
}
