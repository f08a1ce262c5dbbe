/** Draws a table as bar charts in one standalone SVG image, which follows the reader's light or dark colour scheme. */
import * as Plot from "@observablehq/plot";
import { parseHTML } from "linkedom";
import type { Table } from "../output/results.ts";
import { type Cell, formatFigure } from "../output/table.ts";
import { isOurs, numberOf } from "./figures.ts";

/** The parts of the DOM that are used here. This package is compiled without DOM types. */
interface Element {
  readonly outerHTML: string;
  querySelector(selector: string): { remove(): void } | null;
}

/** The folder of the charts, relative to `docs`. */
export const IMAGES = "images/benchmarks";

const WIDTH = 880;
const TITLE_HEIGHT = 44;
const PANEL_TITLE_HEIGHT = 28;
const BAR_HEIGHT = 17;
const MARGINS = { marginLeft: 220, marginRight: 90, marginTop: 0, marginBottom: 0 };
const DESCRIPTION = "One bar chart per measurement, with one bar per server. Each chart has its own scale.";

const STYLE = `
svg { --paper: #fff; --ink: #1b2330; --grey: #8792a1; --blue: #0a5fb4; }
@media (prefers-color-scheme: dark) {
  svg { --paper: #12161c; --ink: #e8ecf1; --grey: #77828f; --blue: #6db3ff; }
}
svg { color: var(--ink); fill: currentColor; font: 12px system-ui, sans-serif; }
`;

export function drawChart({ title, head, rows }: Table): string {
  const { document } = parseHTML("<html></html>") as { document: unknown };
  let top = TITLE_HEIGHT;
  const drawn = rows.map(([label, ...cells]) => {
    const plot = barsOf(head.slice(1), cells);
    const svg = Plot.plot({ document, width: WIDTH, ...MARGINS, ...plot }) as Element;
    // Plot's own style sheet is meant for HTML pages and assumes a white background.
    svg.querySelector("style")?.remove();
    const heading = `<text x="24" y="${top + 20}" font-size="13" font-weight="600">${escape(String(label))}</text>`;
    const group = `<g transform="translate(0,${top + PANEL_TITLE_HEIGHT})">${svg.outerHTML}</g>`;
    top += PANEL_TITLE_HEIGHT + plot.height;
    return `${heading}\n${group}`;
  });
  const height = top + 12;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-labelledby="title desc">`,
    `<title id="title">${escape(title)}</title>`,
    `<desc id="desc">${DESCRIPTION}</desc>`,
    `<style>${STYLE}</style>`,
    `<rect width="${WIDTH}" height="${height}" rx="8" fill="var(--paper)"/>`,
    `<text x="24" y="32" font-size="17" font-weight="600">${escape(title)}</text>`,
    ...drawn,
    "</svg>\n",
  ].join("\n");
}

function barsOf(servers: readonly string[], cells: readonly Cell[]): Plot.PlotOptions & { readonly height: number } {
  const bars = cells
    .map((cell, at) => ({ server: servers[at]!, value: numberOf(cell), text: formatFigure(cell) }))
    .filter(({ value }) => Number.isFinite(value));
  const place = { y: "server", x: "value" };
  return {
    height: BAR_HEIGHT * bars.length,
    x: { axis: null, domain: [0, Math.max(0, ...bars.map(({ value }) => value)) || 1] },
    y: { domain: bars.map(({ server }) => server), label: null, tickSize: 0 },
    marks: [
      Plot.barX(bars, { ...place, fill: bars.map(({ server }) => (isOurs(server) ? "var(--blue)" : "var(--grey)")) }),
      Plot.text(bars, { ...place, text: "text", textAnchor: "start", dx: 6 }),
    ],
  };
}

function escape(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
