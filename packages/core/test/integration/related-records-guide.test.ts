/** Runs the code of docs/guides/related-records.md at a hospital, while a clinic is cut off. */
import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { runInThisContext } from "node:vm";
import { expect, onTestFinished, test, vi } from "vitest";
import * as Y from "yjs";
import { lastErasure } from "@yarrow/protocol";
import { LONG } from "@yarrow/testing/rounds";
import { exportStates } from "../../src/backup/export-documents.ts";
import { authorOf, patch, startClinics, valueOf } from "../features/moves/clinics.ts";
import { settle, startPeer, temporaryFolder, until } from "../peers.ts";
import { ask } from "../spaces/hosts.ts";
import { flipBit } from "../store/flip-bits.ts";

const guide = readFileSync(new URL("../../../../docs/guides/related-records.md", import.meta.url), "utf8");
const blocks = Array.from(guide.matchAll(/^```ts\n(.*?)^```$/gms), ([, code]) => code);
const program = stripTypeScriptTypes(blocks.join("\n").replaceAll(/^import .*\n/gm, ""));
const runGuide = runInThisContext(`(exportStates) => async (peer, Date = globalThis.Date) => {
  ${program}
  return { showPatient, erasePatient, movePatient, reconcile, validate, forwarded: () => Promise.all(forwarding.values()) };
}`)(exportStates);

const DATE = { date: "2027-01-05" };
const card = (id, site = "north") => `${site}/patients/${id}/card`;
const visit = (id, key = "a", site = "north") => `${site}/patients/${id}/visits/${key}`;
const notErased = (peer, prefix) =>
  peer.documents({ prefix, deleted: true }).filter(({ incarnation }) => incarnation !== lastErasure(incarnation));

async function start(atHospital?) {
  const clinics = await startClinics(undefined, atHospital);
  return { ...clinics, ...(await runGuide(clinics.hospital)) };
}

test("late records are shown with their parent", LONG, async () => {
  const { hospital, clinic, duringOutage, showPatient } = await start();
  await patch(clinic, card(1), { name: "Ada", phone: "1" });
  await duringOutage(async () => {
    for (const id of [1, 10]) await patch(clinic, card(id), { phone: "2" });
    for (const id of [1, 10]) await patch(clinic, visit(id), DATE);
    await patch(hospital, visit(1, "b"), { date: "2027-02-01" });
  });
  expect(await showPatient("north", 1)).toEqual({
    card: { name: "Ada", phone: "2" },
    visits: [{ date: "2027-02-01" }, DATE],
  });
  expect(await valueOf(clinic, card(10))).toEqual({ phone: "2" });
});

test("the visit of a deleted, renamed, moved or late parent is at most flagged", LONG, async () => {
  const { folder, hospital, clinic, sync, duringOutage, movePatient } = await start();
  const gone = ["deleted", "renamed", "moved"];
  for (const id of gone) await patch(clinic, card(id), { name: "Ada" });
  await duringOutage(async () => {
    for (const id of [...gone, "late"]) await patch(clinic, visit(id), DATE);
    await hospital.delete(card("deleted"));
    await hospital.rename(card("renamed"), card("other"));
    await movePatient(folder, "moved", "north", "south");
  });
  for (const id of gone) expect(await valueOf(clinic, visit(id))).toEqual({ ...DATE, orphan: true });
  expect(await valueOf(clinic, visit("late"))).toEqual(DATE);

  for (const id of ["deleted", "late"]) await patch(clinic, card(id), { name: "Ada" });
  await movePatient(folder, "moved", "north", "south");
  await sync();
  for (const name of [visit("deleted"), visit("late"), visit("moved", "a", "south")])
    expect(await valueOf(hospital, name)).toEqual(DATE);
});

test("[MOV14] a lost parent keeps its visit, and cannot be moved", LONG, async () => {
  const options = { data: temporaryFolder(), spaces: { north: {}, south: {} } };
  const before = await startPeer(options);
  await patch(before, card(1), { name: "Ada" });
  await before.close();
  flipBit(join(options.data, "spaces/north"), "update_log", "segments", "true");
  const peer = await startPeer(options);
  await expect(peer.record(card(1))).rejects.toMatchObject({ code: "YARROW_DOCUMENT_QUARANTINED" });
  await patch(peer, visit(1), DATE);
  const { reconcile } = await runGuide(peer);
  await reconcile({ name: visit(1), type: "document.updated" });
  await reconcile({ name: card(1), type: "document.updated" });
  expect(await valueOf(peer, visit(1))).toEqual(DATE);
  expect(() => exportStates(options.data, card(1), { move: true }).next()).toThrow("lost");
});

test("a request erases a patient under every name, with late visits and edits, and no other", async () => {
  const { folder, hospital, clinic, duringOutage, erasePatient, movePatient } = await start();
  for (const name of [card(1), visit(1), card(10)]) await patch(clinic, name, DATE);
  await duringOutage(async () => {
    await patch(clinic, visit(1, "late"), DATE);
    await patch(clinic, card(1), { allergy: "latex" });
    await hospital.rename(visit(1), visit(1, "renamed"));
    await movePatient(folder, 1, "north", "south");
    await erasePatient(1);
    await until(() => notErased(hospital, "north/patients/1/").length === 0);
  });
  expect(notErased(hospital, "south/patients/")).toEqual([]);
  for (const peer of [hospital, clinic]) {
    expect(notErased(peer, "north/patients/")).toMatchObject([{ name: card(10), state: "alive" }]);
    expect(await peer.conflicts({ prefix: "north/" })).toEqual([]);
  }
});

