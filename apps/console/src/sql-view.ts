/** The SQL editor and its result table. */
import { byId, element } from "@yarrow/ui/element";
import { askIndex, INDEX_TIMEOUT_MS, LatestTask, session } from "./api.ts";
import { count, formatDuration, printable } from "./format.ts";
import { documentHref } from "./location.ts";
import { inputById, render, table } from "./render.ts";

type Cell = string | number | null;

interface Result {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
  readonly truncated: boolean;
  readonly ms: number;
}

const ROWS_MAX = 500;
/** A result with many columns shows fewer rows. */
const CELLS_MAX = 10_000;
const CELL_CHARACTERS_MAX = 500;

const EXAMPLES = {
  Largest: "SELECT name, bytes\nFROM documents\nORDER BY bytes DESC\nLIMIT 20",
  "Recently changed":
    "SELECT name, datetime(changed_at / 1000, 'unixepoch') AS changed_utc\nFROM documents\nORDER BY changed_at DESC\nLIMIT 20",
  "By folder":
    "SELECT substr(name, 1, instr(name, '/')) AS folder, count(*) AS documents, sum(bytes) AS bytes\nFROM documents\nGROUP BY 1\nORDER BY 2 DESC",
};

/** Returns a function that cancels the query and removes its result. */
export function startSqlView(): () => void {
  const editor = inputById("sql-text");
  const task = new LatestTask((message) => {
    render(byId("sql-note"));
    render(byId("sql-result"), element("p", { class: "card error", role: "alert" }, message));
  });
  const run = (): void => {
    render(byId("sql-note"), "Running…");
    const body = { sql: editor.value, maxRows: ROWS_MAX, timeoutMs: INDEX_TIMEOUT_MS };
    task.start(async (signal) => showResult(await askIndex<Result>("query", { method: "POST", body, signal })));
  };
  session.addEventListener("recovered", () => byId("sql-result").querySelector(".error")?.remove());
  editor.value = EXAMPLES.Largest;
  editor.addEventListener("keydown", ({ key, ctrlKey, metaKey }) => {
    if (key === "Enter" && (ctrlKey || metaKey)) run();
  });
  byId("sql-form").addEventListener("submit", (event) => {
    event.preventDefault();
    run();
  });
  for (const [title, sql] of Object.entries(EXAMPLES)) {
    const button = element("button", { type: "button", class: "button" }, title);
    button.addEventListener("click", () => {
      editor.value = sql;
      run();
    });
    byId("sql-examples").append(button);
  }
  return () => {
    task.cancel();
    render(byId("sql-note"));
    render(byId("sql-result"));
  };
}

function showResult({ columns, rows, truncated, ms }: Result): void {
  const shown = rows.slice(0, Math.ceil(CELLS_MAX / columns.length));
  const more =
    truncated || shown.length < rows.length
      ? " More rows were left out; the yarrow query command can return them."
      : "";
  render(byId("sql-note"), `${count(shown.length, "row")} in ${formatDuration(ms)}.${more}`);
  const lines = shown.map((row) => element("tr", {}, ...row.map((cell, index) => drawCell(cell, columns[index]))));
  byId("sql-result").replaceChildren(element("div", { class: "card" }, table("Result", columns, lines)));
}

function drawCell(cell: Cell, column: string | undefined): HTMLElement {
  if (cell === null) return element("td", { class: "hint" }, "NULL");
  const text = String(cell);
  if (column === "name" && typeof cell === "string")
    return element("td", {}, element("a", { href: documentHref(cell) }, printable(shorten(text))));
  return element("td", {}, shorten(text));
}

function shorten(text: string): string {
  return text.length > CELL_CHARACTERS_MAX ? `${text.slice(0, CELL_CHARACTERS_MAX)}…` : text;
}
