/** Formats a peer's status for the terminal. */
import { hasOnlySpaces } from "../control.ts";
import type { StatusReport } from "../control.ts";
import { bar } from "../terminal/bar.ts";
import { ink, printable } from "../terminal/paint.ts";
import { withName } from "../terminal/peer-name.ts";
import { count, formatBytes, formatDuration, formatNumber } from "../terminal/quantity.ts";
import { formatFacts, formatTable } from "../terminal/table.ts";
import type { Column } from "../terminal/table.ts";
import { formatTroubledSites } from "./sites-view.ts";
import { formatSpaces, SKIP_SYNC } from "./spaces-view.ts";

const LINK_COLUMNS: readonly Column[] = [
  { title: "PEER" },
  { title: "ADDRESS" },
  { title: "ROLE" },
  { title: "LINK" },
  { title: "SETS" },
  { title: "ROUND TRIP", align: "right" },
  { title: "LAG", align: "right" },
];
const HISTORY_COLUMNS: readonly Column[] = ["SENT", "RECEIVED", "LAST EQUAL"].map((title) => ({
  title,
  align: "right",
}));

/** Shown if any linked peer has reported one. */
const APP_VERSION_COLUMN: Column = { title: "APP VERSION" };

/** Shown if any link is encrypted. */
const ENCRYPTED_COLUMN: Column = { title: "ENCRYPTED" };
const ENCRYPTED = { peers: "yes", server: "to its server", none: "no" } as const;

/** Shown if any link has a bandwidth limit. */
const LIMIT_COLUMN: Column = { title: "LIMIT", align: "right" };

const ENDS_APART = "you start it with --peer or --cluster, or run `yarrow link resume`";

/** How many of the most recent merges are shown. */
const MERGES_SHOWN = 5;

const MEMBERS_SHOWN = 16;

/** Formats the whole status, without a trailing newline. */
export function formatStatus(status: StatusReport): string {
  if (!status.spaces) return formatReplica(status);
  return `${hasOnlySpaces(status) ? formatProcess(status) : formatReplica(status)}\n\n${formatSpaces(status.spaces)}`;
}

/** The totals and problems of all spaces. */
function formatProcess(status: StatusReport): string {
  const { name, state, url, documents, sessions, store, problems } = status;
  const facts = formatFacts([
    ["peer", stateInColour(state)],
    ["name", printable(name)],
    ...formatAppVersion(status),
    ["address", url ?? "not listening"],
    ...formatDemotion(status),
    ...formatSearchMark(status),
    ["documents", formatDocuments(documents)],
    ["sessions", String(sessions)],
    ["store", `${formatBytes(store.bytes)}, durability ${store.synchronous}`],
    ...formatDisk(store),
  ]);
  return facts + problems.map(formatProblem).join("");
}

function formatReplica(status: StatusReport): string {
  const { documents, store } = status;
  const facts = formatFacts([
    ["peer", `${ink(status.peerId, "bold")}  ${stateInColour(status.state)}  ${roleOf(status)}`],
    ["name", printable(status.name)],
    ...formatAppVersion(status),
    ["address", status.url ?? "not listening"],
    ...(status.role === "follower" ? ([["writers", formatWriters(status)]] as const) : []),
    ...formatDemotion(status),
    ...formatLag(status),
    ...formatSearchMark(status),
    ["cluster", status.clusterId ?? "not decided yet: it will join the cluster of the first peer it reaches"],
    ...formatMembers(status),
    ...formatPhase(status),
    ...formatCatchUp(status),
    ["fingerprint", `${status.root}  ${ink("of all documents", "dim")}`],
    ...formatMembership(status.membership),
    ["documents", formatDocuments(documents)],
    ["sessions", String(status.sessions)],
    ["store", `${formatBytes(store.bytes)}, ${formatNumber(store.logRows)} log rows, durability ${store.synchronous}`],
    ...formatDisk(store),
    ...(status.copies.state === "off" ? [] : [["copies", formatCopies(status.copies, status.links)] as const]),
    ...formatBackup(status.backup),
    ...formatArchive(status.archive),
    ...status.consumers.map(formatConsumer),
    ...formatQuery(status.query),
    ...(status.background ?? []).map((line) => ["background", printable(line)] as const),
  ]);
  const alarms = alarmsOf(status).map((alarm) => `\n${ink("alarm", "red")}  ${alarm}`);
  const missing = status.problems.map(formatProblem);
  // A writer that differs from this one may have the same changes, and then needs no promotion to send them.
  const mayCatchUp = status.links.some(({ role, equal }) => role === "writer" && !equal);
  const ahead = status.links.filter(({ theyHoldMore }) => theyHoldMore > 0 && !mayCatchUp).map(formatAhead);
  return `${facts}${alarms.join("")}${missing.join("")}${ahead.join("")}\n\n${formatLinks(status)}${formatMerged(status)}`;
}

