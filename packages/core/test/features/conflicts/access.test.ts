/** Conflicts over HTTP, and in copies of a peer's data. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { exportStates } from "../../../src/backup/export-documents.ts";
import { restoreBackup } from "../../../src/index.ts";
import { caller } from "../../integration/application.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import {
  MARKDOWN,
  PLAN,
  contentOf,
  edit,
  heal,
  offlineUser,
  orphan,
  removeRoof,
  split,
  textsOf,
  typing,
} from "./outage.ts";

/** The token is the user's name. Only Ann may see deleted text. */
const authorize = ({ token }) => ({ user: token, access: "write", history: token === "ann" });
const json = async (response) => (await response).json();

it.each([
  ["a removed paragraph", (peer) => edit(peer, removeRoof)],
  ["a deleted document", (peer) => peer.delete("a")],
])("[CNF4] the preview of text in %s needs history, writes nothing, and equals the restore", async (_, remove) => {
  const [peer, other] = await split(2, { authorize });
  await remove(peer);
  await edit(other, typing(" By Friday."), { principal: "bob" });
  await heal([peer, other]);
  const [ann, bob] = ["ann", "bob"].map((user) => caller(peer, user));
  const read = () => json(ann("GET", "/documents/a?formatting=true"));
  const before = await read();
  const [{ id }] = await peer.conflicts({ name: "a" });
  expect((await bob("GET", `/conflicts/a?preview=${id}`)).status).toBe(403);
  expect((await ann("GET", "/conflicts/a?preview=none")).status).toBe(404);
  const { roots } = await json(ann("GET", `/conflicts/a?preview=${id}`));
  expect(roots.default.value).toContain("By Friday.");
  expect(await read()).toEqual(before);
  await peer.restoreConflict("a", id);
  expect((await read()).roots).toEqual(roots);
});

it("[CNF4] a user without history sees and resolves only their own conflicts", async () => {
  const peer = await startPeer({ authorize, authors: true });
  await peer.write("a", PLAN, MARKDOWN);
  const users = { bob: await offlineUser(peer), cyd: await offlineUser(peer) };
  await edit(peer, removeRoof);
  for (const [principal, user] of Object.entries(users)) await user.send(typing(`by ${principal}`), { principal });
  const [ann, bob] = ["ann", "bob"].map((user) => caller(peer, user));
  const { conflicts } = await json(ann("GET", "/conflicts/a"));
  const [own, other] = ["bob", "cyd"].map((user) => conflicts.find(({ by }) => by === user));
  for (const path of ["/conflicts/a", "/conflicts"]) expect((await json(bob("GET", path))).conflicts).toEqual([own]);
  expect((await bob("POST", `/conflicts/a?conflict=${other.id}`)).status).toBe(404);
  expect(await json(bob("DELETE", `/conflicts/a?conflict=${other.id}`))).toEqual({ dismissed: false });
  expect(await json(bob("POST", `/conflicts/a?conflict=${own.id}`))).toEqual({ restored: true });
  expect([await contentOf(peer), (await json(ann("GET", "/conflicts"))).conflicts]).toEqual([
    expect.stringContaining("by bob"),
    [other],
  ]);
  await peer.delete("a");
  expect((await ann("POST", `/conflicts/a?conflict=${other.id}`)).status).toBe(409);
});

it("[CNF9] the list of a prefix comes in pages of documents", async () => {
  const peer = await startPeer({ authorize });
  for (const name of ["n/b", "other", "n/a"]) await orphan(peer, "Soon", { name });
  const page = async (after) => {
    const { conflicts, next } = await json(caller(peer, "ann")("GET", `/conflicts?prefix=n/&limit=1&after=${after}`));
    return [conflicts.map(({ name }) => name), next];
  };
  expect([await page(""), await page("n/a"), await page("n/b")]).toEqual([
    [["n/a"], "n/a"],
    [["n/b"], "n/b"],
    [[], null],
  ]);
});

it("[CNF5] a backup and a full export have the conflicts", async () => {
  const [data, files] = [temporaryFolder(), temporaryFolder()];
  const peer = await startPeer({ data });
  const conflict = await orphan(peer, "Soon");
  await peer.backup(join(files, "backup"));
  await restoreBackup(join(files, "backup"), join(files, "restored"));
  const [restored, imported] = [await startPeer({ data: join(files, "restored") }), await startPeer()];
  for (const { name, state } of exportStates(data)) await imported.importState(name, state);
  for (const copy of [restored, imported]) expect(await copy.conflicts()).toEqual([conflict]);
});

it("[CNF5] the conflicts and kept edits of a deleted document do not follow a later document of its name", async () => {
  const peers = await split();
  const [here, there] = peers;
  await edit(there, typing("Kept"));
  const user = await offlineUser(here);
  await edit(here, removeRoof);
  await user.send(typing("Hidden"));
  await here.conflicts();
  await here.delete("a");
  await heal(peers);
  expect(await here.versions("a")).toMatchObject([{ kept: true }]);
  await here.write("a", "A party.", MARKDOWN);
  await here.rename("a", "public");
  await heal(peers);
  expect([await textsOf(here, "public"), await here.versions("public")]).toEqual([[], []]);
  expect((await textsOf(here)).sort()).toEqual(["Hidden", "Kept"]);
});
