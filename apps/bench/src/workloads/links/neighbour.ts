/**
 * A program beside a peer in its namespace. `webhook PORT` accepts every event. `page URL` keeps a document open, and
 * types one character for each SIGUSR2. Both print a line when they are ready.
 */
import { createServer } from "node:http";
import * as Y from "yjs";
import { openStockClient, synced } from "../../clients/stock-client.ts";

const [kind, where] = process.argv.slice(2);
if (kind === "webhook") {
  const server = createServer((request, response) => request.resume().on("end", () => response.end()));
  server.listen(Number(where), "127.0.0.1", () => console.log("ready"));
} else {
  const client = openStockClient(where!, "page");
  const { awareness } = client.provider;
  const text = client.doc.getText("text");
  awareness.setLocalStateField("user", { name: "Amara Okoye", color: "#2a7f62" });
  process.on("SIGUSR2", () => {
    text.insert(text.length, "a");
    const position = Y.createRelativePositionFromTypeIndex(text, text.length, -1);
    awareness.setLocalStateField("cursor", { anchor: position, head: position });
  });
  await synced(client);
  console.log("ready");
}
