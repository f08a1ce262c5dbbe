/** Two releases that revert to one state must write the same items. The hashes are those of release 0.6.0. */
import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { revertUpdate } from "../../../src/document/revert/revert.ts";

const words = (length, stem) => Array.from({ length }, (_, at) => `${stem}${at} `).join("");
const KEPT = "the spare seal of the pump ";

/** Reverts a text that has received a Delta, or paragraphs that have all been replaced. */
function revert(old, change) {
  const doc = Object.assign(new Y.Doc(), { clientID: 1 });
  const states = [old, change].map((content) => {
    if (typeof old === "string") doc.getText().applyDelta(content === old ? [{ insert: old }] : change);
    else {
      const blocks = doc.getXmlFragment();
      blocks.delete(0, blocks.length);
      blocks.push(content.map((text) => new Y.XmlText(text)));
    }
    return [Y.encodeStateAsUpdate(doc)];
  });
  const present = { incarnation: "same", parts: states[1] };
  const { update } = revertUpdate({ past: states[0], present, fence: new Set() });
  return createHash("sha256").update(update).digest("hex").slice(0, 8);
}

const retype = (old, text) => revert(old, [{ delete: old.length }, { insert: text }]);

const BOUNDARIES = {
  COINCIDENCE_UNITS: [14, (n) => retype(`a ${"x".repeat(n)} a`, `b ${"x".repeat(n)} b`), "c9fd9a3c 4b39faf5"],
  EDITS_MAX: [1_997, (n) => retype(`a ${KEPT}a`, `${words(n, "b")}${KEPT}b`), "33e2dd87 700333e7"],
  SIMILAR_EDITS_MAX: [199, (n) => revert([KEPT], [...words(n, "b").split(" "), `${KEPT}too`]), "4b485298 8ce7cfc7"],
  SIMILAR_SHARE: [
    7,
    (n) =>
      revert([`seal pump yard ${words(n, "worda")}`.trim()], ["new", `seal pump yard ${words(n, "wordb")}`.trim()]),
    "01dc67b4 7562a548",
  ],
  PARTS_MAX: [16, (n) => revert(`${words(n, "a")}end`, [{ delete: words(n, "a").length }]), "9df4e1c6 bf444727"],
  CLIENTS_MAX: [
    64,
    (n) => revert("ab".repeat(n), Array.from({ length: n }, () => [{ retain: 1 }, { delete: 1 }]).flat()),
    "4bed6fdb 0620e4a0",
  ],
};

it.each(Object.keys(BOUNDARIES))("[CNT5] a revert has the recorded bytes on both sides of %s", (name) => {
  const [size, hashAt, recorded] = BOUNDARIES[name];
  expect(`${hashAt(size)} ${hashAt(size + 1)}`).toBe(recorded);
});
