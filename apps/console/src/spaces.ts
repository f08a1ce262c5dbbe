/** The space selector, and the overview's table of spaces. */
import { byId, element } from "@yarrow/ui/element";
import { formatBytes, formatNumber } from "./format.ts";
import { goTo, readSpace, spaceHref } from "./location.ts";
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

export function startSpaceChoice(): void {
  selector().addEventListener("change", () => goTo(spaceHref(selector().value || undefined)));
  byId("report").addEventListener("click", (event) => {
    const link = (event.target as Element).closest<HTMLAnchorElement>("a[data-space]");
    if (link === null || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    goTo(link.href);
    byId("main").focus();
  });
}

/** The space that holds a folder, for a request that has no prefix from which the peer could tell. */
export function spaceOfFolder(folder: string): string | undefined {
  const hosted = Array.from(selector().options, ({ value }) => value).filter(Boolean);
  const candidates = folder === "" ? [] : [folder.split("/")[0] ?? "", UNLISTED];
  return readSpace() ?? candidates.find((name) => hosted.includes(name));
}

/** The number of open conflicts in each space that has any. A peer without spaces has them under `undefined`. */
export function conflictsBySpace({ spaces, conflicts }: Status): Map<string | undefined, number> {
  if (spaces === null) return new Map([[undefined, conflicts]]);
  const counts = spaces.map((space) => [space.name, space.conflicts] as const);
  const unlisted = counts.reduce((rest, [, count]) => rest - count, conflicts);
  return new Map([...counts, [UNLISTED, unlisted] as const].filter(([, count]) => count > 0));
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
  return table("Spaces", ["Space", "State", "Conflicts", "Role", "Documents", "Storage", "Sessions", "Links"], rows);
}

function drawSpace(space: Space): HTMLElement {
  const { name, state, closed, role, documents, conflicts, bytes, sessions, links, equalLinks, downLinks } = space;
  const [label, tone] = STATES[state];
  const open = links === 0 ? "None" : `${links} open, ${equalLinks} in sync`;
  const linked = downLinks === 0 ? open : `${links} open, ${downLinks} down`;
  const toConflicts = {
    href: spaceHref(name, "conflicts"),
    "data-space": name,
    title: `Show the conflicts of ${name}`,
  };
  const disputed = conflicts === 0 ? "None" : element("a", toConflicts, formatNumber(conflicts));
  const figures =
    role === null
      ? Array.from({ length: 6 }, () => "–")
      : [disputed, role, formatNumber(documents), formatBytes(bytes), formatNumber(sessions), linked];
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
