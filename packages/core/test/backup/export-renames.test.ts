/** Documents that are renamed while an export reads the data folder. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { exportDocuments, exportStates } from "../../src/backup/export-documents.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

/** More than a page, so that the names after them are read from a later snapshot. */
const FILLERS = Array.from({ length: 120 }, (_, index) => `m${1000 + index}`);

async function begin(exporter) {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const create = (name) => {
    const doc = new Y.Doc();
    doc.getText("text").insert(0, `made as ${name}`);
    return peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
  };
  await Promise.all(["b", ...FILLERS, "y", "z"].map(create));
  const running = exporter(data);
  const lines = [running.next().value];
  const readTo = (last?) => {
    for (let next = running.next(); !next.done; next = running.next()) {
      lines.push(next.value);
      if (next.value.name === last) break;
    }
    return lines.flatMap(({ name, update, state }) => {
      const origin = /made as (\w)/.exec(Buffer.from(update ?? state.update).toString("latin1"))?.[1];
      return origin === undefined || origin === "m" ? [] : [`${name}=${origin}`];
    });
  };
  return { peer, create, readTo };
}

it.each([exportDocuments, exportStates])("[CLI333] %o follows renames to earlier names", async (exporter) => {
  const { peer, readTo } = await begin(exporter);
  await peer.rename("z", "a");
  expect(readTo()).toEqual(["b=b", "y=y", "a=z"]);
});

it("[CLI333] a document is found if its old name is used again, or if it is renamed once more", async () => {
  const { peer, create, readTo } = await begin(exportDocuments);
  await peer.rename("z", "x");
  await peer.rename("x", "n");
  await peer.rename("n", "d");
  await create("z");
  await Promise.all(FILLERS.map((name) => create(`c/${name}`)));
  readTo("c/m1000");
  await peer.rename("d", "a");
  expect(readTo().filter((line) => !line.startsWith("c/"))).toEqual(["b=b", "y=y", "z=z", "a=z"]);
});

it("[CLI333] edits, new documents and renames of exported ones add nothing", async () => {
  const { peer, create, readTo } = await begin(exportDocuments);
  await create("m1000");
  await create("c");
  await peer.rename("b", "a");
  expect(readTo()).toEqual(["b=b", "y=y", "z=z"]);
});

it("[CLI333] only a full export can hold a document that takes an exported name", async () => {
  const [plain, full] = [await begin(exportDocuments), await begin(exportStates)];
  for (const { peer } of [plain, full]) {
    await peer.rename("b", "a");
    await peer.rename("z", "b");
  }
  expect(plain.readTo).toThrow("the export is incomplete, because b was replaced");
  expect(full.readTo()).toEqual(["b=b", "y=y", "a=b", "b=z"]);
});
