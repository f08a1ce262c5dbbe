/** The activity view: the busiest documents and users, and the documents closest to a limit. */
import { byId, element } from "@yarrow/ui/element";
import { ask, describeError } from "./api.ts";
import { formatBytes, formatDuration, formatNumber, printable } from "./format.ts";
import { documentHref, readSpace } from "./location.ts";
import { badge, render, table } from "./render.ts";
import type { Child } from "./render.ts";

interface Load {
  readonly share: number;
  readonly opens: number;
  readonly messages: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

interface LimitUsage {
  readonly name: string;
  readonly limit: string;
  readonly used: number;
  readonly max: number;
  readonly unit: "bytes" | "count";
  readonly share: number;
}

/** The response of `GET /top`. */
interface Top {
  readonly windowMs: number;
  readonly documents: readonly (Load & { readonly name: string; readonly commits: number })[];
  readonly users: readonly (Load & { readonly user: string | null; readonly address: string | null })[];
  readonly limits: readonly LimitUsage[];
}

const REFRESH_MS = 2_000;
const WARNING_SHARE = 0.8;
const LOAD_COLUMNS = ["Load", "Opens", "Messages", "Received", "Sent"];
const LIMITS: Readonly<Record<string, string>> = {
  size: "Size",
  pending: "Edits that wait for others",
  versions: "Number of versions",
  "versions-bytes": "Size of all versions",
  "version-size": "Size of a new version",
  authors: "Record of authors",
  clients: "Editing sessions",
  fence: "Editing sessions before a deletion",
};

export class ActivityView {
  #askedMs = Number.NEGATIVE_INFINITY;
  #isAsking = false;

  /** Asks the peer again if the view is visible and its figures are old. */
  async refresh(): Promise<void> {
    if (byId("activity").hidden || this.#isAsking || performance.now() - this.#askedMs < REFRESH_MS) return;
    const space = readSpace();
    this.#isAsking = true;
    const answer = await ask<Top>("top").catch(describeError);
    this.#isAsking = false;
    if (space !== readSpace()) return;
    const hasFailed = typeof answer === "string";
    // After an error the next refresh asks at once, because the user may have signed in.
    if (!hasFailed) this.#askedMs = performance.now();
    render(byId("activity-report"), ...(hasFailed ? [element("p", { class: "error" }, answer)] : draw(answer)));
  }

  /** Removes the figures of the previous space. */
  clear(): void {
    this.#askedMs = Number.NEGATIVE_INFINITY;
    render(byId("activity-report"));
  }
}

function draw({ windowMs, documents, users, limits }: Top): HTMLElement[] {
  const window = `Last ${formatDuration(windowMs)}; the load is an estimate`;
  return [
    drawCard(
      "Busiest documents",
      window,
      ["Document", ...LOAD_COLUMNS, "Commits"],
      documents.map((one) => [drawName(one.name), ...formatLoad(one), formatNumber(one.commits)]),
    ),
    drawCard(
      "Busiest users",
      window,
      ["User", ...LOAD_COLUMNS],
      users.map((one) => [drawUser(one), ...formatLoad(one)]),
    ),
    drawCard(
      "Closest to a limit",
      "A problem is reported at 80 %",
      ["Document", "Full", "Limit", "Used", "Of"],
      limits.map(drawLimit),
    ),
  ];
}

function drawCard(title: string, note: string, columns: readonly string[], rows: readonly Child[][]): HTMLElement {
  const drawn = rows.map(([first = "", ...cells]) =>
    element("tr", {}, element("th", { scope: "row" }, first), ...cells.map((cell) => element("td", {}, cell))),
  );
  return element(
    "section",
    { class: "card", "data-card": title },
    element("header", { class: "row" }, element("h2", {}, title), element("span", { class: "hint" }, note)),
    rows.length === 0 ? element("p", { class: "hint" }, "None.") : table(title, columns, drawn),
  );
}

function drawName(name: string): HTMLElement {
  return element("a", { href: documentHref(name) }, printable(name));
}

function drawUser({ user, address }: Top["users"][number]): Child {
  return user === null ? element("span", { class: "hint" }, `No user, ${address ?? "over HTTP"}`) : printable(user);
}

function drawLimit({ name, limit, used, max, unit, share }: LimitUsage): Child[] {
  const format = unit === "bytes" ? formatBytes : formatNumber;
  const full = share < WARNING_SHARE ? formatShare(share) : badge(share < 1 ? "warning" : "bad", formatShare(share));
  return [drawName(name), full, LIMITS[limit] ?? limit, format(used), format(max)];
}

function formatLoad({ share, opens, messages, receivedBytes, sentBytes }: Load): string[] {
  return [
    formatShare(share),
    formatNumber(opens),
    formatNumber(messages),
    formatBytes(receivedBytes),
    formatBytes(sentBytes),
  ];
}

function formatShare(share: number): string {
  return `${(100 * share).toFixed(1)} %`;
}
