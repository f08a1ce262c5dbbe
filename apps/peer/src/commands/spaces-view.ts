/** Formats the overview of a peer's spaces for the terminal. */
import type { StatusReport } from "../control.ts";
import { ink, printable } from "../terminal/paint.ts";
import { formatBytes, formatNumber } from "../terminal/quantity.ts";
import { formatTable } from "../terminal/table.ts";
import type { Column } from "../terminal/table.ts";

type Space = NonNullable<StatusReport["spaces"]>[number];

export const SKIP_SYNC = "to serve without the documents, run `yarrow link skip-sync`";

const COLUMNS: readonly Column[] = [
  { title: "SPACE" },
  { title: "STATE" },
  { title: "ROLE" },
  { title: "DOCUMENTS", align: "right" },
  { title: "SIZE", align: "right" },
  { title: "SESSIONS", align: "right" },
  { title: "LINKS" },
  { title: "FINGERPRINT" },
];

const COLOURS = {
  starting: "yellow",
  joining: "yellow",
  ready: "green",
  "read-only": "red",
  failed: "red",
  away: "dim",
} as const;

/** Returns a table of the spaces that are hosted here, and one line for the others, without a trailing newline. */
export function formatSpaces(spaces: readonly Space[]): string {
  const here = spaces.filter(({ state }) => state !== "away");
  const away = spaces.filter(({ state }) => state === "away").map(({ name }) => printable(name));
  return [
    here.length === 0 ? "no space is hosted here" : formatTable(COLUMNS, here.map(rowOf)),
    ...(away.length === 0 ? [] : [`away: ${away.join(", ")}`]),
    ...(here.some(({ state }) => state === "joining") ? [`a new space waits for its initial sync; ${SKIP_SYNC}`] : []),
    ...(here.length === 0 ? [] : [ink("add --space NAME for the links and details of one space", "dim")]),
  ].join("\n");
}

function rowOf(space: Space): string[] {
  const { name, state, closed, role, root, documents, bytes, sessions, links, equalLinks, downLinks } = space;
  const first = [printable(name), ink(state, COLOURS[state]) + (closed ? ink(", closed", "yellow") : "")];
  if (root === null) return [...first, "", "", "", "", "", ""];
  const equal = ink(`${equalLinks} equal`, equalLinks === links ? "green" : "yellow");
  const open = links === 0 ? [] : [`${links} open`, equal];
  const down = downLinks > 0 ? [ink(`${downLinks} down`, "red")] : [];
  return [
    ...first,
    role ?? "",
    formatNumber(documents),
    formatBytes(bytes),
    formatNumber(sessions),
    [...open, ...down].join(", ") || "none",
    root.slice(0, 12),
  ];
}
