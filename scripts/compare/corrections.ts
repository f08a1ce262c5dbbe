/** The previous release, and each result of it that has been corrected on purpose. A release empties the list. */
import type { Correction } from "./claims.ts";

export const PREVIOUS = { version: "0.7.0", commit: "79e7f3e84034b617a33aad5da985c4513ffcd0f7" };

export const CORRECTIONS: readonly Correction[] = [
  {
    observations: /^text at \d: move a line.* with a base, after (replace a word|delete words|add a sentence)$/,
    outcome: /^{"first":{"thrown":"YARROW_BASE_UNKNOWN"}/,
    reason: "The user's edit in the moved line was lost, or ended up in another line.",
    changelog: "A write with a base that moved a line of plain text could leave a user's new word in another line.",
  },
  {
    observations: /^the text "three\\none.* with and without a base, after "(one 😁| one)/u,
    outcome: /{"result":{"thrown":"YARROW_BASE_UNKNOWN"}/,
    reason: "Another write's edit in the moved line ended up in the wrong line.",
    changelog: "A write with a base that moved a line of plain text could leave a user's new word in another line.",
  },
  {
    observations: /^(writeRecords to delete|DELETE \/documents\/{name}) meets a (principal|user)/,
    outcome: /"history":\["deleted (carmen|dora|guest)"/,
    reason: "The history gave a deletion no author, although the peer knew the user.",
    changelog: "The history names the user who deleted a document, on all peers with `--authors`.",
  },
  {
    observations: /^with the shop away, .* delete \(tablet\) and (set a field|append in tags)/,
    outcome: /"restored":\["<undefined>"\]/,
    reason: "The restore waited for a site that had never had the record.",
    changelog: "A record that a device had deleted could not be restored while any other site was switched off.",
  },
  {
    observations: /peer\.(documents\("p"\)|records\("items\/"\))/,
    outcome: /^\["page","plain"\]$|^\[("items\/\d",?){5}\]$/,
    reason: "Programs for 0.6.0 pass a prefix in this way.",
    changelog: "`peer.records` and `peer.documents` take a string as the prefix.",
  },
  {
    observations: /^collection\(client, "items\/", { were: {} }\)/,
    outcome: /^"<undefined>"$/,
    reason: "Programs for 0.6.0 pass such an argument, and the methods of a peer only warn.",
    changelog: "`collection` warns about an option that it does not have.",
  },
];
