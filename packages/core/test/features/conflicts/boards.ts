/** Three data models on their real libraries. Each shows a list of `{ id, x, lines }`, and throws if it cannot. */
import { YNotebook } from "@jupyter/ydoc";
import { YKeyValue } from "y-utility/y-keyvalue";
import * as Y from "yjs";

const mapOf = (fields) => new Y.Map(Object.entries(fields));

/** `open` makes a page. `json` is how a backend sees an element, and `withX` how it changes one. */
export const MODELS = {
  "an array of maps": {
    root: "cards",
    json: (id, x) => ({ id, x, lines: [] }),
    withX: (card, x) => ({ ...card, x }),
    open(state) {
      const doc = loaded(new Y.Doc(), state);
      const cards = doc.getArray("cards");
      const indexOf = (id) => cards.toArray().findIndex((card) => card.get("id") === id);
      return {
        doc,
        bind() {},
        add: (id, x) => cards.push([mapOf({ id, x, lines: new Y.Array() })]),
        set: (id, x) => cards.get(indexOf(id)).set("x", x),
        type: (id, line) =>
          cards
            .get(indexOf(id))
            .get("lines")
            .push([mapOf({ line })]),
        remove: (id) => cards.delete(indexOf(id)),
        view: () => cards.toJSON().map(({ id, x, lines }) => ({ id, x, lines: lines.map(({ line }) => line) })),
      };
    },
  },
  YKeyValue: {
    root: "shapes",
    json: (key, x) => ({ key, val: { x, lines: [] } }),
    withX: ({ key, val }, x) => ({ key, val: { ...val, x } }),
    open(state) {
      const doc = loaded(new Y.Doc(), state);
      let shapes;
      return {
        doc,
        bind: () => (shapes = new YKeyValue(doc.getArray("shapes"))),
        add: (id, x) => shapes.set(id, { x, lines: [] }),
        set: (id, x) => shapes.set(id, { ...shapes.get(id), x }),
        type: (id, line) => shapes.set(id, { ...shapes.get(id), lines: [...shapes.get(id).lines, line] }),
        remove: (id) => shapes.delete(id),
        view: () => [...shapes.map.values()].map(({ key, val }) => ({ id: key, x: val.x, lines: [...val.lines] })),
      };
    },
  },
  "a notebook": {
    root: "cells",
    json: (id, x) => ({ id, cell_type: "code", source: "", metadata: {}, outputs: [], execution_count: x }),
    withX: (cell, x) => ({ ...cell, execution_count: x }),
    open(state) {
      const notebook = new YNotebook();
      // Its timer would keep every page in memory.
      notebook.awareness.destroy();
      const indexOf = (id) => notebook.cells.findIndex((cell) => cell.id === id);
      return {
        doc: loaded(notebook.ydoc, state),
        bind() {},
        add: (id, x) => notebook.addCell(this.json(id, x)),
        set: (id, x) => (notebook.getCell(indexOf(id)).execution_count = x),
        type(id, line) {
          const cell = notebook.getCell(indexOf(id));
          cell.updateSource(cell.source.length, cell.source.length, `${line}\n`);
        },
        remove: (id) => notebook.deleteCell(indexOf(id)),
        view: () =>
          notebook.cells.map((cell) => {
            const { id, execution_count: x, source } = cell.toJSON();
            // A revert may change single characters of a line that the other site removes, which leaves those behind.
            return { id, x, lines: source.match(/total.=\d/g) ?? [] };
          }),
      };
    },
  },
};

/** Opens the document in a new page, and saves each edit that the library or `change` makes. Resolves to what it shows. */
export async function visit(model, peer, name, change?, client?) {
  const page = model.open((await peer.show(name))?.update);
  const updates = [];
  page.doc.clientID = client ?? page.doc.clientID;
  page.doc.on("update", (update) => updates.push(update));
  page.bind();
  change?.(page);
  for (const update of updates) await peer.importUpdate(name, update);
  return page.view().sort((one, other) => one.id.localeCompare(other.id));
}

function loaded(doc, state) {
  if (state !== undefined) Y.applyUpdate(doc, state);
  return doc;
}
