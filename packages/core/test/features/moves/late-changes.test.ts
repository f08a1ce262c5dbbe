/** What a move has not taken along is listed under the old name, and can be forwarded as its author's edit. */
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { restoreArchive } from "../../../src/index.ts";
import { Device } from "../../faults/device.ts";
import { settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { connectClient } from "../../stock-client.ts";
import { authorOf, patch, startClinics, valueOf } from "./clinics.ts";

const CARD = { dose: 1, drugs: { a: 1, b: 2 } };
const STOPPED = { root: "data", path: ["drugs", "a"] };
const AS_NIA = { as: { user: "nia", access: "write" } };
const WITH_USERS = { authors: true, authorize: () => ({ user: "nia", access: "write" }) };

async function endMove(peer, name) {
  const { fingerprint } = await peer.show(name);
  await peer.delete(name, { expects: fingerprint, moved: { files: await peer.files(name) } });
}

async function copyOf(peer, name) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, (await peer.show(name)).update);
  return doc;
}

test("[MOV16] late removals and files are listed after a move, and not after a deletion", async () => {
  const { hospital, clinic, duringOutage } = await startClinics();
  const names = ["behind", "deleted", "file", "mixed", "removal", "renamed"].map((id) => `north/${id}`);
  const [behind, deleted, file, mixed, removal, renamed] = names;
  const scan = (name, id) => clinic.addFile(name, Buffer.from(id), { id, principal: "nia" });
  for (const name of names) {
    await patch(clinic, name, { ...CARD, old: 1 }, "doctor");
    await patch(clinic, name, { old: null }, "doctor");
  }
  await scan(file, "early");
  await duringOutage(async () => {
    for (const name of [deleted, mixed, removal, renamed]) await patch(clinic, name, { drugs: { a: null } }, "nia");
    for (const name of [deleted, file, renamed]) await scan(name, "late");
    await patch(clinic, mixed, { dose: 2 }, "doctor");
    await patch(hospital, behind, { dose: null }, "doctor");
    await hospital.delete(deleted);
    await hospital.rename(renamed, "north/second");
    for (const name of [behind, file, mixed, removal, "north/second"]) await endMove(hospital, name);
  });
  const conflicts = await hospital.conflicts({ prefix: "north/" });
  expect(new Set(conflicts.map(({ name, by, value }) => ({ name, by, value })))).toEqual(
    new Set([
      { name: file, by: "nia", value: { file: "late" } },
      { name: mixed, by: null, value: [{ root: "data", path: ["dose"], value: 2 }, STOPPED] },
      { name: removal, by: "nia", value: [STOPPED] },
      { name: "north/second", by: "nia", value: [STOPPED] },
      { name: "north/second", by: "nia", value: { file: "late" } },
    ]),
  );
  const restoring = hospital.restoreConflict(file, conflicts[0].id);
  await expect(restoring).rejects.toMatchObject({ code: "YARROW_CONFLICT_UNRESTORABLE" });
  await duringOutage(async () => {
    for (const { name, id } of conflicts) await hospital.dismissConflict(name, id);
  });
  expect(await clinic.conflicts({ prefix: "north/" })).toEqual([]);
});

test("[MOV16] so are those that a device, a tab or an upload brings", LONG, async () => {
  const host = await startPeer(WITH_USERS);
  const device = new Device("nia", "cards/");
  onTestFinished(() => device.close());
  const names = ["cards/device", "cards/tab", "cards/upload"];
  for (const name of names) await patch(host, name, CARD);
  await device.load({ prefix: "" }, { host });
  await device.records.patch("cards/device", { drugs: { a: null } });
  const doc = await copyOf(host, "cards/tab");
  doc.getMap("data").get("drugs").delete("a");
  for (const name of names) await endMove(host, name);
  await settle(host);

  await device.visit({ host }, () => device.records.state.saved);
  connectClient(host.url, "cards/tab", "3.1.0", doc);
  await host.addFile("cards/upload", Buffer.from("scan"), { id: "scan", deleted: true, principal: "nia" });
  await until(async () => (await host.conflicts()).length === 3);
  const values = [[STOPPED], [STOPPED], { file: "scan" }];
  expect(await host.conflicts()).toMatchObject(values.map((value) => ({ by: "nia", value })));
});

