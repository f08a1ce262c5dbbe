/** The table of peers, with its search field, sortable columns and pages. */
import { element } from "@yarrow/ui/element";
import { count, formatBytes, formatDuration, formatNumber } from "./format.ts";
import { formatLag, LINK_STATES } from "./links.ts";
import type { LinkView } from "./links.ts";
import { isSortColumn, selectPeers } from "./peer-rows.ts";
import type { PeerRow, Selection } from "./peer-rows.ts";
import { badge, table } from "./render.ts";
import type { Child } from "./render.ts";
import type { Health } from "./status.ts";

/** Rows on a page. The table is redrawn several times a second. */
const PAGE_ROWS = 25;
const COLUMNS = ["Peer", "State", "Health", "Lag", "Round trip", "Version", "Address", "Traffic", "Last equal"];
const UNSEARCHED: Selection = { search: "", column: "State", isReversed: false };

export class PeerList {
  #selection = UNSEARCHED;
  #page = 0;

  /** Listens on `container`, because a redraw reuses the elements in it. */
  constructor(container: HTMLElement, redraw: () => void) {
    const select = (change: Partial<Selection>): void => {
      this.#selection = { ...this.#selection, ...change };
      this.#page = 0;
      redraw();
    };
    container.addEventListener("input", ({ target }) => {
      if (target instanceof HTMLInputElement && target.id === "peer-search") select({ search: target.value });
    });
    container.addEventListener("click", ({ target }) => {
      const { sort, page } = (target instanceof Element && target.closest("button")?.dataset) || {};
      const { column, isReversed } = this.#selection;
      if (isSortColumn(sort)) return select({ column: sort, isReversed: sort === column && !isReversed });
      if (page === undefined) return;
      this.#page = Number(page);
      redraw();
    });
  }

  clear(): void {
    this.#selection = UNSEARCHED;
    this.#page = 0;
  }

  draw(all: readonly PeerRow[]): HTMLElement {
    const rows = selectPeers(all, this.#selection);
    const lastPage = Math.max(0, Math.ceil(rows.length / PAGE_ROWS) - 1);
    const page = Math.max(0, Math.min(this.#page, lastPage));
    const shown = rows.slice(page * PAGE_ROWS, (page + 1) * PAGE_ROWS);
    const whole = table("Links", COLUMNS, shown.map(drawRow));
    for (const heading of whole.querySelectorAll("thead th")) this.#makeSortable(heading);
    const search = element("input", {
      class: "field",
      id: "peer-search",
      type: "search",
      "aria-label": "Search peers",
      placeholder: "Search by name, state or problem",
      autocomplete: "off",
      spellcheck: "false",
      value: this.#selection.search,
    });
    const range =
      lastPage === 0
        ? ""
        : `${formatNumber(page * PAGE_ROWS + 1)}–${formatNumber(page * PAGE_ROWS + shown.length)} of `;
    const turn = (label: string, to: number): HTMLElement =>
      element("button", { class: "button", "data-page": to, "aria-disabled": String(to < 0 || to > lastPage) }, label);
    const tools = element(
      "div",
      { class: "row peer-tools" },
      search,
      element("p", { class: "hint", role: "status" }, range + count(rows.length, "peer")),
      ...(lastPage === 0 ? [] : [turn("Previous", page - 1), turn("Next", page + 1)]),
    );
    return element("div", { class: "peer-list" }, tools, whole);
  }

  #makeSortable(heading: Element): void {
    const title = heading.textContent;
    if (!isSortColumn(title)) return;
    const { column, isReversed } = this.#selection;
    if (title === column) heading.setAttribute("aria-sort", isReversed ? "descending" : "ascending");
    heading.replaceChildren(element("button", { "data-sort": title }, title));
  }
}

function drawRow({ peerId, name, state, awayMs, health, through, view }: PeerRow): HTMLElement {
  const { label, tone, isUp } = LINK_STATES[state];
  const { documents = 0, total = 0 } = view?.link.catchUp ?? {};
  const progress = isUp && total > 0 ? ` ${Math.min(100, Math.floor((100 * documents) / total))} %` : "";
  const address = through === undefined ? (view?.link.url ?? "incoming") : `through ${through}`;
  const [lag, roundTrip, version, traffic, lastEqual] = view === undefined ? [] : drawMeasures(view);
  const cells = [
    withHint(badge(tone, label + progress), awayMs === null ? "" : `for ${formatDuration(awayMs)}`),
    health === null ? "–" : drawHealth(health, state === "down"),
    lag,
    roundTrip,
    version,
    element("code", { class: "hint" }, address),
    traffic,
    lastEqual,
  ];
  return element(
    "tr",
    { "data-peer": peerId ?? "", "data-state": state },
    element("th", { scope: "row" }, element("code", {}, peerId === null ? "unknown" : name)),
    ...cells.map((cell) => element("td", {}, cell ?? "–")),
  );
}

function drawMeasures(view: LinkView): Child[] {
  const { link, state, version } = view;
  const { isUp } = LINK_STATES[state];
  return [
    withHint(formatLag(view), isUp && link.metered ? "metered" : ""),
    isUp && link.rttMs !== null ? formatDuration(link.rttMs) : "–",
    withHint(version || "–", link.role ?? ""),
    element(
      "div",
      {},
      `${formatBytes(link.sentBytes)} sent`,
      element("br", {}),
      `${formatBytes(link.receivedBytes)} received`,
    ),
    link.lastEqualMs === null ? "–" : `${formatDuration(link.lastEqualMs)} ago`,
  ];
}

function drawHealth(health: Health, isDown: boolean): Child {
  const { state, problems, freePercent, repairs, quarantined, appVersion } = health;
  const words = [...(state === "ready" ? [] : [state]), ...problems];
  const figures = [
    ...(appVersion ? [`app\u00a0${appVersion}`] : []),
    ...(freePercent === null ? [] : [`${freePercent}\u00a0% free`]),
    ...(repairs > 0 ? [count(repairs, "repair")] : []),
    ...(quarantined > 0 ? [`${formatNumber(quarantined)} quarantined`] : []),
  ];
  return withHint(
    words.length === 0 ? (isDown ? "Was ready" : "Ready") : element("strong", { class: "error" }, words.join(", ")),
    figures.join(", "),
  );
}

function withHint(main: Child, hint: string): Child {
  return hint === "" ? main : element("div", {}, main, element("div", { class: "hint" }, hint));
}
