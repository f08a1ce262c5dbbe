/** Turns a status into a list of problems, each with its remedy. Backticks in a remedy mark code. */
import { isProblemPart, PROBLEMS } from "@yarrow/protocol";
import { count, formatDuration, formatNumber, formatTime, peerLabel } from "./format.ts";
import type { LinkView } from "./links.ts";
import { isUnwell, listPeers } from "./peer-rows.ts";
import type { PeerRow } from "./peer-rows.ts";
import type { Status } from "./status.ts";

export interface Problem {
  readonly tone: "warning" | "bad";
  readonly title: string;
  readonly detail: string;
  readonly remedy: string;
}

/** An acknowledgement that takes this long is no longer explained by a slow link. */
const COPIES_OVERDUE_MS = 3_000;
const LAG_HIGH_MS = 60_000;
/** Peers that one entry names. The table has the others. */
const NAMED_MAX = 5;

/** The most serious problems come first. */
export function findProblems(status: Status, links: readonly LinkView[]): Problem[] {
  const reported = status.problems.map(({ part, detail, sinceMs }) => {
    // An application can add problems of its own.
    const unknown = { title: `Problem with ${part}`, remedy: "Check the peer's log for the cause." };
    const { title, remedy } = isProblemPart(part) ? PROBLEMS[part] : unknown;
    return (part === "limit" ? warning : bad)(title, `Since ${formatTime(sinceMs)}: ${detail}`, remedy);
  });
  const all = [
    ...storageProblems(status),
    ...reported,
    ...clusterProblems(status),
    ...linkProblems(status, links),
    ...siteProblems(listPeers(status, links)),
    ...spaceLinkProblems(status),
  ];
  return all.toSorted((a, b) => Number(b.tone === "bad") - Number(a.tone === "bad"));
}

function* storageProblems({ state, documents, copies, query, problems }: Status): Generator<Problem> {
  if (state === "read-only")
    yield bad(
      "The disk is full",
      "This peer rejects all edits.",
      "Free some space. The peer resumes without a restart.",
    );
  if (state === "closing")
    yield warning(
      "This peer is shutting down",
      "It accepts no new connections.",
      "If this is unexpected, check its log.",
    );
  if (documents.quarantined > 0 && !problems.some(({ part }) => part === "quarantine")) {
    const remedy = "Run `yarrow quarantine list`, and keep a link open so that another peer can repair the damage.";
    yield bad(
      `${count(documents.quarantined, "document")} in quarantine`,
      "Rows are damaged, or an update caused an internal error.",
      remedy,
    );
  }
  if (copies.state === "degraded") {
    const detail = `Edits are acknowledged before they are on ${count(copies.wanted, "other peer")}.`;
    yield bad("Too few replicas are reachable", detail, "Restore the links to the other peers.");
  } else if (copies.waiting.oldestMs > COPIES_OVERDUE_MS) {
    const detail = `${count(copies.waiting.edits, "edit")} waiting, the oldest for ${formatDuration(copies.waiting.oldestMs)}.`;
    yield bad("Edits are waiting for replicas", detail, "Restore the links, or use `--when-missing degrade`.");
  }
  if (query.state === "failing")
    yield bad(
      "The query index cannot be updated",
      "Search and SQL are unavailable.",
      "Check the log, then run `yarrow query --rebuild`.",
    );
}

function* clusterProblems(status: Status): Generator<Problem> {
  const { duplicateIdentity, rolledBack, apart, paused, filling, links, clusterId } = status;
  if (duplicateIdentity)
    yield bad(
      "Two processes have the same peer id",
      "A copied data folder is in use.",
      "Give one of them a new, empty folder.",
    );
  for (const { peerId, behind, here } of rolledBack) {
    const name = links.find((link) => link.peerId === peerId)?.name;
    const title = `${here ? "This peer" : `Peer ${peerLabel(peerId, name)}`} restarted with older data`;
    yield warning(
      title,
      `It was ${count(behind, "change")} behind.`,
      "Keep its links open. It recovers the changes from other peers.",
    );
  }
  if (apart)
    yield warning(
      "This peer is isolated",
      "Its folder is a restored copy, which links with no peer.",
      "Run `yarrow link resume` to rejoin the cluster.",
    );
  else if (paused) yield warning("All links are paused", "This peer is not replicating.", "Run `yarrow link resume`.");
  if (filling !== null) {
    const detail = filling === "searching" ? "No peer with data is linked yet." : "Clients wait until it has finished.";
    const wayOut =
      clusterId === null
        ? "first restart it with its cluster's name in `--cluster`, or without `--peer` to begin a new cluster"
        : "run `yarrow link skip-sync`";
    const remedy = `Check that the links below are up. To serve without the documents, ${wayOut}.`;
    yield warning("The initial sync is in progress", detail, remedy);
  }
}

