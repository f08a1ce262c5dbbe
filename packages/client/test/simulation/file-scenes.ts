/** Scenes in which a photo must find the record that names it. They have the form of those in `scenes.ts`. */
export const FILE_SCENES = {
  "a photo of a new record misses the site to which its open document brings it": [
    "split",
    ["open", { list: "all" }],
    ["open", { slot: 1, site: 1, hasOutbox: false }],
    ["close", { slot: 1 }],
    ["openDocument", { slot: 1 }],
    ["photograph", { list: "all" }],
    ["rename", { site: 1 }],
  ],
  "a photo is taken for an open document that is being erased": [
    ["officePatch", { status: "paid" }],
    "open",
    "openDocument",
    ["erase", { pauseMs: 0 }],
    "photograph",
  ],
  "a photo is taken offline for an open document that is erased": [
    ["officePatch", { status: "paid" }],
    "open",
    "openDocument",
    "offline",
    "erase",
    "photograph",
  ],
  "a photo is taken offline for an open document that is renamed": [
    ["officePatch", { status: "paid" }],
    "open",
    "openDocument",
    "offline",
    "rename",
    "photograph",
  ],
  "a photo is taken for a refused record whose name is taken and renamed": [
    "mistype",
    "officePatch",
    "photograph",
    "rename",
    "correct",
  ],
};
