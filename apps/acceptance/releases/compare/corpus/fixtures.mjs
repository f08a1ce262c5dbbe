/** Inputs that the methods, routes, commands and clients share. */
import * as Y from "yjs";
import { outline, pick } from "./observe.mjs";

export const MARKDOWN = `# Plan

Some **bold**, _slanted_ and \`coded\` text,\\
with a [link](https://example.com "title") and a \\* star.

3. third
4. fourth
   * inner

> A quote.

\`\`\`js
let a;
\`\`\`

---
`;

export const ITEMS = [
  { title: "Green tea", price: 3, tags: ["hot", "hot"], maker: { town: "Rome" } },
  { title: "Black tea", price: 3, tags: ["hot", "sale"], stock: null },
  { title: "Café", price: 12.5, tags: [], maker: { town: "Bern" } },
  { title: "=1+1", price: "3", tags: ["sale"], sold: true },
  { title: "zest" },
].map((value, index) => ({ name: `items/${index}`, value }));

export const WHERE = [
  { price: 3 },
  { stock: null },
  { sold: true },
  { tags: "sale" },
  { "maker.town": "Bern", price: { $gt: 3 } },
  ...["$eq", "$ne", "$gt", "$gte", "$lt", "$lte"].map((operator) => ({ price: { [operator]: 3 } })),
  { title: { $gt: "Z" } },
  { tags: { $in: ["sale", "new"] } },
  { tags: { $all: ["hot", "sale"] } },
  { price: { $in: [] } },
  { stock: { $exists: true } },
  { maker: { $exists: false } },
  { price: { $near: 3 } },
  {},
];

export const QUERIES = [
  [
    "SELECT name, body ->> '$.data.price', text, kinds, incarnation, error FROM documents WHERE name LIKE ? ORDER BY 1",
    ["items/%"],
  ],
  ["SELECT name FROM documents_fts WHERE documents_fts MATCH :word ORDER BY 1", { word: "tea" }],
  ["SELECT 9007199254740993, x'ff', 0.5, NULL, ?", [true]],
  ["SELECT * FROM documents LIMIT 0", []],
  ["SELECT ?", []],
  ["DELETE FROM documents", []],
  ["SELECT 1; SELECT 2", []],
];

/** The same text always gives the same update. */
export function updateWith(text) {
  const doc = new Y.Doc();
  doc.clientID = [...text].reduce((sum, letter) => sum + letter.codePointAt(0), 0);
  doc.getText("text").insert(0, text);
  return Y.encodeStateAsUpdate(doc);
}

/** The values of a peer's status that do not depend on the moment, and the types of all. */
export function statusOf(status) {
  const steady = pick(status, "name role state documents conflicts repairs");
  return { ...outline(status), ...steady, synchronous: status.store.synchronous };
}
