/** The `load` and `store` hooks of an application whose table is a map from names to `{ revision, markdown, ydoc }`. */

export function hooksOf(rows) {
  return {
    load({ name }) {
      if (!rows.has(name)) return { refusal: "This page does not exist." };
      const { revision, markdown, ydoc } = rows.get(name);
      if (ydoc) return { format: "update", content: ydoc, revision };
      return markdown ? { format: "markdown", content: markdown, revision } : { format: "empty", revision };
    },
    async store({ type, name, revision, update, read }) {
      const markdown = type === "document.store" ? await read({ format: "markdown", root: "default" }) : undefined;
      if (rows.get(name)?.revision !== revision) return undefined;
      if (type !== "document.store") return void rows.delete(name);
      rows.set(name, { revision: revision + 1, markdown, ydoc: update });
      return { revision: revision + 1 };
    },
  };
}