test("[MOV16] a late removal is listed after a restore from the archive of a lost site", LONG, async () => {
  const options = { cluster: "test", archive: { url: pathToFileURL(temporaryFolder()).href } };
  const hospital = await startPeer(options);
  const clinic = await startPeer({ ...options, peers: [hospital.url] });
  await patch(hospital, "card", CARD);
  await settle(hospital, clinic);
  await clinic.pauseLinks(true);
  await patch(clinic, "card", { drugs: { a: null } }, "nia");
  await endMove(hospital, "card");
  for (const peer of [hospital, clinic]) await peer.close();
  const data = temporaryFolder();
  await restoreArchive(options.archive.url, data);
  const restored = await startPeer({ data, cluster: "test" });
  await settle(restored);
  expect(await restored.conflicts()).toMatchObject([{ value: [STOPPED] }]);
});

test("[MOV16] an edit has no single author while it carries another user's late edit", LONG, async () => {
  const { hospital, clinic, duringOutage } = await startClinics(undefined, WITH_USERS);
  const name = "north/card";
  await patch(clinic, name, CARD);
  let doc;
  await duringOutage(async () => {
    await patch(clinic, name, { dose: 9 }, "bob");
    doc = await copyOf(clinic, name);
    await endMove(hospital, name);
  });
  doc.getMap("data").set("ward", 2);
  connectClient(hospital.url, name, "3.1.0", doc);
  await until(async () => (await hospital.conflicts({ name })).length === 2);
  const conflicts = await hospital.conflicts({ name });
  expect(conflicts.map(({ by }) => by)).toEqual(["bob", null]);
  await hospital.removeVersion(name, conflicts[0].version);
  expect(await hospital.conflicts({ name })).toMatchObject([{ by: "nia" }]);
});

test("[MOV16] only an unchanged source ends, and leaves no conflict however much it has deleted", async () => {
  const peer = await startPeer();
  const doc = new Y.Doc();
  doc.getText("text").insert(0, "x".repeat(100_000));
  doc.getText("text").delete(1, 99_999);
  await peer.importUpdate("note", Y.encodeStateAsUpdate(doc));
  const stale = { expects: "1".repeat(32), moved: { files: [] } };
  await expect(peer.delete("note", stale)).rejects.toMatchObject({ code: "YARROW_DOCUMENT_CHANGED" });
  for (const wrong of [{ moved: true }, { moved: { files: ["id"] } }, { expects: undefined }])
    await expect(peer.delete("note", { ...stale, ...wrong })).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
  await endMove(peer, "note");
  await settle(peer);
  expect(await peer.conflicts()).toEqual([]);
});

test("[MOV17] a state imported as a user is their edit, and reaches only its own living document", async () => {
  const rule = ({ user, access, after }) => (after?.data.dose > 5 ? `not ${user} with ${access}` : undefined);
  const peer = await startPeer({ authors: true, validate: { "": rule } });
  await patch(peer, "card", CARD, "doctor");
  const doc = await copyOf(peer, "card");
  const withDose = (dose) => {
    doc.getMap("data").set("dose", dose);
    return { incarnation: 1, fence: [], update: Y.encodeStateAsUpdate(doc) };
  };
  await expect(peer.importState("card", withDose(9), AS_NIA)).rejects.toMatchObject({ reason: "not nia with write" });
  const state = withDose(2);
  expect(await peer.importState("card", state, AS_NIA)).toEqual({ outcome: "merged" });
  expect([await authorOf(peer, "card", "dose"), await authorOf(peer, "card", "drugs")]).toEqual(["nia", "doctor"]);

  for (const [change, as, code] of [
    [{ incarnation: 3 }, AS_NIA.as, "YARROW_DOCUMENT_NOT_FOUND"],
    [{ incarnation: 2 }, AS_NIA.as, "YARROW_CONFIG_INVALID"],
    [{}, { user: null, access: "write" }, "YARROW_CONFIG_INVALID"],
    [{}, { user: "nia", access: "read" }, "YARROW_CONFIG_INVALID"],
    [{}, null, "YARROW_CONFIG_INVALID"],
  ])
    await expect(peer.importState("card", { ...state, ...change }, { as })).rejects.toMatchObject({ code });
  for (const end of [peer.delete, peer.erase]) {
    await end("card");
    await patch(peer, "card", { other: true });
    expect(await peer.importState("card", state, AS_NIA)).toEqual({ outcome: "superseded" });
    expect(await valueOf(peer, "card")).toEqual({ other: true });
  }
});