function formatAppVersion({ appVersion }: StatusReport): (readonly [string, string])[] {
  return appVersion ? [["app version", printable(appVersion)]] : [];
}

function formatDemotion({ demotion }: StatusReport): (readonly [string, string])[] {
  if (!demotion) return [];
  const peers = demotion.peers.map((peer) => `${formatPeer(peer)} ${printable(peer.detail ?? "has confirmed")}`);
  return [["demotion", `${demotion.state}: ${peers.join("; ") || "no peer was linked"}`]];
}

/** Only a follower has a mark. */
export function formatSearchMark({ searchMark }: StatusReport): (readonly [string, string])[] {
  if (typeof searchMark?.ageMs !== "number") return [];
  const { ageMs, awaitedWriters } = searchMark;
  const age = ageMs === 0 ? "all edits are searched" : `${formatDuration(ageMs)} old`;
  const writers = awaitedWriters.map((one) =>
    /^0+$/.test(one.peerId) ? "a rolled-back or unnamed writer" : formatPeer(one),
  );
  return [["mark", writers.length === 0 ? age : `${age}; awaits ${[...new Set(writers)].join(", ")}`]];
}

function formatPeer({ peerId, name }: Pick<StatusReport["links"][number], "peerId" | "name">): string {
  return withName((peerId ?? "").slice(0, 12), name);
}

/** For the parts of a status that give only an id. */
function formatPeerId(peerId: string, links: StatusReport["links"]): string {
  return withName(peerId.slice(0, 12), links.find((link) => link.peerId === peerId)?.name);
}

const FILLING = {
  searching: "no peer with data is linked yet",
  receiving: "receiving documents",
  agreed: "all known peers are new as well",
} as const;

/** A row for isolated mode or the initial sync, if either applies. */
function formatPhase({ apart, clusterId, filling, unsynced }: StatusReport): (readonly [string, string])[] {
  if (apart) return [["apart", `${ink("an isolated copy that links with no peer", "yellow")} until ${ENDS_APART}`]];
  if (filling === null)
    return unsynced ? [["new", "serving before its initial sync, so documents may be missing"]] : [];
  const wayOut =
    clusterId === null
      ? "to serve without the documents, first restart it with its cluster's name in --cluster, or without --peer to begin a new cluster"
      : SKIP_SYNC;
  return [["new", `clients wait for the initial sync; ${FILLING[filling]}; ${wayOut}`]];
}

const AWAITED = { unresolved: "has no DNS record", unlinked: "is not linked", syncing: "is syncing" } as const;

/** One row for each peer that `--catch-up` is waiting for. */
function formatCatchUp({ catchingUp }: StatusReport): (readonly [string, string])[] {
  return (catchingUp?.waitingFor ?? []).map(({ url, address, state }) => [
    "waiting for",
    `${printable(url)}${address === null ? "" : ` at ${address}`}, which ${AWAITED[state]}`,
  ]);
}

/** No row if every peer of the cluster is allowed to link. */
function formatMembers({ publicKey, members }: StatusReport): (readonly [string, string])[] {
  if (members.decidedBy === "nobody") return [];
  if (members.decidedBy === "key") return [["members", "peers with the same key (--key)"]];
  if (members.decidedBy === "list") return [["members", "peers on the list of trusted keys (--trust)"]];
  const named = members.known.map((member) => {
    const name = member.publicKey === publicKey ? "this peer" : member.name;
    return withName(`${member.peerId.slice(0, 12)} ${member.standing}`, name);
  });
  if (named.length === 0) return [["members", `none invited yet; the owner is ${members.owner ?? ""}`]];
  const more = named.length > MEMBERS_SHOWN ? [`${named.length - MEMBERS_SHOWN} more with --json`] : [];
  return [["members", [...named.slice(0, MEMBERS_SHOWN), ...more].join(", ")]];
}

function roleOf({ role, rememberedRole }: StatusReport): string {
  return rememberedRole === null ? role : `${role}, set by command`;
}

