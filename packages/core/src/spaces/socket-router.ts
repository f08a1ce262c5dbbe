/**
 * Routes WebSocket connections to spaces. It presents the sessions of all spaces as one set, so that the process has
 * one session limit and one record of grants, and a Hocuspocus connection can carry documents of several spaces.
 */
import type { IncomingMessage } from "node:http";
import { YarrowError } from "@yarrow/protocol";
import type { SubscriberId } from "@yarrow/replica";
import type { AskingRequest } from "../api/auth.ts";
import type { Grant } from "../auth/authorize.ts";
import { nameFromPath } from "../base/text/document-name.ts";
import { targetOf } from "../base/network/http-messages.ts";
import { spaceNameProblem } from "../scopes/space-name.ts";
import type { ClientRouter, Endpoint, LinkTargets, Place } from "../server/upgrades.ts";
import { backsOff, CLOSE_TRY_LATER, CLOSE_WRONG_SPACE, refusalByDisk } from "../sessions/rejections.ts";
import type { Refusal } from "../sessions/rejections.ts";
import type { SessionSockets } from "../sessions/session-sockets.ts";
import type { Directory } from "./directory.ts";

/** Retrying cannot help after these. A space that is away may be moving, so its clients keep trying. */
const PERMANENT = ["YARROW_SPACE_UNKNOWN", "YARROW_SPACE_MISMATCH", "YARROW_NAME_INVALID"];

/** The answer to a link for a space that is not hosted here. It does not say whether the space is listed. */
const NO_SUCH_SPACE = "No Such Space Is Running Here";
const SPACE_NEEDED = "This Peer Hosts Spaces; End The Address With /SPACE";

export class SocketRouter implements ClientRouter {
  readonly #directory: Directory;
  readonly #sessions = new Map<SubscriberId, { readonly name: string; readonly sockets: SessionSockets }>();

  constructor(directory: Directory) {
    this.#directory = directory;
  }

  locate(request: AskingRequest, via: Place): ReturnType<ClientRouter["locate"]> {
    if (via.name !== undefined) return { name: via.name, space: via.space };
    const { path } = targetOf(request);
    const [, first = "", second = "", ...others] = path.split("/");
    // Next to a root set or in a program's server, an unlisted first segment may be any path of the application.
    const { listed, root } = this.#directory;
    const isSpace = listed.has(first) || (root === undefined && via.endpoint === "listener" && isSpaceName(first));
    // Yarrow's own client appends the full name to its server address, as one encoded segment.
    const isFullName = isSpace && others.length === 0 && backsOff(request) && /%2f/i.test(second);
    return { name: nameFromPath(isFullName ? `/${second}` : path), space: via.space ?? (isSpace ? first : undefined) };
  }

  refusal(name: string, space: string | undefined): Refusal | undefined {
    try {
      return refusalByDisk(this.#directory.ofName(name, space, "client").diskRefusal());
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
      return { code: PERMANENT.includes(error.code) ? CLOSE_WRONG_SPACE : CLOSE_TRY_LATER, reason: error.message };
    }
  }

  /** A link's space is the last segment of its path, so that a proxy may put others before it. */
  readonly linkTargets = (request: IncomingMessage, via: Endpoint): LinkTargets | string | undefined => {
    const { listed, root } = this.#directory;
    const name = via.space ?? targetOf(request).path.split("/").findLast(Boolean) ?? "";
    const space = listed.get(name);
    // A new peer must not conclude from a space that is starting or has failed that there is no data for it.
    if (space !== undefined && space !== "away") return space.backend?.linkTargets(request, via);
    const backend = space === undefined ? root : undefined;
    return backend?.linkTargets(request, via) ?? (name === "" ? SPACE_NEEDED : NO_SUCH_SPACE);
  };

  /** Closes the sessions whose documents have been closed or have moved since they were opened. */
  closeMisplaced(): void {
    for (const [id, { name, sockets }] of [...this.#sessions]) {
      const refusal = this.refusal(name, undefined);
      if (refusal === undefined && this.#directory.find(name)?.sessions === sockets) continue;
      sockets.close(id, CLOSE_TRY_LATER, refusal?.reason ?? "the document has moved to another space");
    }
  }

  /** A session has ended. */
  forget(id: SubscriberId): void {
    this.#sessions.delete(id);
  }

  // The methods of `SessionSockets`.

  get size(): number {
    return this.#sessions.size;
  }

  /** Call it in the same turn in which {@link refusal} has accepted the name. */
  open(...session: Parameters<SessionSockets["open"]>): SubscriberId {
    const [, , name] = session;
    const sockets = this.#directory.ofName(name, undefined, "client").sessions;
    const id = sockets.open(...session);
    this.#sessions.set(id, { name, sockets });
    return id;
  }

  receive(id: SubscriberId, frame: Uint8Array): void {
    this.#sessions.get(id)?.sockets.receive(id, frame);
  }

  end(id: SubscriberId): void {
    this.#sessions.get(id)?.sockets.end(id);
  }

  allow(id: SubscriberId, grant: Grant): void {
    this.#sessions.get(id)?.sockets.allow(id, grant);
  }

  suspend(id: SubscriberId): void {
    this.#sessions.get(id)?.sockets.suspend(id);
  }

  suspendInput(id: SubscriberId): void {
    this.#sessions.get(id)?.sockets.suspendInput(id);
  }

  requestToken(id: SubscriberId, round: number): void {
    this.#sessions.get(id)?.sockets.requestToken(id, round);
  }

  resume(id: SubscriberId): void {
    this.#sessions.get(id)?.sockets.resume(id);
  }

  rejectTooLarge(id: SubscriberId): void {
    this.#sessions.get(id)?.sockets.rejectTooLarge(id);
  }

  close(id: SubscriberId, code: number, reason: string): void {
    this.#sessions.get(id)?.sockets.close(id, code, reason);
  }
}

function isSpaceName(name: string): boolean {
  return spaceNameProblem(name) === undefined;
}
