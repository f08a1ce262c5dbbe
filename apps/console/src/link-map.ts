/** Draws this peer in the centre and its neighbours around it, with each link's lag and each peer's version. */
import { svgElement } from "@yarrow/ui/element";
import { printable } from "./format.ts";
import { formatLag, LINK_STATES } from "./links.ts";
import type { LinkState, LinkView } from "./links.ts";
import type { Status } from "./status.ts";

/** More peers would overlap. The table lists them all. */
const PEERS_MAX = 14;
/** The characters that fit into a node. */
const NAME_LENGTH_MAX = 6;
const RADIUS = 172;
/** The position of a link's label, as a share of the radius. */
const LABEL_AT = 0.6;
/** Shown on a link whose lag is not known. */
const SHORT_LABELS: Readonly<Record<LinkState, string>> = {
  synced: "equal",
  syncing: "syncing",
  congested: "slow",
  indirect: "indirect",
  connecting: "dialling",
  paused: "paused",
  silent: "silent",
  down: "down",
};

export function drawLinkMap(status: Status, links: readonly LinkView[]): SVGElement {
  // If some links must be left out, the broken ones stay.
  const kept = links.toSorted((a, b) => Number(isUp(a)) - Number(isUp(b))).slice(0, PEERS_MAX);
  const shown = links.filter((view) => kept.includes(view));
  // One or two neighbours sit beside this peer, which needs less height.
  const isFlat = shown.length <= 2;
  const spokes = shown.map((view, index) =>
    drawSpoke(view, shown, 2 * Math.PI * (index / shown.length - (isFlat ? 0 : 0.25))),
  );
  const label = `Map of ${shown.length} links, of which ${shown.filter(isUp).length} are up. The table has the details.`;
  const viewBox = isFlat ? `${shown.length === 1 ? -127 : -210} -60 420 120` : "-210 -206 420 412";
  const own = svgElement("g", { class: "own" }, drawPeer(0, 0, 36, "this peer", status.version));
  return svgElement("svg", { class: "map", viewBox, role: "img", "aria-label": label }, ...spokes, own);
}

function isUp({ state }: LinkView): boolean {
  return LINK_STATES[state].isUp;
}

/** The end of a long name is kept, because that is where the names of a cluster's peers usually differ. */
function nodeName({ link }: LinkView, shown: readonly LinkView[]): string {
  const isUnique = shown.every((other) => other.link === link || other.link.name !== link.name);
  if (!link.name || !isUnique) return link.peerId?.slice(0, 4) ?? "?";
  const characters = Array.from(printable(link.name));
  return (characters.length <= NAME_LENGTH_MAX ? characters : ["…", ...characters.slice(1 - NAME_LENGTH_MAX)]).join("");
}

function drawSpoke(view: LinkView, shown: readonly LinkView[], angle: number): SVGElement {
  const [x, y] = [Math.round(RADIUS * Math.cos(angle)), Math.round(RADIUS * Math.sin(angle))];
  const { label, tone } = LINK_STATES[view.state];
  const text = isUp(view) && view.lagMs !== null ? formatLag(view) : SHORT_LABELS[view.state];
  return svgElement(
    "g",
    { class: "spoke", "data-tone": tone, "data-up": String(isUp(view)) },
    svgElement("title", {}, `${view.name}: ${label}`),
    svgElement("line", { x1: 0, y1: 0, x2: x, y2: y }),
    svgElement(
      "g",
      { class: "lag", transform: `translate(${x * LABEL_AT} ${y * LABEL_AT})` },
      svgElement("rect", { x: -26, y: -10, width: 52, height: 20, rx: 10 }),
      svgElement("text", { y: 4 }, text),
    ),
    drawPeer(x, y, 29, nodeName(view, shown), view.version),
  );
}

function drawPeer(x: number, y: number, r: number, name: string, version: string): SVGElement {
  return svgElement(
    "g",
    { class: "node", transform: `translate(${x} ${y})` },
    svgElement("circle", { r }),
    svgElement("text", { class: "node-name", y: version === "" ? 5 : -1 }, name),
    svgElement("text", { class: "node-version", y: 13 }, version.slice(0, 8)),
  );
}