/** Links with the same problem share one entry, so that a partition does not fill the page. */
function linkProblems({ paused }: Status, links: readonly LinkView[]): Problem[] {
  const groups = new Map<string, { readonly first: Problem; readonly details: string[] }>();
  for (const view of links) {
    const problem = paused ? undefined : linkProblem(view);
    if (problem === undefined) continue;
    const key = `${problem.title} ${problem.remedy}`;
    const group = groups.get(key) ?? { first: problem, details: [] };
    group.details.push(`${view.name}: ${problem.detail}`);
    groups.set(key, group);
  }
  return [...groups.values()].map(({ first, details }) => {
    const title = `${count(details.length, "link")} ${details.length === 1 ? "is" : "are"} ${first.title}`;
    return { ...first, title, detail: listSome(details) };
  });
}

/** The peers that are down themselves already have an entry. */
function* siteProblems(rows: readonly PeerRow[]): Generator<Problem> {
  const details = rows.flatMap(({ name, state, awayMs, health, through, view }) => {
    if (view === undefined && awayMs !== null) return `${name}: away from ${through} for ${formatDuration(awayMs)}`;
    if (state === "down" || !isUnwell(health)) return [];
    return `${name}: ${[...(health!.state === "ready" ? [] : [health!.state]), ...health!.problems].join(", ")}`;
  });
  if (details.length === 0) return;
  yield warning(
    `${count(details.length, "other peer")} ${details.length === 1 ? "needs" : "need"} attention`,
    listSome(details),
    "Look each problem up in the troubleshooting guide. `yarrow status` on that peer gives the cause.",
  );
}

function listSome(lines: readonly string[]): string {
  const more = lines.length > NAMED_MAX ? [`and ${formatNumber(lines.length - NAMED_MAX)} more`] : [];
  return [...lines.slice(0, NAMED_MAX), ...more].join("\n");
}

function* spaceLinkProblems({ spaces }: Status): Generator<Problem> {
  const affected = spaces?.filter(({ downLinks }) => downLinks > 0) ?? [];
  if (affected.length === 0) return;
  yield bad(
    `Links are down in ${count(affected.length, "space")}`,
    affected
      .map(({ name, links, downLinks }) => `${name}: ${downLinks} of ${count(links + downLinks, "link")}`)
      .join("\n"),
    "Choose the space to see the cause. After a move, remove the old peers with `yarrow link forget`.",
  );
}

/** The title completes the sentence "The link is …". */
function linkProblem({ link, state, lagMs }: LinkView): Problem | undefined {
  const check = "Check that the other peer is running and reachable. The link recovers by itself.";
  const closed = link.lastSeenMs ? `last seen ${formatDuration(link.lastSeenMs)} ago` : "the connection was closed";
  if (state === "down") return bad("down", link.trouble?.detail ?? closed, link.trouble?.hint ?? check);
  if (state === "silent") return bad("not responding", `no reply for ${formatDuration(link.unansweredMs ?? 0)}`, check);
  if (state === "connecting") return warning("not connected yet", "waiting for the first response", check);
  if (state === "paused") return warning("paused", "paused by an operator", "Run `yarrow link resume`.");
  if (link.theyHoldMore > 0) {
    const detail = `it has changes to ${count(link.theyHoldMore, "document")} that this writer lacks`;
    const remedy = "Unless another writer has them, run `yarrow promote` on the follower to recover them.";
    return bad("to a follower with newer data", detail, remedy);
  }
  const bandwidth = "Check the link's bandwidth and the other peer's load. `yarrow verify` compares the two peers.";
  if (state === "congested") return warning("congested", "live updates are delayed", bandwidth);
  if (lagMs !== null && lagMs > LAG_HIGH_MS)
    return warning("lagging", `up to ${formatDuration(lagMs)} behind`, bandwidth);
  return undefined;
}

function bad(title: string, detail: string, remedy: string): Problem {
  return { tone: "bad", title, detail, remedy };
}

function warning(title: string, detail: string, remedy: string): Problem {
  return { tone: "warning", title, detail, remedy };
}
