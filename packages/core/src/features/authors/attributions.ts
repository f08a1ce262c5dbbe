/**
 * Attributions. An attribution says that a user wrote a range of one Yjs client's clocks in a given minute. The
 * attributions of a document are lines of text in its ledger, a companion document, so they replicate and merge like
 * any other text.
 *
 * A line `@SCOPE` gives the scope of the attribution on the next line. A stored attribution may have no such
 * line. A line `~` before both marks a summary.
 *
 * A deletion is attributed as one clock in the scope of its tombstone, where no content can have that clock.
 */
import type { Incarnation } from "@yarrow/protocol";
import { MERGED_LIMITS, authoredSections, scanUpdate } from "@yarrow/replica";
import type { LogRow } from "@yarrow/replica";
import { companionName } from "../../companions/names.ts";

export const LEDGER_ROOT = "claims";
export const MINUTE_MS = 60_000;
const SUMMARY_LINE = "~";

export interface Attribution {
  readonly client: number;
  readonly from: number;
  /** One past the last clock. */
  readonly to: number;
  /** Minutes since 1970, on the clock of the peer that accepted the edit. */
  readonly minute: number;
  readonly user: string;
  /**
   * The incarnation that the attribution is about, because an import can put other text under the same ids in a later
   * one. For a version that a rename brought from an earlier document, it is that document's key and incarnation.
   */
  readonly scope: string | undefined;
  /** Set if it replaces attributions of several minutes, of which `minute` is the latest. */
  readonly isSummary?: boolean;
}

/** An attribution, and the position of its lines in the ledger's text. */
export interface LedgerEntry {
  readonly attribution: Attribution;
  readonly start: number;
  readonly end: number;
}

export function ledgerName(name: string, incarnation: Incarnation): string {
  return companionName(name, incarnation, "authors");
}

/**
 * Adds the attributions that follow from a log row. The peer that authenticated a user makes the attributions for them.
 * A promoted follower makes them in its place, with the source `broadcast`.
 */
export function addAttributionsOf(
  { incarnation, arrivedMs, segments = [], deletedBy }: LogRow,
  attributions: Attribution[],
  wanted: "local" | "broadcast" = "local",
): void {
  const [minute, scope] = [Math.floor(arrivedMs / MINUTE_MS), String(incarnation)];
  if (deletedBy !== undefined && wanted === "local")
    attributions.push({ client: 0, from: 0, to: 1, minute, user: deletedBy, scope });
  for (const { source, principal: user, update } of segments) {
    if (source !== wanted || user === "") continue;
    const scanned = scanUpdate(update, MERGED_LIMITS);
    const authored = authoredSections(scanned);
    // A broadcast may repeat other users' content, which its writer had and this peer lacked.
    if (source === "broadcast" && authored.length > 1) continue;
    // Other peers can name the user of an edit that has only markers and containers by nothing else.
    for (const { client, start, end } of authored.length > 0 ? authored : scanned.sections)
      attributions.push({ client, from: start, to: end, minute, user, scope });
  }
}

/** Joins touching attributions of the same user and minute. The result is sorted by client and clock. */
export function joinAttributions(attributions: readonly Attribution[]): Attribution[] {
  const joined: Attribution[] = [];
  for (const attribution of attributions.toSorted((a, b) => a.client - b.client || a.from - b.from)) {
    const last = joined.at(-1);
    const continues =
      last?.client === attribution.client &&
      attribution.from <= last.to &&
      last.user === attribution.user &&
      last.scope === attribution.scope &&
      last.isSummary === attribution.isSummary &&
      last.minute === attribution.minute;
    if (continues) joined[joined.length - 1] = { ...last, to: Math.max(last.to, attribution.to) };
    else joined.push(attribution);
  }
  return joined;
}

export function formatAttributions(attributions: readonly Attribution[]): string {
  const lines = attributions.map(({ client, from, to, minute, user, scope, isSummary }) => {
    const heading = `${isSummary ? `${SUMMARY_LINE}\n` : ""}${scope === undefined ? "" : `@${scope}\n`}`;
    return `${heading}${JSON.stringify([client, from, to, minute, user])}\n`;
  });
  return lines.join("");
}

export function parseAttributions(text: string): Attribution[] {
  return parseEntries(text).map(({ attribution }) => attribution);
}

/** Skips lines that it does not understand, so that the format can be extended. */
export function parseEntries(text: string): LedgerEntry[] {
  let end = 0;
  return text.split("\n").flatMap((line, index, lines) => {
    end += line.length + 1;
    const match = /^\[(\d{1,16}),(\d{1,10}),(\d{1,10}),(\d{1,10}),(".+")\]$/s.exec(line);
    if (match === null) return [];
    const [client = 0, from = 0, to = 0, minute = 0] = match.slice(1, 5).map(Number);
    const scope = lines[index - 1]?.startsWith("@") ? lines[index - 1]!.slice(1) : undefined;
    const first = scope === undefined ? index : index - 1;
    const isSummary = lines[first - 1] === SUMMARY_LINE;
    const start = lines.slice(isSummary ? first - 1 : first, index + 1).reduce((at, own) => at - own.length - 1, end);
    try {
      const user = JSON.parse(match[5]!) as string;
      const attribution = { client, from, to, minute, scope, user, ...(isSummary && { isSummary }) };
      return from < to ? { attribution, start, end: Math.min(end, text.length) } : [];
    } catch {
      return [];
    }
  });
}
