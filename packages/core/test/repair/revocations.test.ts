import fs from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { authorizeByToken } from "../../src/auth/token-authorize.ts";
import { repairFolder } from "../../src/repair/repair-folder.ts";
import { caller, signJwt, statusOf } from "../integration/application.ts";
import { rootsEqual, startPeer, until } from "../peers.ts";
import { pageWith, stoppedShop } from "./shop.ts";
import { overwrite, pagesOf } from "./sites.ts";

const key = createApplicationKey();
const options = { cluster: "test", authorize: authorizeByToken({ issuers: [{ keys: [key.publicKey] }] }) };
const tokens = await Promise.all(["<ann>", "bob"].map((user) => signJwt(key, user)));
const statusesAt = (peer) => Promise.all(tokens.map((token) => statusOf(caller(peer, token)("GET", "/documents"))));
const revokedShop = () => stoppedShop((peer) => peer.revoke({ user: "<ann>" }), options);
const LOSSES = {
  content: (data) => [pageWith(data, "ann")],
  name: (data) => [...pagesOf(data, "document"), ...pagesOf(data, "document_name")],
};

function startAfterLoss(data, what) {
  overwrite(data, LOSSES[what](data));
  repairFolder({ kind: "repair", folder: data, keep: false });
  return startPeer({ ...options, data });
}

test.each(Object.keys(LOSSES))(
  "[STO97] a revocation outlasts the loss of its %s, and reaches other peers",
  async (what) => {
    const shop = await startAfterLoss(await revokedShop(), what);
    expect(await statusesAt(shop)).toEqual([401, 200]);
    const office = await startPeer({ ...options, peers: [shop.url] });
    await office.waitFor(await shop.revoke({ user: "cyd" }));
    await until(() => rootsEqual([shop, office]));
    expect(await statusesAt(office)).toEqual([401, 200]);
  },
);

test("[STO97] a damaged copy of the revocations is ignored, and written again", async () => {
  const data = await revokedShop();
  const file = join(
    data,
    fs.readdirSync(data).find((name) => name.startsWith("revocations-")),
  );
  fs.writeFileSync(file, fs.readFileSync(file, "utf8").replace("<ann>", "bob").trimEnd());
  await (await startPeer({ ...options, data })).close();
  expect(await statusesAt(await startAfterLoss(data, "content"))).toEqual([401, 200]);
});