function formatWriters({ writers }: StatusReport): string {
  if (writers.length === 0) return ink("none linked", "yellow");
  return writers.map(({ peerId, url }) => printable(url ?? peerId)).join(", ");
}

/** Health check scripts search for the label `missing`. Under another label they would pass without noticing. */
function formatProblem({ part, detail, sinceMs }: StatusReport["problems"][number]): string {
  return `\n${ink("missing", "yellow")}  ${part} since ${formatTime(sinceMs)}: ${printable(detail)}`;
}

function formatAhead({ peerId, name, theyHoldMore }: StatusReport["links"][number]): string {
  const who = formatPeer({ peerId, name });
  const what = `follower ${who} has changes to ${count(theyHoldMore, "document")} that this writer has lost`;
  return `\n${ink("alarm", "red")}  ${what}; run \`yarrow promote\` on the follower to recover them`;
}

/** Lists recent merges of changes from peers that had been disconnected. */
function formatMerged({ merged, links }: StatusReport): string {
  if (merged.length === 0) return "";
  const lines = merged.slice(-MERGES_SHOWN).map(({ peerId, documents, bytes, sinceMs, atMs }) => {
    const what = `${count(documents, "document")}, ${formatBytes(bytes)} from ${formatPeerId(peerId, links)}`;
    const since = sinceMs === null ? "" : `, changed there since ${formatTime(sinceMs)}`;
    return `merged ${formatTime(atMs)}  ${what}${since}`;
  });
  return `\n\n${lines.join("\n")}`;
}

function formatTime(ms: number): string {
  return new Date(ms).toLocaleString("sv");
}

function alarmsOf({ duplicateIdentity, rolledBack, links }: StatusReport): string[] {
  const shared =
    "another running process has this peer id, so a copied data folder is in use; give one of them a new folder";
  const older = rolledBack.map(({ peerId, behind, here }) => {
    const id = formatPeerId(peerId, links);
    const who = here ? "this peer" : `peer ${id}`;
    const than = here ? `peer ${id} last saw there` : "it had before";
    return `${who} restarted with ${count(behind, "change")} fewer than ${than}; it is recovering them from other peers`;
  });
  return duplicateIdentity ? [shared, ...older] : older;
}

/** Formats the links as a table, or as a sentence if there are none, without a trailing newline. */
export function formatLinks({
  links,
  paused,
  apart,
  indirect,
}: Pick<StatusReport, "links" | "paused" | "apart" | "indirect">): string {
  const notice = paused ? `${noticeOf(apart)}\n` : "";
  if (links.length === 0) return `${notice}no links; add one with \`yarrow serve --peer ws://HOST:PORT\``;
  const [limited, encrypted] = [
    links.some(({ limit }) => limit !== null),
    links.some(({ protection }) => protection !== null && protection !== "none"),
  ];
  const hasAppVersions = links.some(({ health }) => health?.appVersion);
  const rows = links.map((link) => [
    link.peerId === null ? ink("unknown", "dim") : formatPeer(link),
    link.url === null ? ink("incoming", "dim") : printable(link.url),
    link.role ?? "",
    formatLinkState(link),
    link.state !== "open" ? "" : link.equal ? ink("equal", "green") : ink("differ", "yellow"),
    link.rttMs === null ? "" : formatDuration(link.rttMs),
    link.lagMs === null ? "" : link.lagMs === 0 ? "none" : formatDuration(link.lagMs),
    ...(hasAppVersions ? [printable(link.health?.appVersion ?? "")] : []),
    ...(encrypted ? [link.protection === null ? "" : ENCRYPTED[link.protection]] : []),
    ...(limited ? [link.limit === null ? "" : `${formatBytes(link.limit)}/s`] : []),
    ...formatHistory(link),
  ]);
  const columns = [
    ...LINK_COLUMNS,
    ...(hasAppVersions ? [APP_VERSION_COLUMN] : []),
    ...(encrypted ? [ENCRYPTED_COLUMN] : []),
    ...(limited ? [LIMIT_COLUMN] : []),
    ...HISTORY_COLUMNS,
  ];
  const table = formatTable(columns, rows);
  const troubled = formatTroubledSites({ links, indirect });
  const sites = troubled === "" ? "" : `\n\n${troubled}`;
  return notice + table + formatIndirect(links, indirect) + formatTroubles(links) + formatCatchUps(links) + sites;
}

