/** The space selector, and the overview's table of spaces. */
import { byId, element } from "@yarrow/ui/element";
import { formatBytes, formatNumber } from "./format.ts";
import { readSpace, spaceHref } from "./location.ts";
import { badge, render, table } from "./render.ts";
import type { Space, Status, Tone } from "./status.ts";

const UNLISTED = "_unlisted";

const STATES: Readonly<Record<Space["state"], readonly [label: string, tone: Tone | "neutral"]>> = {
  starting: ["Starting", "warning"],
  joining: ["Initial sync", "warning"],
  ready: ["Ready", "good"],
  "read-only": ["Disk full", "bad"],
  failed: ["Failed", "bad"],
  away: ["Away", "neutral"],
};

/** Calls `onChange` when the user has chosen another space, with the selector, a link or the Back button. */
export function startSpaceChoice(onChange: () => void): void {
  let current = readSpace();
  const check = (): void => {
    if (readSpace() === current) return;
    current = readSpace();
    onChange();
  };
  // Loading the page again would sign the user out.
  const go = (href: string): void => {
    history.pushState(null, "", href);
    check();
  };
  addEventListener("popstate", check);
  selector().addEventListener("change", () => go(spaceHref(selector().value || undefined)));
  byId("report").addEventListener("click", (event) => {
    const link = (event.target as Element).closest<HTMLAnchorElement>("a[data-space]");
    if (link === null || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    go(link.href);
    byId("main").focus();
  });
}

/** The space that holds a folder, for a request that has no prefix from which the peer could tell. */
export function spaceOfFolder(folder: string): string | undefined {
  const hosted = Array.from(selector().options, ({ value }) => value).filter(Boolean);
  const candidates = folder === "" ? [] : [folder.split("/")[0] ?? "", UNLISTED];
  return readSpace() ?? candidates.find((name) => hosted.includes(name));
}

/** Updates the selector, which is hidden on a peer without spaces. */
export function showSpaceChoice({ spaces, clusterId, filling }: Status): void {
  const select = selector();
  const current = readSpace();
  const hosted = (spaces ?? []).filter(({ state }) => state !== "away").map(({ name }) => name);
  if (hosted.length > 0 && (clusterId !== null || filling !== null)) hosted.unshift(UNLISTED);
  const names = current === undefined || hosted.includes(current) ? hosted : [current, ...hosted];
  const options = names.map((name) =>
    element("option", { value: name }, name === UNLISTED ? "Unlisted documents" : name),
  );
  select.hidden = spaces === null && current === undefined;
  render(select, element("option", { value: "" }, "All spaces"), ...options);
  if (select.value !== (current ?? "")) select.value = current ?? "";
}

/** Spaces that are hosted elsewhere come last. */
export function drawSpaces(spaces: readonly Space[]): HTMLElement {
  const rows = spaces.toSorted((a, b) => Number(a.state === "away") - Number(b.state === "away")).map(drawSpace);
  return table("Spaces", ["Space", "State", "Role", "Documents", "Storage", "Sessions", "Links"], rows);
}

function drawSpace(space: Space): HTMLElement {
  const { name, state, closed, role, documents, bytes, sessions, links, equalLinks, downLinks } = space;
  const [label, tone] = STATES[state];
  const open = links === 0 ? "None" : `${links} open, ${equalLinks} in sync`;
  const linked = downLinks === 0 ? open : `${links} open, ${downLinks} down`;
  const figures =
    role === null
      ? Array.from({ length: 5 }, () => "–")
      : [role, formatNumber(documents), formatBytes(bytes), formatNumber(sessions), linked];
  const title = role === null ? name : element("a", { href: spaceHref(name), "data-space": name }, name);
  return element(
    "tr",
    { "data-space": name, "data-state": state },
    element("th", { scope: "row" }, title),
    element("td", {}, badge(tone, label), ...(closed ? [" ", badge("warning", "Closed")] : [])),
    ...figures.map((cell) => element("td", {}, cell)),
  );
}

function selector(): HTMLSelectElement {
  return byId("space") as HTMLSelectElement;
}
