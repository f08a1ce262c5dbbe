/** The HTTP statuses and WebSocket close codes, for the error code reference. */
import { table } from "./markdown.ts";

const HTTP_STATUSES = [
  ["400, 413, 415", "The request is invalid or too large."],
  ["401", "The token is missing, invalid, expired or withdrawn. Get a new one."],
  [
    "403",
    "The token is valid but lacks the right, the [origin](../guides/authentication.md#allow-web-origins-cors) is " +
      "not allowed, or the peer is a follower.",
  ],
  ["404, 410", "The document does not exist, or the history or cursor has expired."],
  ["408", "An upload stalled while another one needed its memory."],
  ["409", "There is a conflict, such as an existing target, an unknown `base` or too many versions."],
  ["412", "A condition failed, and nothing was written."],
  [
    "422",
    "A [validation rule](../guides/validation.md) has refused the write. Or some [records of a bulk " +
      "write](../guides/records.md) have failed, and the others are written.",
  ],
  ["429, 503", "A rate limit was reached, or the peer is busy. Retry after `Retry-After` seconds."],
  ["504", "A wait timed out. A write may be committed even so, so check `code` before you repeat it."],
  ["507", "The peer's disk is full. Use another peer."],
];

const CLOSE_CODES = [
  ["1011", "The document is [quarantined](../guides/data-folder.md) or unreadable."],
  ["1012", "The peer is stopping."],
  [
    "1013",
    "Try again later: the peer is overloaded, its disk is full, too many edits are waiting for other peers, the " +
      "client reads too slowly, or the peer is in its [initial sync](../guides/clusters.md).",
  ],
  ["4400", "Invalid frame, update or document name."],
  ["4401", "Access denied."],
  ["4403", "The peer is a read-only follower."],
  [
    "4404",
    "The tab's document was deleted or renamed. The peer has asked for its edits first, but a reason that begins with " +
      "[`saved: `](providers.md#close-code-4404) does not cover later ones. Use the [guide's " +
      "code](../guides/browser-clients.md#handle-a-rename-or-deletion) to follow the rename or clear the tab's copy.",
  ],
  ["4408", "A connection without a credential sent nothing for 60 s. y-websocket never causes this."],
  ["4413", "A frame or the document exceeds 32 MiB."],
  ["4421", "The document lies in no [space](../guides/spaces.md) that this peer or address serves."],
  ["4501", "The token has expired, or could not be checked."],
  ["none", "The client did not answer pings for 30 to 60 s."],
];

export const STATUS_SECTIONS: readonly string[] = [
  "## HTTP statuses",
  table(["Status", "Meaning"], HTTP_STATUSES),
  "## WebSocket close codes",
  table(["Code", "Meaning"], CLOSE_CODES),
  "[Provider behaviour](providers.md#y-websocket) says after which codes a provider reconnects.",
];