function formatHistory({ sentBytes, receivedBytes, lastEqualMs }: StatusReport["links"][number]): string[] {
  const bytes = [sentBytes, receivedBytes].map((amount) => (amount ? formatBytes(amount) : ""));
  return [...bytes, lastEqualMs === null ? "" : `${formatDuration(lastEqualMs)} ago`];
}

function formatIndirect(links: StatusReport["links"], indirect: StatusReport["indirect"]): string {
  const lines = indirect
    .filter(({ lastSeenMs }) => !lastSeenMs)
    .map(({ peerId, name, via, health }) => {
      const peer = name ? formatPeer({ peerId, name }) : formatPeerId(peerId, links);
      const version = health?.appVersion ? `, and has app version ${printable(health.appVersion)}` : "";
      return `${ink("indirect", "green")}  ${peer} is reached through ${formatPeerId(via, links)}${version}`;
    });
  return lines.length === 0 ? "" : `\n\n${lines.join("\n")}`;
}

function formatLinkState({ state, congested, metered, via }: StatusReport["links"][number]): string {
  if (via && state !== "paused") return ink("indirect", "green");
  if (state !== "open") return ink(state, "yellow");
  return congested ? ink("open, congested", "yellow") : ink(metered ? "open, metered" : "open", "green");
}

function noticeOf(apart: boolean): string {
  if (apart) return `${ink("this folder is isolated (apart)", "yellow")}: its links are paused until ${ENDS_APART}`;
  return `${ink("links are paused", "yellow")}; run \`yarrow link resume\` to reconnect`;
}

/** A progress bar for each link over which most documents are being fetched. */
function formatCatchUps(links: StatusReport["links"]): string {
  const lines = links.flatMap(({ peerId, name, catchUp }) => {
    if (catchUp === null) return [];
    const { documents, total, perSecond } = catchUp;
    const share = total > 0 ? Math.min(1, documents / total) : 0;
    const rest = perSecond > 0 ? `, ${formatDuration(((total - documents) / perSecond) * 1_000)} left` : "";
    const what = `${formatNumber(documents)} of ${count(total, "document")}, ${formatNumber(perSecond)} a second${rest}`;
    return [`catching up  ${bar(share)}  ${what}, from ${formatPeer({ peerId, name })}`];
  });
  return lines.length === 0 ? "" : `\n\n${lines.join("\n")}`;
}

/** No row for a full mesh, which the table of links already describes. */
function formatMembership({ mode, peers, active, passive }: StatusReport["membership"]): (readonly [string, string])[] {
  if (mode !== "views") return [];
  const known = `${count(passive, "more peer")} in reserve`;
  return [["view", `${count(active, "link")} in a cluster too large for a full mesh; ${known}, ${peers} known`]];
}

function formatDisk({ freeBytes, totalBytes, uploadBytes }: StatusReport["store"]): [string, string][] {
  const parts = totalBytes ? [`${formatBytes(freeBytes ?? 0)} of ${formatBytes(totalBytes)} free`] : [];
  if (uploadBytes > 0) parts.push(`${formatBytes(uploadBytes)} in unfinished uploads`);
  return parts.length === 0 ? [] : [["disk", parts.join(", ")]];
}

/** The required replica acknowledgements, their state, and the peers that send them. */
function formatCopies(
  { wanted, whenMissing, state, waiting, peers }: StatusReport["copies"],
  links: StatusReport["links"],
): string {
  const how =
    state === "degraded" ? ink("degraded: acknowledging without copies", "red") : `${whenMissing} when missing`;
  const oldest = formatDuration(waiting.oldestMs);
  const waits = waiting.edits === 0 ? "" : `, ${count(waiting.edits, "edit")} waiting, the oldest for ${oldest}`;
  const last = peers.map(({ peerId, agoMs }) => `${formatPeerId(peerId, links)} ${formatDuration(agoMs)} ago`);
  const who = last.length === 0 ? "no acknowledgements yet" : `acknowledged by ${last.join(", ")}`;
  return `${wanted} required, ${how}${waits}; ${who}`;
}

/** No row if this peer has not been backed up. */
function formatBackup({ running, last, lastFailure }: StatusReport["backup"]): (readonly [string, string])[] {
  const words: string[] = [];
  if (running !== null) words.push(`in progress: ${running.stage} ${running.done} of ${running.total}`);
  if (last !== null) {
    const age = formatDuration(Math.max(0, Date.now() - last.takenMs));
    words.push(`${printable(last.file)}, ${formatBytes(last.bytes)}, ${age} old`);
  }
  if (lastFailure !== null) words.push(ink(`the last one failed: ${printable(lastFailure)}`, "red"));
  return words.length === 0 ? [] : [["backup", words.join("; ")]];
}

