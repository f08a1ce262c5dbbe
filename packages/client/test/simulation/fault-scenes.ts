/**
 * Scenes that must meet a known fault, by the title of its row in the guarantees. They have the form of those in
 * `scenes.ts`. A repair moves its scene there, and removes the row.
 */
const AT_SHOP = { site: 1 };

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
};
