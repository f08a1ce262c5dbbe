/** Connects a command to a running peer, through the control socket in its data folder or through its HTTP API. */
import { connectControl, connectUrl, UNLISTED, YarrowError } from "@yarrow/core/command";
import type { ControlClient, ResultOf, StatusReport } from "@yarrow/core/command";

export type { ControlClient, StatusReport } from "@yarrow/core/command";
export type VerifyReport = ResultOf<"POST /verify">;

/** Identifies the peer to connect to. */
export interface PeerTarget {
  readonly data: string;
  /** If set, it is used instead of the folder. */
  readonly url?: string | undefined;
  /** The token for `url`, needed for anything but reading. */
  readonly adminToken?: string | undefined;
  /** The space that requests go to, on a peer that has spaces. */
  readonly space?: string | undefined;
  /** The maximum number of concurrent requests over the control socket (default: 1). */
  readonly atOnce?: number;
}

/**
 * Connects, runs `ask` and disconnects. The signal disconnects early. Errors: YARROW_PEER_NOT_RUNNING, and those that
 * the peer returns.
 */
export async function withPeer<T>(
  target: PeerTarget,
  ask: (peer: ControlClient) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const { data, url, adminToken, atOnce } = target;
  const space = await selectorOf(target);
  await using client =
    url === undefined ? await connectControl(data, atOnce, space) : connectUrl(url, adminToken, space);
  signal?.addEventListener("abort", () => void client.close(), { once: true });
  try {
    return await ask(client);
  } catch (error) {
    if (signal?.aborted === true) throw signal.reason;
    if (!(error instanceof YarrowError) || error.code !== "YARROW_SPACE_REQUIRED") throw error;
    // An access token may not be allowed to read the status.
    const status = await client.ask("GET /status").catch(() => undefined);
    throw spaceRequired(status === undefined ? undefined : replicasOf(status));
  }
}

/** Returns the status of one replica, for commands that act on its links or members. Errors: YARROW_SPACE_REQUIRED. */
export async function replicaStatus(peer: ControlClient, space: string | undefined): Promise<StatusReport> {
  const status = await peer.ask("GET /status");
  if (space === undefined && (hasOnlySpaces(status) || hostedSpaces(status).length > 0))
    throw spaceRequired(replicasOf(status));
  return status;
}

/** What `--space` can select on this peer: the unlisted documents if it keeps any, and the hosted spaces. */
export function replicasOf(status: StatusReport): string[] {
  return [...(hasOnlySpaces(status) ? [] : [UNLISTED]), ...hostedSpaces(status)];
}

/** A peer without spaces rejects `_unlisted`, and answers for those documents if a request names no space. */
async function selectorOf(target: PeerTarget): Promise<string | undefined> {
  if (target.space !== UNLISTED) return target.space;
  const status = await withPeer({ ...target, space: undefined }, (peer) => peer.ask("GET /status")).catch(
    () => undefined,
  );
  return status === undefined || Array.isArray(status.spaces) ? UNLISTED : undefined;
}

/** Whether this is the status of a whole process that keeps no documents outside its spaces. */
export function hasOnlySpaces({ spaces, clusterId, filling }: StatusReport): boolean {
  return Array.isArray(spaces) && clusterId === null && filling === null;
}

/** The names of the spaces that are not away. */
export function hostedSpaces({ spaces }: StatusReport): string[] {
  return (spaces ?? []).filter(({ state }) => state !== "away").map(({ name }) => name);
}

/** Creates the error for a command that needs `--space`. `names` are the choices, if they are known. */
export function spaceRequired(names: readonly string[] | undefined): YarrowError {
  const choices = names === undefined ? "" : ` This peer has ${names.length === 0 ? "none" : names.join(", ")}.`;
  return new YarrowError("YARROW_SPACE_REQUIRED", "this command applies to one space, but none was given", {
    hint: `Choose a space with --space NAME.${choices}`,
  });
}
