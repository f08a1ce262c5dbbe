/** Routes authorized HTTP requests, and the bridge, to spaces. */
import type { IncomingMessage } from "node:http";
import { YarrowError } from "@yarrow/protocol";
import type { Peer } from "../api/peer.ts";
import { answerJson, answerPlainly, targetOf } from "../base/http-messages.ts";
import { spaceOf } from "../base/space-name.ts";
import type { BridgeUpgrade } from "../http/control-server.ts";
import { errorBody } from "../http/error-reply.ts";
import type { SourceRouter } from "../http/respond.ts";
import { ROUTES } from "../http/route-list.ts";
import type { Route, Scope, Sources } from "../http/route.ts";
import type { Audience, Directory } from "./directory.ts";
import { listAcrossSpaces } from "./list-documents.ts";

/** All that the routes in {@link OF_THE_PROCESS} use. */
interface ProcessSources extends Pick<Sources, "metrics" | "log" | "probeLinks" | "consoleUrl" | "stop"> {
  readonly peer: Pick<Peer, "status">;
}

/** Routes that concern the whole process unless they name a space. */
const OF_THE_PROCESS: ReadonlySet<unknown> = new Set([
  ROUTES["GET /alive"],
  ROUTES["GET /status"],
  ROUTES["GET /metrics"],
  ROUTES["GET /openapi.json"],
  ROUTES["POST /links/probe"],
  ROUTES["POST /console-url"],
  ROUTES["POST /stop"],
]);

export interface HttpRouterParts {
  readonly directory: Directory;
  readonly process: ProcessSources;
  readonly audience: Audience;
  /** Set if the endpoint serves only this space. */
  readonly within: string | undefined;
}

export function createHttpRouter({ directory, process, audience, within }: HttpRouterParts): SourceRouter {
  const select = (route: Route, { name, prefix = "" }: Scope, spaces: readonly string[]): Sources => {
    const space = onlySpace(within, spaces);
    if (space === undefined && OF_THE_PROCESS.has(route))
      return { ...process, synced: async () => undefined } as Sources;
    if (space === undefined && route === (ROUTES["GET /documents"] as unknown) && spaceOf(prefix) === undefined)
      return listingSources(directory, audience);
    if (name === undefined) return directory.ofPrefix(prefix, space, audience).sources;
    if (route.right !== "operate") return directory.ofName(name, space, audience).sources;
    // The name of a backup or of a quarantined document need not lie in its space.
    return directory.ofPrefix(space === undefined ? name : "", space, audience).sources;
  };
  return { log: process.log, select };
}

/** A bridge runs for one space, which it names with `?space=`, or for the root set. */
export function createBridgeRouter(directory: Directory, within: string | undefined): BridgeUpgrade {
  const find = (request: IncomingMessage): BridgeUpgrade =>
    directory.ofPrefix("", onlySpace(within, targetOf(request).search.getAll("space")), "operator").bridge;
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

/** All that `GET /documents` uses. */
function listingSources(directory: Directory, audience: Audience): Sources {
  const peer: Pick<Peer, "documents"> = {
    documents: (options) => listAcrossSpaces(directory, audience, options),
  };
  const synced = async (): Promise<void> => {
    await Promise.all(directory.running(audience).map(({ sources }) => sources.synced()));
  };
  return { peer, synced } as Sources;
}
