/** A document moves to another space and back. */
import { buffer } from "node:stream/consumers";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { exportStates } from "../../../src/backup/export-documents.ts";
import { PIECE_BYTES } from "../../../src/companions/stored-file.ts";
import { settle, startPeer, temporaryFolder } from "../../peers.ts";
import { patch, startClinics, valueOf } from "./clinics.ts";

const [HOME, AWAY] = ["north/p/1", "south/p/1"];
const NOTE = { format: "text", root: "note" };
const SCAN = Buffer.alloc(PIECE_BYTES + 1, "scan");

const statesOf = (folder, name) => Array.from(exportStates(folder, name, { move: true }), ({ state }) => state);
const idsOf = (list) => list.map(({ id }) => id);
const failure = (code) => expect.objectContaining({ code: `YARROW_${code}` });

async function copy({ hospital, folder }, from, to) {
  for (const state of statesOf(folder, from)) await hospital.importState(to, state);
}

async function move(site, from, to) {
  await copy(site, from, to);
  await site.hospital.delete(from);
}

async function startHospital(options = {}) {
  const folder = temporaryFolder();
  const spaces = { north: {}, south: {} };
  return { folder, hospital: await startPeer({ data: folder, authors: true, spaces, ...options }) };
}

it("[MOV13] a document moves there and back with its authors, versions, files and conflicts", LONG, async () => {
  const site = await startClinics();
  const { hospital, clinic } = site;
  await patch(clinic, HOME, { dose: 1 });
  await site.duringOutage(async () => {
    await patch(clinic, HOME, { dose: 2 }, "ann");
    await patch(hospital, HOME, { dose: 3 }, "bob");
  });
  await hospital.addFile(HOME, SCAN, { id: "scan", principal: "ann" });
  await hospital.write(HOME, "one ", { ...NOTE, principal: "ann" });
  const { id: version } = await hospital.saveVersion(HOME, { label: "first" });
  const view = async (peer, name) => ({
    value: await valueOf(peer, name),
    runs: (await peer.authors(name, { root: "note" })).runs,
    versions: await peer.versions(name),
    versionRuns: (await peer.authors(name, { root: "note", version })).runs,
    files: await peer.files(name),
    hasScan: SCAN.equals(await buffer(await peer.readFile(name, "scan"))),
    conflicts: (await peer.conflicts({ name })).map((conflict) => ({ ...conflict, name: "" })),
  });
  for (const [index, to] of [AWAY, HOME, AWAY, HOME].entries()) {
    const from = to === HOME ? AWAY : HOME;
    await hospital.write(from, "one ", { ...NOTE, append: true, principal: `user ${index}` });
    const before = await view(hospital, from);
    await move(site, from, to);
    expect(await view(hospital, to)).toEqual(before);
  }
  await site.sync();
  const { runs, conflicts } = await view(clinic, HOME);
  expect(runs.map(({ by }) => by)).toEqual(["ann", "user 0", "user 1", "user 2", "user 3"]);
  expect(conflicts).toMatchObject([{ kind: "overwritten", path: ["dose"] }]);
  await clinic.restoreConflict(HOME, conflicts[0].id);
  expect(await valueOf(clinic, HOME)).toEqual({ dose: conflicts[0].value });

  const other = await startPeer();
  for (const { name, state } of exportStates(site.folder, HOME)) await other.importState(name, state);
  expect(await view(other, HOME)).toMatchObject({ runs, hasScan: true });
});

it("[MOV13] a move carries the document as renamed, but nothing of earlier documents or longer names", async () => {
  const site = await startHospital();
  const { hospital } = site;
  for (const name of [HOME, `${HOME}0`]) {
    await hospital.write(name, "private", { ...NOTE, principal: "private" });
    await hospital.addFile(name, Buffer.from("private"));
    await hospital.saveVersion(name, { label: "private" });
  }
  await hospital.delete(HOME);
  await patch(hospital, "north/draft", { dose: 1 });
  await hospital.addFile("north/draft", SCAN, { id: "scan" });
  await hospital.rename("north/draft", HOME);
  expect(statesOf(site.folder, HOME).filter(({ update }) => Buffer.from(update).includes("private"))).toEqual([]);
  await move(site, HOME, AWAY);
  await hospital.rename(AWAY, "south/final");
  expect(idsOf(await hospital.files("south/final"))).toEqual(["scan"]);
});

