/**
 * Polls the peer's status while the page is visible. Each round also asks the peer to ping its links, because the
 * regular heartbeat takes 15 seconds to reveal a link that drops packets silently.
 */
import { ApiError, ask } from "./api.ts";
import { readSpace } from "./location.ts";
import type { Status } from "./status.ts";

const POLL_MS = 300;
/** The pause grows with the status, so that an office with a thousand sites is asked every three seconds. */
const POLL_MS_PER_LINK = 3;
const RETRY_MS = 1_000;
/** After this time the peer is reported as unreachable, but the request goes on, in case the peer is only slow. */
const OVERDUE_MS = 1_500;
const TIMEOUT_MS = 10_000;

export interface Report {
  /** The status of the whole process. */
  readonly peer: Status;
  /** The status of the selected space, or the reason why it has none. */
  readonly space: Status | ApiError | undefined;
}

export interface StatusListener {
  readonly onStatus: (report: Report) => void;
  readonly onUnreachable: (reason: string) => void;
}

export async function pollStatus({ onStatus, onUnreachable }: StatusListener): Promise<never> {
  for (;;) {
    if (document.hidden)
      await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
    const overdue = setTimeout(() => onUnreachable("It is not responding."), OVERDUE_MS);
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const space = readSpace();
    let report: Report | undefined;
    try {
      report = await readReport(space, signal);
    } catch (error) {
      if (error instanceof ApiError) onUnreachable(`Its address returns an error: ${error.message}.`);
      else if (!signal.aborted) onUnreachable("The connection failed.");
    }
    clearTimeout(overdue);
    // The user may have chosen another space meanwhile.
    if (report !== undefined && space === readSpace()) onStatus(report);
    await new Promise((resolve) => setTimeout(resolve, report === undefined ? RETRY_MS : pauseAfter(report)));
  }
}

function pauseAfter({ peer, space }: Report): number {
  const links = peer.links.length + (space === undefined || space instanceof ApiError ? 0 : space.links.length);
  return Math.max(POLL_MS, POLL_MS_PER_LINK * links);
}

async function readReport(name: string | undefined, signal: AbortSignal): Promise<Report> {
  const ofProcess = { query: { space: undefined }, signal };
  const [peer, space] = await Promise.all([
    ask<Status>("status", ofProcess),
    name === undefined ? undefined : ask<Status>("status", { signal }).catch(keepRefusal),
    ask("links/probe", { ...ofProcess, method: "POST" }),
  ]);
  return { peer, space };
}

function keepRefusal(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  throw error;
}
