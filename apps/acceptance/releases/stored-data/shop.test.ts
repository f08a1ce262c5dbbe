/** Opens the protected peers, CSV exports and inherited stores that releases have written with `write/shop.mjs`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { collection } from "@yarrow/client/collection";
import { Wire, startClient } from "@yarrow/client/test/clients.ts";
import { newFile, openStorage } from "@yarrow/client/test/sqlite/databases.ts";
import { startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { say } from "@yarrow/peer/test/helpers/say.ts";
import { readStored, releasesWith, unpackStored } from "./stored.ts";

const authorize = ({ token }) => ({ user: token, access: "manage" });
const validate = { "items/": () => undefined };
const valuesOf = ({ state }) => state.records.map(({ value }) => value);

describe.for(releasesWith("shop.db"))("the shop of %s", (release) => {
  async function upgrade(options) {
    const data = temporaryFolder();
    unpackStored(release, "shop.db", join(data, "yarrow.db"));
    return { data, peer: await startPeer({ data, cluster: "corpus", authorize, ...options }) };
  }

  it("[STO38] [STO1301] remembers that it had rules", async () => {
    const { peer } = await upgrade({});
    expect(peer.status().problems).toMatchObject([{ part: "missing-rules" }]);
  });

  it("[STO38] [CSV1702] imports only the edited cell of its CSV export", async () => {
    const { data, peer } = await upgrade({ validate });
    await peer.writeRecords([{ name: "items/desk", value: { stock: 7 } }]);
    const file = join(temporaryFolder(), "shop.csv");
    writeFileSync(file, readStored(release, "shop.csv").toString().replace("lamp,10,", "lamp,9,"));
    expect(await say(["records", "import", file, "--data", data])).toMatchObject({ code: 0 });
    const records = await Array.fromAsync(peer.records({ prefix: "items/" }));
    expect(records.map(({ value }) => value)).toEqual([{ stock: 7 }, { stock: 9 }]);
  });

  it("[STO38] [WEB1200] keeps the earlier user's records on its tablet", async () => {
    const { storage } = openStorage(unpackStored(release, "tablet.db", newFile()));
    const staff = collection(startClient({ peers: [], offline: "tablet", storage, checkOwner: false }), "staff/");
    await until(() => staff.state.storage === "ready");
    expect(valuesOf(staff)).toEqual([{ salary: 1 }]);
  });

  it("[STO38] [WEB1200] hides the earlier user's records on its tablet, and sends the next user's patch", async () => {
    const { peer } = await upgrade({ validate });
    const wire = await Wire.to(peer);
    wire.cut();
    const { storage } = openStorage(unpackStored(release, "tablet.db", newFile()));
    const bob = startClient({ peers: [wire.url], token: "bob", offline: "tablet", storage });
    const staff = collection(bob, "staff/");
    const items = collection(bob, "items/");
    await until(() => [staff, items].every(({ state }) => state.storage === "ready"));
    expect([valuesOf(staff), valuesOf(items)]).toEqual([[], [{ stock: 1 }, { stock: 10 }]]);
    wire.mode = "up";
    await items.saved();
    expect((await peer.record("items/desk")).value).toEqual({ stock: 1 });
  });
});
