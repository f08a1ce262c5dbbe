/** Reduces a table to what Markdown can express: one header row, no merged cells, and one paragraph in each cell. */
import { NODES_MAX } from "../../limits.ts";
import { NO_ATTRS, NONE, element, isText, textRun } from "../../model/nodes.ts";
import type { RichNode } from "../../model/nodes.ts";
import { isBlockNote } from "../../schema/blocknote.ts";
import { BLOCKNOTE_NAMES, COMMON_NAMES } from "../../schema/editor-names.ts";
import type { EditorNames } from "../../schema/editor-names.ts";
import { Views, exactNodes } from "../views.ts";

/** The inline content of one line in a cell. */
type Line = readonly RichNode[];

/** A place that a merged cell covers, or that a short row lacks. */
const EMPTY_CELL = element("tableCell", NO_ATTRS, NONE);
const LINE_BREAK = element("hardBreak", NO_ATTRS, NONE);

/** Flattens the tables that would be embedded as JSON, and keeps all their text. Returns undefined if there are none. */
export function flattenTables(document: RichNode): RichNode | undefined {
  const names = isBlockNote(document) ? BLOCKNOTE_NAMES : COMMON_NAMES;
  const flattened = new Map<RichNode, RichNode>();
  let placesLeft = NODES_MAX;
  for (const node of exactNodes(new Views().markdown(document))) {
    const grid = isTable(node, names) ? gridOf(node, placesLeft) : undefined;
    if (grid === undefined) continue;
    placesLeft -= grid.flat().length;
    flattened.set(node, tableOf(node, grid, names));
  }
  const replace = (node: RichNode): RichNode => flattened.get(node) ?? { ...node, content: node.content.map(replace) };
  return flattened.size === 0 ? undefined : replace(document);
}

function isTable({ type, content: rows }: RichNode, names: EditorNames): boolean {
  const isCell = (cell: RichNode): boolean => ["tableCell", "tableHeader"].includes(names.roleOf(cell.type) ?? "");
  const isRow = (row: RichNode): boolean => names.roleOf(row.type) === "tableRow" && row.content.every(isCell);
  return names.roleOf(type) === "table" && rows.every(isRow);
}

/** Rows of equal length, with a merged cell in its first place. Undefined if there are no places, or too many. */
function gridOf({ content: rows }: RichNode, placesMax: number): RichNode[][] | undefined {
  /** For each column, the first row that no earlier cell covers. */
  const freeFrom: number[] = [];
  const grid: Map<number, RichNode>[] = [];
  for (const [index, row] of rows.entries()) {
    const cells = new Map<number, RichNode>();
    let column = 0;
    for (const cell of row.content) {
      while ((freeFrom[column] ?? 0) > index) column++;
      cells.set(column, cell);
      const end = column + spanOf(cell, "colspan");
      if (end * rows.length > placesMax) return undefined;
      for (; column < end; column++) freeFrom[column] = index + spanOf(cell, "rowspan");
    }
    grid.push(cells);
  }
  if (freeFrom.length === 0) return undefined;
  return grid.map((cells) => freeFrom.map((_, column) => cells.get(column) ?? EMPTY_CELL));
}

function spanOf({ attrs }: RichNode, attr: "colspan" | "rowspan"): number {
  const span = attrs[attr];
  return typeof span === "number" && span > 1 ? Math.floor(span) : 1;
}

function tableOf(table: RichNode, grid: readonly RichNode[][], names: EditorNames): RichNode {
  const rows = table.content.map((row, index) => {
    const cells = grid[index]!.map((cell, column) => {
      const align = names.attr(grid[0]![column]!, "align");
      const attrs = { ...cell.attrs, colspan: 1, rowspan: 1, [names.attrName(cell, "align")]: align };
      const lines = cell.content.flatMap((block) => linesOf(block, names));
      const inline = lines.flatMap((line, at) => (at === 0 ? line : [LINE_BREAK, ...line]));
      return element(index === 0 ? "tableHeader" : "tableCell", attrs, [element("paragraph", NO_ATTRS, inline)]);
    });
    return { ...row, content: cells };
  });
  return { ...table, content: rows };
}

function linesOf(block: RichNode, names: EditorNames): Line[] {
  const role = names.roleOf(block.type);
  switch (role) {
    case "paragraph":
    case "heading":
      return [block.content];
    case "codeBlock":
      return block.content.every(isText) ? codeLines(block) : [[block]];
    case "horizontalRule":
      return [[textRun("---", NONE)]];
    case "bulletList":
    case "orderedList":
    case "taskList":
      return block.content.flatMap((item, index) => {
        const marker = role === "orderedList" ? `${Number(names.attr(block, "start") ?? 1) + index}. ` : "- ";
        const checkbox = item.attrs["checked"] === true ? "[x] " : "[ ] ";
        const [first = NONE, ...rest] = linesOf(item, names);
        return [[textRun(role === "taskList" ? checkbox : marker, NONE), ...first], ...rest];
      });
    case "image":
    case undefined:
      return [[block]];
    default:
      return block.content.flatMap((child) => linesOf(child, names));
  }
}

function codeLines({ content }: RichNode): Line[] {
  const code = content.map(({ text }) => text).join("");
  return code.split("\n").map((line) => (line === "" ? NONE : [textRun(line, [{ type: "code", attrs: NO_ATTRS }])]));
}
