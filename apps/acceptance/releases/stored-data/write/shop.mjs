/**
 * Writes a peer with protections, a CSV export of its records, and the store of a tablet that has passed from Ann to Bob.
 * `../shop.test.ts` says what must become of them.
 */
import { execFile } from "node:child_process";
import { copyFileSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { promisify } from "node:util";
import { connect } from "@yarrow/core/client";
import { collection } from "@yarrow/core/client/collection";
import { sqliteStorage } from "@yarrow/core/client/sqlite";
import { lineTo, settle, site, until } from "./sites.mjs";

export async function writeShop(command) {
  const shop = await site("protected", { validate: { "items/": () => undefined } });
  await shop.writeRecords([
    { name: "items/lamp", value: { stock: 10 } },
    { name: "items/desk", value: { stock: 2 } },
    { name: "staff/ann", value: { salary: 1 } },
  ]);
  await passTablet(shop);
  const words = [command, "records", "export", "--csv", "--prefix", "items/", "--data", "protected"];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  writeFileSync("out/shop.csv", stdout);
  await settle(shop);
  await shop.close();
  copyFileSync("protected/yarrow.db", "out/shop.db");
}

async function passTablet(shop) {
  const line = await lineTo(shop);
  const database = new DatabaseSync("out/tablet.db");
  const storage = sqliteStorage(database);
  const logIn = (token) => connect({ peers: [line.url], token, offline: "tablet", storage });
  const isInUse = ({ state }) => state.loaded && state.storage === "ready" && state.connection === "connected";

  const ann = logIn("ann");
  const staff = collection(ann, "staff/");
  await until(() => isInUse(staff));
  ann.close();
  await storage.idle();

  const bob = logIn("bob");
  const items = collection(bob, "items/");
  await until(() => isInUse(items));
  line.cut();
  await until(() => items.state.connection === "offline");
  await items.patch("items/desk", { stock: 1 });
  bob.close();
  await storage.idle();
  database.close();
}
