/**
 * Scenes that must meet a known fault, by the title of its row in the guarantees. They have the form of those in
 * `scenes.ts`. A repair moves its scene there, and removes the row.
 */
const AT_SHOP = { site: 1 };
const WHOLE_LIST = { list: "all" };
/** No tab has a list of this name, or an outbox, unless a step opens one. */
const UNLISTED = { name: "jobs/b/1", list: "team", hasOutbox: false };
/** The ids of nested objects depend on the name. Under this one, the second record's marks win over the first's. */
const ONLY_MARKS = { name: "jobs/b/1", hasNote: false };

export const FAULT_SCENES = {
  "A `null` for a record that the device never had": {
    "a note outside the selection is removed offline": [
      ["officePatch", { status: "paid" }],
      "open",
      "offline",
      "removeNote",
    ],
  },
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
    "a document merges the successor of a renamed record into it, at a shop that is then restored": [
      ["officePatch", ONLY_MARKS],
      "split",
      ["rename", ONLY_MARKS],
      ["open", WHOLE_LIST],
      ["patch", ONLY_MARKS],
      ["move", { site: 1, pauseMs: 6_000 }],
      ["openDocument", ONLY_MARKS],
      ["restore", { site: 1, pauseMs: 20_000 }],
    ],
  },
  "A refused patch that two tabs change at once": {
    "a tab removes a refused note while two tabs set the status back": [
      "officePatch",
      ["open", WHOLE_LIST],
      ["open", { ...WHOLE_LIST, slot: 1 }],
      "demote",
      ["patch", { ...WHOLE_LIST, status: "done" }],
      ["holdMessages", { delayMs: 500, pauseMs: 0 }],
      ["removeNote", { ...WHOLE_LIST, pauseMs: 0 }],
      ["patch", { ...WHOLE_LIST, slot: 1, hasNote: false }],
    ],
  },
  "A deleted draft that stays in its document": {
    "a draft is deleted while its corrected document is being sent": [
      ["open", WHOLE_LIST],
      "openDocument",
      "mistype",
      ["holdSessions", { delayMs: 2_000, pauseMs: 0 }],
      ["typeCorrection", { pauseMs: 1_000 }],
      "delete",
    ],
    "a deleted draft gets further typing": [
      ["open", WHOLE_LIST],
      "openDocument",
      "mistype",
      ["delete", { pauseMs: 0 }],
      "type",
      "reload",
    ],
  },
  "A deleted draft in two tabs, under a name that was used before": {
    "two tabs without the right to write patch a deleted record's name, and one deletes the draft": [
      "recycle",
      "demote",
      "open",
      ["open", { slot: 1 }],
      ["patch", { pauseMs: 100 }],
      ["holdMessages", { delayMs: 3_000 }],
      ["patch", { slot: 1, pauseMs: 3_500 }],
      ["delete", { slot: 1 }],
    ],
  },
  "A discarded draft whose name was erased": {
    "a refused draft is open as a document, and is discarded after an erasure": [
      ["open", WHOLE_LIST],
      "officePatch",
      ["officeDelete", { pauseMs: 0 }],
      ["openDocument", { pauseMs: 5_000 }],
      ["mistype", { ...WHOLE_LIST, hasNote: false, pauseMs: 0 }],
      "erase",
      "discard",
    ],
  },
  "A file whose patch ends in another record": {
    "a record is renamed between picking a photo and saving": [
      "officePatch",
      "open",
      "pickPhoto",
      "rename",
      "savePhoto",
    ],
    "a photo is added to the stored copy of a deleted record, behind a patch that waits for the peer": [
      "officePatch",
      "open",
      "close",
      "officeDelete",
      ["patch", { pauseMs: 70 }],
      "photograph",
    ],
  },
  "A file of a record that two sites have renamed": {
    "a photo waits while two sites rename its record": [
      "officePatch",
      "open",
      "offline",
      "photograph",
      "split",
      "rename",
      ["rename", { site: 1, target: "bills/2" }],
      ["join", { pauseMs: 6_000 }],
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
  "A new record of which only the typing was saved, after a reload": {
    "a reloaded page takes saved typing into a draft whose name is erased": [
      ["mistype", { pauseMs: 50 }],
      ["typeUnseen", { pauseMs: 200 }],
      ["offline", { pauseMs: 0 }],
      "reload",
      "openDocument",
      "erase",
    ],
  },
  "One name that is open in two tabs at disconnected sites, after an erasure": {
    "a second tab brings a new record into the erased one at the office": [
      ["patch", { device: 1 }],
      "split",
      ["rename", AT_SHOP],
      ["erase", AT_SHOP],
      ["open", AT_SHOP],
      "patch",
      "openDocument",
      ["openDocument", { slot: 1 }],
    ],
  },
  "A patch of a record that no list shows, sent while the storage fails": {
    "a record is deleted before the page that follows a failure of the storage": [
      "open",
      ["strikeStorage", { fault: "fail", passing: 1, calls: 100 }],
      "patch",
      "officeDelete",
      "reload",
    ],
  },
  "A deletion at a site that has not heard of an erasure or a rename": {
    "a document brings the successor of a renamed record to an office that deletes it": [
      "split",
      ["officePatch", AT_SHOP],
      ["rename", AT_SHOP],
      ["open", AT_SHOP],
      "patch",
      "openDocument",
      "type",
      ["move", { site: 0, pauseMs: 6_000 }],
      "officeDelete",
    ],
    "a document brings a new record to an office that deletes it": [
      "officePatch",
      "split",
      ["erase", AT_SHOP],
      ["open", AT_SHOP],
      "patch",
      "openDocument",
      "type",
      ["move", { site: 0, pauseMs: 6_000 }],
      "officeDelete",
    ],
  },
};