test("only a manager can request an erasure", LONG, async () => {
  const { validate } = await runGuide(await startPeer());
  const peer = await startPeer({ validate, authorize: ({ token }) => ({ user: "ann", access: token }) });
  const path = "/documents/north/admin/erasures/1?format=json";
  const request = (token) => ask(peer.url, "PUT", path, { token, body: { requested: true } });
  expect((await request("write")).text).toContain("Only a manager");
  expect((await request("manage")).status).toBe(200);
});

test.for(["south", "north"])("late edits follow a patient who is now in the %s", LONG, async (site) => {
  const { folder, hospital, clinic, sync, duringOutage, movePatient, forwarded } = await start();
  // The higher client id wins, so the late dose loses for one patient and wins for the other.
  const [ids, between] = [[100, 300], 200];
  const edit = async (peer, name, client, fields) => {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, (await peer.show(name)).update);
    doc.clientID = client;
    for (const [key, value] of Object.entries(fields)) doc.getMap("data").set(key, value);
    await peer.importUpdate(name, Y.encodeStateAsUpdate(doc), { principal: "nia" });
  };
  for (const id of ids) await patch(clinic, card(id), { allergy: "none", dose: 1, ward: 1 });
  await duringOutage(async () => {
    for (const id of ids) {
      await edit(clinic, card(id), id, { allergy: "latex", dose: 2 });
      await movePatient(folder, id, "north", "south");
      await edit(hospital, card(id, "south"), between, { dose: 3, ward: 2 });
      if (site === "north") await movePatient(folder, id, "south", "north");
    }
  });
  await forwarded();
  await sync();
  for (const id of ids) {
    const [name, dose, value] = [card(id, site), ...(id > between ? [2, 3] : [3, 2])];
    expect(await valueOf(hospital, name)).toEqual({ allergy: "latex", dose, ward: 2 });
    expect(await hospital.conflicts({ name })).toMatchObject([{ kind: "overwritten", path: ["dose"], value }]);
    expect(await authorOf(hospital, name, "allergy")).toBe("nia");
  }
  const conflicts = await clinic.conflicts({ prefix: "north/" });
  expect(conflicts.filter(({ version }) => version !== undefined)).toEqual([]);
});

test("a patch under the old name creates no second card, and the patient can still return", LONG, async () => {
  const { validate } = await start();
  const data = temporaryFolder();
  const peer = await startPeer({ data, spaces: { north: {}, south: {} }, validate });
  const { movePatient } = await runGuide(peer);
  await patch(peer, card(1), { name: "Ada" });
  await movePatient(data, 1, "north", "south");
  await expect(patch(peer, card(1), { room: 9 })).rejects.toThrow("may have moved");
  await movePatient(data, 1, "south", "north");
  expect(await valueOf(peer, card(1))).toEqual({ name: "Ada" });
});

test("[MOV17] a late change stays a conflict unless the rules accept it from its one author", LONG, async () => {
  const rule = ({ access, before, after }) =>
    access === "write" && before.data.dose !== after.data.dose ? "Ask a doctor" : undefined;
  const { folder, hospital, clinic, duringOutage, movePatient, forwarded } = await start({ validate: { "": rule } });
  const logged = vi.spyOn(console, "error").mockReturnValue();
  onTestFinished(() => logged.mockRestore());
  const record = { dose: 1, drug: "a" };
  const staying = ["file", "nameless", "refused"];
  for (const id of [...staying, "stopped"]) await patch(clinic, card(id), record);
  await duringOutage(async () => {
    await clinic.addFile(card("file"), Buffer.from("scan"), { principal: "nia" });
    await patch(clinic, card("nameless"), { drug: "b" });
    await patch(clinic, card("refused"), { dose: 9 }, "nia");
    await patch(clinic, card("stopped"), { drug: null }, "nia");
    for (const id of [...staying, "stopped"]) await movePatient(folder, id, "north", "south");
  });
  await forwarded();
  expect(await valueOf(hospital, card("stopped", "south"))).toEqual({ dose: 1 });
  for (const id of staying) expect(await valueOf(hospital, card(id, "south"))).toEqual(record);
  expect(await hospital.conflicts({ prefix: "north/" })).toMatchObject(staying.map((id) => ({ name: card(id) })));
});

test("a move keeps its source until the target is archived, and after a timeout", LONG, async () => {
  const data = temporaryFolder();
  const archive = { url: pathToFileURL(temporaryFolder()).href };
  const peer = await startPeer({ data, archive, spaces: { north: {}, south: {} } });
  let now = 0;
  const clock = { now: () => (now += 60_000) };
  const { movePatient } = await runGuide(peer, clock);
  await patch(peer, card(1), { name: "Ada" });
  await expect(movePatient(data, 1, "north", "south")).rejects.toThrow("not archived");
  expect(await valueOf(peer, card(1))).toEqual({ name: "Ada" });

  clock.now = Date.now;
  await patch(peer, card(1), { room: 2 });
  let waitingRows;
  const moved = movePatient(data, 1, "north", "south").then(() => {
    ({ waitingRows } = peer.space("south").status().archive);
  });
  await until(() => settle(peer.space("south")).then(() => waitingRows !== undefined));
  await moved;
  expect(waitingRows).toBe(0);
  expect(await valueOf(peer, card(1))).toBeUndefined();
});
