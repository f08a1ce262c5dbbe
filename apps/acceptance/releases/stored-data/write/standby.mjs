/**
 * Writes the database of a standby whose search marks cover a race between two connected editors.
 * `../peers.test.ts` says what must become of it.
 */
import { copyFileSync } from "node:fs";
import { connect } from "@yarrow/core/client";
import { settle, site, until } from "./sites.mjs";

export async function writeStandby() {
  const primary = await site("primary");
  const standby = await site("standby", { role: "follower", peers: [primary.url] });
  await primary.writeRecords([{ name: "board", value: { owner: "nobody" } }]);
  const clients = ["ann", "bob"].map((token) => connect({ peers: [primary.url], token }));
  const boards = clients.map((client) => client.open("board"));
  await until(() => boards.every(({ state }) => state.loaded && state.connection === "connected"));
  // Edits that arrive just after a link has opened are examined.
  await settle(primary, standby);
  for (const [at, { doc }] of boards.entries()) doc.getMap("data").set("owner", `editor ${at}`);
  await Promise.all(boards.map((board) => board.saved()));
  for (const client of clients) client.close();
  await settle(primary, standby);
  if ((await primary.conflicts()).length > 0) throw new Error("the writer has listed the race");

  // A confirmed demotion hands the final marks over.
  await primary.setRole("follower");
  await until(() => primary.status().demotion?.state === "confirmed");
  await Promise.all([standby.close(), primary.close()]);
  copyFileSync("standby/yarrow.db", "out/standby.db");
}