it("[MOV15] a changed source is not deleted, and a repeated move keeps the changes under both names", async () => {
  const site = await startHospital();
  const { hospital } = site;
  await patch(hospital, HOME, { dose: 1 }, "ann");
  for (const id of ["a", "b", "c"]) await hospital.addFile(HOME, Buffer.from("same"), { id });
  const { id } = await hospital.saveVersion(HOME, { label: "first" });
  const { fingerprint } = await hospital.show(HOME);
  await copy(site, HOME, AWAY);
  await patch(hospital, HOME, { ward: 1 });
  await patch(hospital, AWAY, { bed: 1 });
  await Promise.all([hospital.removeFile(HOME, "a"), hospital.removeFile(AWAY, "b"), hospital.removeVersion(HOME, id)]);
  await expect(hospital.delete(HOME, { expects: fingerprint })).rejects.toEqual(failure("DOCUMENT_CHANGED"));

  await copy(site, HOME, AWAY);
  expect(await valueOf(hospital, AWAY)).toEqual({ dose: 1, ward: 1, bed: 1 });
  expect(idsOf(await hospital.files(AWAY))).toEqual(["c"]);
  expect(await hospital.versions(AWAY)).toEqual([]);
  await settle(hospital);
  const { root } = hospital.space("south").status();
  await copy(site, HOME, AWAY);
  expect(hospital.space("south").status().root).toBe(root);
  expect(await hospital.delete(HOME, { expects: (await hospital.show(HOME)).fingerprint })).toBe(true);
});

it("[MOV14] a target is refused if it is erased, taken, deleted meanwhile, against a rule or on a follower", async () => {
  const site = await startHospital({ validate: { "south/closed": () => "closed" } });
  const { hospital, folder } = site;
  for (const name of [HOME, "south/equal", "south/erased"]) await patch(hospital, name, { dose: 1 }, "ann");
  await hospital.erase("south/erased");
  const [document, authors] = statesOf(folder, HOME);
  const refusal = (name, state) => hospital.importState(name, state, { force: true }).catch((error) => error);
  for (const state of [document, authors]) {
    expect(await refusal("south/erased", state)).toEqual(failure("DOCUMENT_DELETED"));
    expect(await refusal("south/equal", state)).toEqual(failure("DOCUMENT_EXISTS"));
    expect(await refusal(HOME, state)).toEqual(failure("DOCUMENT_EXISTS"));
  }
  expect(await refusal("south/closed", document)).toEqual(failure("WRITE_REFUSED"));
  expect(await refusal(AWAY, authors)).toEqual(failure("DOCUMENT_NOT_FOUND"));
  await hospital.importState(AWAY, document);
  await expect(copy(site, AWAY, HOME)).rejects.toEqual(failure("DOCUMENT_EXISTS"));
  for (const wrong of [{ move: true }, { incarnation: 2 }, { companion: "0/other" }, { update: Uint8Array.of(9) }])
    expect(await refusal(AWAY, { ...authors, ...wrong })).toEqual(failure("UPDATE_INVALID"));
  await hospital.delete(AWAY);
  expect(await refusal(AWAY, authors)).toEqual(failure("DOCUMENT_DELETED"));
  await hospital.space("south").setRole("follower");
  expect(await refusal(AWAY, document)).toEqual(failure("FOLLOWER"));
});

it("[MOV14] a source is refused if it is absent or deleted, or lacks a part of a file or version", async () => {
  const { hospital, folder } = await startHospital();
  expect(() => statesOf(folder, HOME)).toThrow(failure("DOCUMENT_NOT_FOUND"));
  await patch(hospital, HOME, { dose: 1 });
  await hospital.addFile(HOME, SCAN);
  await hospital.saveVersion(HOME, { label: "first" });
  for (const [code, missing] of Object.entries({ FILE_INCOMPLETE: /\/1$/, DOCUMENT_QUARANTINED: /state/ })) {
    for (const state of statesOf(folder, HOME))
      if (!missing.test(state.companion)) await hospital.importState(`south/${code}`, state);
    expect(() => statesOf(folder, `south/${code}`)).toThrow(failure(code));
  }
  await hospital.delete(HOME);
  expect(() => statesOf(folder, HOME)).toThrow(failure("DOCUMENT_DELETED"));
});

it("[MOV15] a late edit stays a conflict of the old name, whose space receives no later write", async () => {
  const site = await startClinics();
  const { hospital, clinic } = site;
  await patch(clinic, HOME, { dose: 1 });
  await site.duringOutage(async () => {
    await patch(clinic, HOME, { dose: 2 }, "ann");
    await expect(hospital.rename(HOME, AWAY)).rejects.toMatchObject({ hint: expect.stringContaining("move: true") });
    await move(site, HOME, AWAY);
  });
  expect(await hospital.conflicts({ name: HOME })).toMatchObject([{ kind: "deleted", by: "ann" }]);
  const { root } = clinic.space("north").status();
  await patch(hospital, AWAY, { ward: 1 }, "bob");
  await site.sync();
  expect(clinic.space("north").status().root).toBe(root);
  await move(site, AWAY, HOME);
  expect(await valueOf(hospital, HOME)).toEqual({ dose: 1, ward: 1 });
  expect(await hospital.conflicts({ name: HOME })).toMatchObject([{ kind: "deleted", by: "ann" }]);
});
