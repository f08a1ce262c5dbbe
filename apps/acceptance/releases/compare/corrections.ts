/** The previous release, and each result of it that has been corrected on purpose. A release empties the list. */
import type { Correction } from "./claims.ts";

export const PREVIOUS = { version: "0.14.0", commit: "97a22301ac4c94eb8e1c02d6605ae6a2fc08f72b" };

export const CORRECTIONS: readonly Correction[] = [
  {
    observations: /markdown at \d: replace a word \(shop, based write\) and move a line to the end \(office, based/,
    outcome: /^(?!.*Mbrunoday).*brunoday/,
    reason: "The new word was put into the one that it replaced.",
    changelog:
      'A late change of "10 mg" to "25 mg" became "1025 mg" or "1250 mg", or `[10, 7]` became `[10, 25, 7]`, without a conflict.',
  },
  {
    observations: /markdown at \d: replace a word \(office, editor\) and remove a line \(shop, write\)/,
    outcome: /"kind":"orphaned"/,
    reason: "The peer carried letters without knowing which older ones their author had deleted.",
    changelog: "Late typing from another peer that touches an older word is now a conflict.",
  },
  {
    observations: /delete and create again \(shop\) and replace a word \(office, editor\)/,
    outcome: /^(?!.*anndayMonday).*annday/,
    reason: "The restore joined the new word to the one that it replaced.",
    changelog: "Restoring a conflict no longer puts its letters against a word that its author may have replaced.",
  },
  {
    observations: /plain record at \d: .*a nested field/,
    outcome: /^(?!.*\\"root\\":\\"data\\"\}).*\\"path\\":\[\\"address\\",/,
    reason: "The preview took the present shared object for an empty one.",
    changelog:
      "A conflict's `changes` listed the removal of a shared object's other fields, although restoring keeps them.",
  },
];
