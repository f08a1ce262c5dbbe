/** The overview: this peer's health, problems, key figures, links and archive. */
import { byId, element } from "@yarrow/ui/element";
import { FingerprintView } from "@yarrow/ui/fingerprint-view";
import { count, formatBytes, formatDuration, formatNumber, formatTime, peerLabel, printable } from "./format.ts";
import { drawLinkMap } from "./link-map.ts";
import { LINK_STATES, LinkTracker } from "./links.ts";
import type { LinkView } from "./links.ts";
import { PeerList } from "./peer-list.ts";
import { listPeers } from "./peer-rows.ts";
import { findProblems } from "./problems.ts";
import type { Problem } from "./problems.ts";
import { badge, render, withCode } from "./render.ts";
import type { Child } from "./render.ts";
import { drawSpaces } from "./spaces.ts";
import type { Archive, Space, Status, Tone } from "./status.ts";

export class Overview {
  #tracker = new LinkTracker();
  #status: Status | undefined;
  readonly #list = new PeerList(byId("report"), () => this.#status && this.show(this.#status));
  readonly #fingerprint = new FingerprintView();
  readonly #set = element("p", { class: "set" }, "All documents", this.#fingerprint.root);

  constructor() {
    byId("health").append(this.#set);
    this.#fingerprint.show(undefined, "unknown");
  }

  show(status: Status): void {
    this.#status = status;
    const links = this.#tracker.update(status);
    const problems = findProblems(status, links);
    const tone = problems[0]?.tone ?? "good";
    const word = problems.length === 0 ? "Healthy" : count(problems.length, "problem");
    const { spaces } = status;
    // A process that keeps no documents outside its spaces has no cluster, links or fingerprint of its own.
    const isReplica = spaces === null || status.clusterId !== null || status.filling !== null;
    this.#showHealth(tone, word, spaces === null ? summarize(links) : summarizeSpaces(spaces));
    this.#set.hidden = spaces !== null;
    const label = peerLabel(status.peerId, status.name);
    render(byId("identity"), element("bdi", { title: label }, printable(status.name) || label), badge(tone, word));
    this.#fingerprint.show(status.root, "");
    render(
      byId("report"),
      element("ul", { class: "problems", "aria-label": "Problems" }, ...problems.map(drawProblem)),
      drawFigures(status, links),
      ...(spaces === null ? [] : [card("Spaces", "", drawSpaces(spaces))]),
      ...(isReplica
        ? [
            drawLinks(status, links, this.#list.draw(listPeers(status, links))),
            element("div", { class: "pair" }, drawArchive(status.archive), drawPeer(status)),
          ]
        : []),
    );
  }

  /** Removes the figures and links of the previous space. */
  clear(): void {
    this.#tracker = new LinkTracker();
    this.#status = undefined;
    this.#list.clear();
    this.#fingerprint.show(undefined, "unknown");
    this.#showHealth("unknown", "Loading", "");
    render(byId("report"));
  }

  showUnreachable(): void {
    // A redraw would show the old status as current.
    this.#status = undefined;
    this.#showHealth("unknown", "Health unknown", "The figures below are out of date.");
    render(byId("identity"), ...byId("identity").querySelectorAll("bdi"), badge("bad", "Unreachable"));
  }

  #showHealth(tone: Tone | "unknown", word: string, summary: string): void {
    byId("health").dataset["tone"] = tone;
    render(byId("verdict"), element("strong", {}, `${word}.`), ` ${summary}`);
  }
}

/** It does not mention lag, because screen readers announce every change of this sentence. */
function summarize(links: readonly LinkView[]): string {
  if (links.length === 0) return "This peer is running on its own.";
  const up = countUp(links);
  return `This peer is linked with ${up === links.length ? "" : `${up} of `}${count(links.length, "other peer")}.`;
}

function summarizeSpaces(spaces: readonly Space[]): string {
  return `This peer hosts ${count(spaces.filter(({ state }) => state !== "away").length, "space")}.`;
}

function countUp(links: readonly LinkView[]): number {
  return links.filter(({ state }) => LINK_STATES[state].isUp).length;
}

function drawProblem({ tone, title, detail, remedy }: Problem): HTMLElement {
  return element(
    "li",
    { class: "card", "data-tone": tone },
    element("div", {}, element("h2", {}, title), element("p", { class: "detail" }, detail)),
    element("div", {}, element("h3", {}, "What to do"), element("p", {}, ...withCode(remedy))),
  );
}

function drawFigures({ documents, sessions, store, spaces }: Status, links: readonly LinkView[]): HTMLElement {
  const lags = links.flatMap(({ lagMs }) => lagMs ?? []);
  const lag = lags.length === 0 ? "lag not known" : `highest lag ${formatDuration(Math.max(...lags))}`;
  const pending = documents.pending === 0 ? "" : `, ${formatNumber(documents.pending)} waiting for changes`;
  const figures = [
    ["Documents", formatNumber(documents.alive), `${formatNumber(documents.deleted)} deleted${pending}`],
    ["Sessions", formatNumber(sessions), "open on this peer"],
    spaces === null
      ? [
          "Links up",
          `${formatNumber(countUp(links))} of ${formatNumber(links.length)}`,
          links.length === 0 ? "no other peers" : lag,
        ]
      : countSpaces(spaces),
    ["Storage", formatBytes(store.bytes), count(store.logRows, "stored change")],
  ] as const;
  const tiles = figures.map(([name, value, more]) =>
    element(
      "div",
      { class: "card" },
      element("dt", {}, name),
      element("dd", {}, value),
      element("dd", { class: "hint" }, more),
    ),
  );
  return element("dl", { class: "figures" }, ...tiles);
}

function countSpaces(spaces: readonly Space[]): readonly [string, string, string] {
  const [ready, away] = ["ready", "away"].map((wanted) => spaces.filter(({ state }) => state === wanted).length);
  return ["Spaces ready", `${ready} of ${spaces.length - away!}`, `${away} hosted elsewhere`];
}

function drawLinks(status: Status, links: readonly LinkView[], list: HTMLElement): HTMLElement {
  if (links.length === 0)
    return card(
      "Links",
      "",
      element(
        "p",
        { class: "hint" },
        ...withCode("No other peer is known. To replicate, start one with `--peer` and this peer's address."),
      ),
    );
  const note = element("span", { class: "hint" }, "Lag is an upper bound");
  return card("Links", note, element("div", { class: "links" }, drawLinkMap(status, links), list));
}

function drawArchive(archive: Archive | null): HTMLElement {
  if (archive === null) {
    const advice =
      "Start this peer with `--archive URL` to copy every change to a folder or an S3 bucket, for point-in-time recovery.";
    return card("Archive", badge("neutral", "Off"), element("p", { class: "hint" }, ...withCode(advice)));
  }
  const { url, behindMs, waitingRows, isComplete, written, failure } = archive;
  const rows: [string, Child][] = [
    ["Location", element("code", {}, url)],
    ["Lag", formatDuration(behindMs)],
    ["Waiting", count(waitingRows, "change")],
    ["Full copy", isComplete ? "Complete" : "Older content is not archived yet"],
    ["Since startup", `${count(written.objects, "object")}, ${formatBytes(written.bytes)}`],
  ];
  if (failure !== null) rows.push(["Error", element("span", { class: "error" }, failure)]);
  return card("Archive", archiveBadge(archive), facts(rows));
}

function archiveBadge({ failure, isComplete, waitingRows }: Archive): HTMLElement {
  if (failure !== null) return badge("bad", "Failing");
  if (!isComplete) return badge("warning", "Incomplete");
  return badge("good", waitingRows > 0 ? "Uploading" : "Up to date");
}

function drawPeer(status: Status): HTMLElement {
  const { peerId, name, version, appVersion, role, url, clusterId, store, copies, backup, signInKeys } = status;
  const replicas = copies.state === "off" ? "" : `, and on ${count(copies.wanted, "other peer")}`;
  const lastBackup = backup.last === null ? "None since startup" : formatTime(backup.last.takenMs);
  return card(
    "This peer",
    badge("neutral", `${role}, version ${version}`),
    facts([
      ["Name", printable(name)],
      ["App version", appVersion === null ? "Not set" : printable(appVersion)],
      ["Peer id", element("code", {}, peerId)],
      ["Cluster", clusterId === null ? "Not joined yet" : element("code", {}, clusterId)],
      ["Address", url === null ? "Not listening" : element("code", {}, url)],
      ["Authentication", signInKeys === null ? "Off" : "On"],
      ["Durability", `${store.synchronous === "full" ? "Full" : "Normal"}${replicas}`],
      ["Last backup", backup.running === null ? lastBackup : "In progress"],
    ]),
  );
}

function card(title: string, aside: Child, body: Child): HTMLElement {
  const header = element("header", { class: "row" }, element("h2", {}, title), aside);
  return element("section", { class: "card", "data-card": title, "data-key": title }, header, body);
}

function facts(rows: readonly (readonly [string, Child])[]): HTMLElement {
  return element(
    "dl",
    { class: "facts" },
    ...rows.flatMap(([name, value]) => [element("dt", {}, name), element("dd", {}, value)]),
  );
}
