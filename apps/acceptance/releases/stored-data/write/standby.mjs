/**
 * Writes the database of a standby whose search marks cover a race between two connected editors.
 * `../peers.test.ts` says what must become of it.
 */
import { copyFileSync } from "node:fs";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { settle, site, until } from "./sites.mjs";

export async function writeStandby() {
  const primary = await site("primary");
  const standby = await site("standby", { role: "follower", peers: [primary.url] });
  await primary.writeRecords([{ name: "board", value: { owner: "nobody" } }]);
  // Stock providers, because Yarrow's client reports a value that loses while it is unsaved.
  const editors = ["ann", "bob"].map(
    (token) => new WebsocketProvider(primary.url, "board", new Y.Doc(), { disableBc: true, params: { token } }),
  );
  await until(() => editors.every(({ synced }) => synced));
  for (const [at, { doc }] of editors.entries()) doc.getMap("data").set("owner", `editor ${at}`);
  await until(() => editors.every(({ doc }) => editors.every((other) => doc.store.clients.has(other.doc.clientID))));
  for (const editor of editors) editor.destroy();
  await settle(primary, standby);
  if ((await primary.conflicts()).length > 0) throw new Error("the writer has listed the race");

  // A confirmed demotion hands the final marks over.
  await primary.setRole("follower");
  await until(() => primary.status().demotion?.state === "confirmed");
  await Promise.all([standby.close(), primary.close()]);
  copyFileSync("standby/yarrow.db", "out/standby.db");
}
