/**
 * Checks that features read and write documents only through the reader and the writer, and that only the client's
 * storage uses IndexedDB.
 */
import type { Module, Rule, Violation } from "./workspace.ts";

const CORE_SOURCES = "packages/core/src/";
const READER = "documents/reader.ts";
const CLIENT_SOURCES = "packages/client/src/";
const CLIENT_STORAGE = `${CLIENT_SOURCES}storage/`;

/** The ways to change a document below the writer, each with the modules of `packages/core/src` that may use it. */
const BELOW_WRITER = [
  { use: /\bSingleEdit\b/, by: ["documents/writer.ts", "documents/single-edit.ts"] },
  { use: /\bOwnWritesTable\b/, by: ["documents/writer.ts", "documents/own-clients.ts"] },
  { use: /\bnew LiveDocument\b/, by: ["peer/peer-methods.ts", "documents/writer.ts"] },
  { use: /\btype: "(?:import|delete)"/, by: ["documents/writer.ts"] },
  { use: /\btype: "(?:attach|edit)"/, by: ["documents/single-edit.ts", "documents/document-handle.ts"] },
];

/** The same for the reader. The store may use them all. */
const BELOW_READER = [
  { use: /\breplica\.read\b/, by: [READER] },
  { use: /\b(?:readStored|readUpdates)\b(?=[^;]*from "@yarrow\/replica")/, by: [READER] },
  { use: /\bisLost\b(?=[^;]*from "@yarrow\/replica")/, by: [READER, "repair/"] },
  { use: /\bFROM (?:update_log|snapshot)\b/, by: ["repair/", "backup/"] },
  // A restore checks the store that it has built.
  {
    use: /\bnew Inspector\b/,
    by: [READER, "archive/restore-archive.ts", "backup/restore-", "backup/read-database.ts"],
  },
  // These replay or measure the history.
  {
    use: /\b(?:store\.readSnapshot\b|readRows\b(?=[^;]*from "@yarrow\/replica"))/,
    by: ["features/conflicts/read-log.ts", "features/lineage/plan-size.ts"],
  },
  // These follow single edits. Any module may look at one row.
  {
    use: /\bstore\.readLog\b(?!.*, 1\))/,
    by: [
      "authors/authorship",
      "collections/plain-edit",
      "lineage/late-edits",
      "lineage/plan-size",
      "revocations/revocations",
    ].map((module) => `features/${module}.ts`),
  },
].map(({ use, by }) => ({ use, by: [...by, "store/"] }));

/** Its globals, its types and the libraries that wrap it. Comments may name it. */
const INDEXED_DB = /^(?!\s*(?:\/?\*|\/\/)).*?\b(indexedDB|IDB[A-Z]\w*|indexeddb)\b/m;

export const PATHS_OF_OWNERS = [
  ...[...BELOW_WRITER, ...BELOW_READER].flatMap(({ by }) => by.map((path) => CORE_SOURCES + path)),
  CLIENT_STORAGE,
];

export const owners: Rule = ({ modules }) =>
  [...modules.values()].flatMap((module) => [
    ...checkOwner(module, "writer", BELOW_WRITER),
    ...checkOwner(module, "reader", BELOW_READER),
    ...checkStorage(module),
  ]);

function checkOwner({ path, text }: Module, owner: "reader" | "writer", ways: typeof BELOW_WRITER): Violation[] {
  if (!path.startsWith(CORE_SOURCES)) return [];
  return ways.flatMap(({ use, by }) => {
    const found = by.some((allowed) => path.startsWith(CORE_SOURCES + allowed)) ? null : use.exec(text);
    if (found === null) return [];
    const where = `${path}:${text.slice(0, found.index).split("\n").length}`;
    return [{ rule: "owners", where, message: `${found[0]} bypasses the ${owner}: use documents/${owner}.ts` }];
  });
}

function checkStorage({ path, text }: Module): Violation[] {
  const isBarred = path.startsWith(CLIENT_SOURCES) && !path.startsWith(CLIENT_STORAGE);
  const found = isBarred ? INDEXED_DB.exec(text) : null;
  if (found === null) return [];
  const where = `${path}:${text.slice(0, found.index + found[0].length).split("\n").length}`;
  return [{ rule: "owners", where, message: `${found[1]} bypasses the owner of storage: use client.storage` }];
}
