/**
 * Scenes that must meet a known fault, by the title of its row in the guarantees. They have the form of those in
 * `scenes.ts`. A repair moves its scene there, and removes the row.
 */
const AT_SHOP = { site: 1 };
const WHOLE_LIST = { list: "all" };
/** No tab has a list of this name, or an outbox, unless a step opens one. */
const UNLISTED = { name: "jobs/b/1", list: "team", hasOutbox: false };

export const FAULT_SCENES = {
  "A restore that removes the only copy of a conflict": {
    "a tablet gives a merged record back to a restored shop": [
      "officePatch",
      ["backUp", AT_SHOP],
      ["open", AT_SHOP],
      "offline",
      "patch",
      "officePatch",
      "split",
      ["move", { site: 1, pauseMs: 6_000 }],
      "offline",
      ["restore", AT_SHOP],
      ["move", { site: 1, pauseMs: 20_000 }],
    ],
  },
  "A file of a record that only its open document has created at two sites": {
    "a document brings its record to two sites, of which one renames it": [
      "split",
      "offline",
      ["typeUnseen", UNLISTED],
      ["reload", UNLISTED],
      ["openDocument", UNLISTED],
      ["openDocument", { ...UNLISTED, ...AT_SHOP, slot: 1 }],
      "online",
      ["open", { ...WHOLE_LIST, slot: 1 }],
      ["photograph", { ...UNLISTED, ...WHOLE_LIST, slot: 1 }],
      ["rename", UNLISTED],
    ],
  },
};