/** No row if this peer has no archive. */
function formatArchive(archive: StatusReport["archive"]): (readonly [string, string])[] {
  if (archive === null) return [];
  const { url, behindMs, waitingRows, isComplete, failure } = archive;
  const waiting = `${formatDuration(behindMs)} behind, ${count(waitingRows, "log row")} waiting`;
  const words = [printable(url)];
  if (waitingRows > 0) words.push(waiting);
  else if (isComplete && failure === null) words.push("up to date");
  if (!isComplete && failure === null) words.push("older content is still being uploaded");
  if (failure !== null) words.push(ink(printable(failure), "red"));
  return [["archive", words.join("; ")]];
}

function formatConsumer(consumer: StatusReport["consumers"][number]): readonly [string, string] {
  const { group, origin, heldBy, peers, waiting, behindMs, delivered, failure } = consumer;
  const words = [printable(origin ?? group), `${formatNumber(delivered)} delivered here`];
  if (peers > 1) words.push(`shared by ${peers} peers`);
  if (heldBy !== null) words.push(heldBy === "apart" ? "paused while isolated" : "paused during the initial sync");
  words.push(
    waiting === 0 ? "up to date" : `${formatDuration(behindMs)} behind, ${count(waiting, "document")} waiting`,
  );
  if (failure !== null) words.push(ink(printable(failure), "red"));
  return [origin === null ? "consumer" : "webhook", words.join("; ")];
}

/** Shown only while queries cannot be answered. */
function formatQuery({ state, progress }: StatusReport["query"]): (readonly [string, string])[] {
  if (state === "failing")
    return [["queries", ink("the index cannot be updated; the peer's log has the cause", "red")]];
  return state === "building" ? [["queries", `building the index, ${Math.floor((progress ?? 0) * 100)} % done`]] : [];
}

function formatDocuments(documents: StatusReport["documents"]): string {
  const troubled = (value: number, word: string): string[] =>
    value > 0 ? [ink(`${formatNumber(value)} ${word}`, "yellow")] : [];
  return [
    `${formatNumber(documents.alive)} alive`,
    `${formatNumber(documents.deleted)} deleted`,
    ...troubled(documents.pending, "waiting for missing changes"),
    ...troubled(documents.quarantined, "quarantined"),
  ].join(", ");
}

function stateInColour(state: StatusReport["state"]): string {
  if (state === "ready") return ink(state, "green");
  return ink(state, state === "read-only" ? "red" : "yellow");
}

/** The replication lag of this peer if it is a follower, and of its own followers. */
function formatLag({ role, lag, links }: StatusReport): (readonly [string, string])[] {
  const rows: (readonly [string, string])[] = [];
  if (role === "follower") {
    const writers = lag.writers.length === 0 ? "" : ` ${count(lag.writers.length, "writer")}`;
    rows.push(["lag", `${formatBehind(lag)}${writers}`]);
  }
  const followers = links.flatMap(({ peerId, follower }) =>
    follower === null ? [] : [`${printable(peerId ?? "").slice(0, 12)} ${formatBehind(follower)}`],
  );
  if (followers.length > 0) rows.push(["followers", followers.join("\n")]);
  return rows;
}

function formatBehind({ lagMs, updatesBehind }: { lagMs: number | null; updatesBehind: number | null }): string {
  if (lagMs === null) return ink("not known yet", "yellow");
  const updates = updatesBehind === null ? "" : `, ${count(updatesBehind, "update")}`;
  return `at most ${formatDuration(lagMs)}${updates} behind`;
}

/** One line per connection error. Consecutive errors with the same advice share one line of advice. */
function formatTroubles(links: StatusReport["links"]): string {
  const troubled = links.filter(({ trouble }) => trouble !== null);
  const lines = troubled.flatMap(({ url, trouble }, index) => {
    const hint = trouble?.hint ?? null;
    const why = `${ink("no link", "yellow")}  ${printable(url ?? "")}: ${printable(trouble?.detail ?? "")}`;
    const isRepeated = troubled[index + 1]?.trouble?.hint === hint;
    return hint === null || isRepeated ? [why] : [why, `         ${ink(hint, "dim")}`];
  });
  return lines.length === 0 ? "" : `\n\n${lines.join("\n")}`;
}
