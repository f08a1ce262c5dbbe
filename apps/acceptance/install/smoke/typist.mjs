/**
 * Types at the given peer as a page does, until it is killed. It prints each word once the peer has saved it and a stock
 * provider has received it. It does not run under Wine, where Node's WebSocket may fail to turn on TCP keep-alive.
 */
import { once } from "node:events";
import { writeSync } from "node:fs";
import { connect } from "@yarrow/core/client";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

const [url] = process.argv.slice(2);
const note = connect({ peers: [url] }).open("receipts");
const { doc } = new WebsocketProvider(url, "receipts", new Y.Doc(), { disableBc: true });
for (let count = 0; ; count++) {
  const word = `receipt-${count};`;
  note.doc.getText("body").insert(0, word);
  await note.saved();
  while (!doc.getText("body").toString().includes(word)) await once(doc, "update");
  writeSync(1, `${word}\n`);
}
