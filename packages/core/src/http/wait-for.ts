/** Read-your-writes over HTTP. Every read of documents takes a consistency token as `waitFor`, and waits for that write. */
import type { Peer } from "../api/peer.ts";
import { WAIT_TIMEOUT_MS } from "../base/limits.ts";
import { documentOfToken } from "../documents/fresh-reads.ts";
import { operationOfRoute } from "../scopes/operations.ts";
import { HttpError } from "./error-reply.ts";
import { text, waiting } from "./route.ts";
import type { RequestContext } from "./route.ts";

export interface Wait {
  readonly token: string;
  readonly timeoutMs: number;
}

/** A route declares one of these only if its handler needs it too. */
export const waitQuery = {
  waitFor: text().describe("A consistency token. Wait until this peer has that write.").optional(),
  timeoutMs: waiting.describe(`With \`waitFor\`: how long to wait. Default ${WAIT_TIMEOUT_MS}.`).optional(),
};

const POSTED_READS = new Set(["POST /query", "POST /records/find"]);

/** `key` is a route's method and path. */
export function takesWaitFor(key: string): boolean {
  const { scope } = operationOfRoute(key);
  return POSTED_READS.has(key) || (key.startsWith("GET ") && (scope === "name" || scope === "prefix"));
}

/** Returns the wait that a read asks for, and removes its parameters from `search` unless the route declares them. */
export function takeWait(search: URLSearchParams, declared: readonly string[]): Wait | undefined {
  const take = (name: string): string | undefined => {
    const [value, ...more] = search.getAll(name);
    if (more.length > 0) throw new HttpError(400, `${name} is given more than once`);
    if (!declared.includes(name)) search.delete(name);
    return value;
  };
  const token = take("waitFor");
  // A route without parameters ignores them, also those of a wait that was not asked for.
  if (token === undefined && declared.length === 0) return undefined;
  const timeout = take("timeoutMs");
  const parsed = waitQuery.timeoutMs.safeParse(timeout);
  if (!parsed.success) throw new HttpError(400, `timeoutMs ${parsed.error.issues[0]?.message}, not "${timeout}"`);
  return token === undefined ? undefined : { token, timeoutMs: parsed.data ?? WAIT_TIMEOUT_MS };
}

/**
 * Waits for the write that a consistency token identifies. Anyone can construct a token for any name, and the wait
 * reveals whether that document exists, so the caller must be allowed to read the token's document. Call it before the
 * `load` hook, because the write may be about to create the document.
 */
export async function waitForWrite(
  peer: Pick<Peer, "waitFor">,
  { name, demand, signal }: Pick<RequestContext<unknown, unknown>, "name" | "demand" | "signal">,
  { token, timeoutMs }: Wait,
): Promise<void> {
  const written = documentOfToken(token);
  if (written !== undefined && written !== name) await demand("read", { name: written });
  await peer.waitFor(token, { timeoutMs, signal });
}
