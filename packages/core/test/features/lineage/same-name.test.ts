/** Disconnected sites that use one name for different documents, and then rename or erase them. */
import { describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { exportStates } from "../../../src/backup/export-documents.ts";
import { Writer } from "../../../src/documents/writer.ts";
import { settle, startPeer, temporaryFolder } from "../../peers.ts";
import { append, cut, filesWith, synced, textOf } from "../versions/helpers.ts";

const TEMPLATE = Y.encodeStateAsUpdate(typed(new Y.Doc(), "Title."));
const TEXT = { format: "text", root: "body" };
const load = ({ name }) => (name === "untitled" ? { format: "update", content: TEMPLATE } : "empty");

const CREATIONS = [
  ["a seed", (peer) => peer.seed("untitled", TEMPLATE)],
  ["typing", (peer) => append(peer, "untitled", "Title.")],
  ["a load", (peer) => peer.show("untitled"), { load }],
  ["a copy", (peer) => peer.copy("template", "untitled")],
  ["an update", (peer) => peer.importUpdate("untitled", TEMPLATE)],
  ["an import", (peer) => peer.importState("untitled", { incarnation: 1, fence: [], update: TEMPLATE })],
  [
    "two writes",
    (peer) =>
      peer.write("untitled", "Tit", TEXT).then(() => peer.write("untitled", "Title.", { ...TEXT, overwrite: true })),
  ],
];

function typed(doc, text) {
  doc.getText("body").insert(doc.getText("body").length, text);
  return doc;
}

async function startSites(count, options = {}) {
  const folders = Array.from({ length: count }, () => temporaryFolder());
  const sites = [];
  for (const data of folders)
    sites.push(
      await startPeer({ cluster: "test", authors: true, data, peers: sites.map(({ url }) => url), ...options }),
    );
  await sites[0].importUpdate("template", TEMPLATE);
  await synced(...sites);
  const heal = async () => {
    for (const site of sites) await site.pauseLinks(false);
    await synced(...sites);
  };
  return { sites, folders, heal };
}

const labelsOf = async (peer, name) => (await peer.versions(name)).map(({ label }) => label);
const usersOf = async (peer, name) => (await peer.authors(name)).runs.flatMap(({ by }) => by ?? []);
const keptOf = async (peer) =>
  Promise.all(
    (await peer.conflicts()).map(async ({ name, id }) => [name, (await peer.openVersion(name, id)).roots.body.value]),
  );

describe("documents that only share a name", () => {
  it.each(sweep(CREATIONS))("[LIN10] stay apart when both are renamed, after %s", async (_how, create, options) => {
    const { sites, heal } = await startSites(2, options);
    await cut(sites[1]);
    const pages = [
      { peer: sites[0], name: "party", user: "ann" },
      { peer: sites[1], name: "board", user: "bob" },
    ];
    for (const { peer, name, user } of pages) {
      await create(peer);
      await append(peer, "untitled", ` ${name}`, user);
      await peer.saveVersion("untitled", { label: name });
      await peer.rename("untitled", name);
    }
    await heal();
    // Each peer finishes the earlier work on a name before it returns from a later rename of it.
    for (const peer of sites) {
      await append(peer, "untitled", "next");
      await peer.rename("untitled", `next-${sites.indexOf(peer)}`);
      await synced(...sites);
    }
    for (const { name, user } of pages) {
      const [peer] = sites;
      const found = [await textOf(peer, name), await labelsOf(peer, name), await usersOf(peer, name)];
      expect(found).toEqual([`Title. ${name}`, [name], [user]]);
    }
    expect(await keptOf(sites[0])).toEqual([]);
  });

  it("[LIN3] [LIN10] keep the edits of one that arrives between the two commits of the other's rename", async () => {
    const { sites, heal } = await startSites(2);
    const [here, there] = sites;
    await cut(there);
    await append(here, "untitled", "party");
    await append(there, "untitled", "board");
    const lastCommit = vi.spyOn(Writer.prototype, "delete").mockImplementationOnce(async function (deletion) {
      lastCommit.mockRestore();
      await heal();
      return this.delete(deletion);
    });
    await here.rename("untitled", "party");
    await synced(...sites);
    expect(await textOf(there, "party")).toBe("party");
    expect(await keptOf(there)).toEqual([["untitled", expect.stringContaining("board")]]);
  });

  it("[LIN3] keep their edits when the renames of both lead a kept version back to its name", async () => {
    const { sites, heal } = await startSites(2);
    const [here, there] = sites;
    await cut(there);
    await append(there, "a", "far");
    await there.rename("a", "b");
    await append(here, "b", "deleted");
    await here.delete("b");
    await append(here, "b", "near");
    await here.rename("b", "a");
    await heal();
    // Each peer finishes the earlier work on a name before it returns from a later rename of it.
    for (const peer of sites) {
      await append(peer, "a", "next");
      await peer.rename("a", `next-${sites.indexOf(peer)}`);
      await synced(...sites);
    }
    expect(new Set((await keptOf(here)).map(([, text]) => text))).toEqual(new Set(["far", "near"]));
  });

  it("[LIN10] leave the other one's edits, versions and pending updates under the old name", LONG, async () => {
    const { sites, heal } = await startSites(2);
    const [here, there] = sites;
    await cut(there);
    for (const peer of sites) await peer.seed("untitled", TEMPLATE);
    await there.saveVersion("untitled", { label: "board" });
    await append(there, "untitled", " board");
    const offline = typed(new Y.Doc(), "first");
    const first = Y.encodeStateAsUpdate(offline);
    await there.importUpdate(
      "untitled",
      Y.encodeStateAsUpdate(typed(offline, "!"), Y.encodeStateVectorFromUpdate(first)),
    );
    await here.rename("untitled", "party");
    await heal();
    expect(await keptOf(here)).toEqual([["untitled", "Title. board"]]);
    await here.importUpdate("party", first);
    await append(here, "untitled", "a third page");
    await here.rename("untitled", "third");
    expect(await textOf(here, "party")).not.toMatch(/board|!/);
    expect([await labelsOf(here, "party"), await labelsOf(here, "third")]).toEqual([[], []]);
    expect(await labelsOf(here, "untitled")).toContain("board");
  });

  it("[LIN10] are told apart by the peers that only received them", async () => {
    const { sites, heal } = await startSites(3);
    const [first, second, third] = sites;
    await cut(first);
    await second.seed("untitled", TEMPLATE);
    await synced(second, third);
    await cut(third);
    await append(third, "untitled", " late");
    await second.rename("untitled", "party");
    await first.seed("untitled", TEMPLATE);
    await append(first, "untitled", " board");
    await first.pauseLinks(false);
    await settle(first, second);
    expect(await second.conflicts()).toHaveLength(1);
    await heal();
    expect(await textOf(first, "party")).toBe("Title. late");
    expect(await keptOf(first)).toEqual([["untitled", "Title. board"]]);
  });

  it("[LIN10] stay apart if one has no origin, and ends before the sites reconnect", LONG, async () => {
    const { sites, heal } = await startSites(2);
    const [here, there] = sites;
    await cut(there);
    await here.seed("untitled", TEMPLATE);
    await here.rename("untitled", "party");
    // A document that begins with a pending update has no origin, as some stored documents have none.
    const doc = typed(new Y.Doc(), "The");
    const [first, afterFirst] = [Y.encodeStateAsUpdate(doc), Y.encodeStateVector(doc)];
    await there.importUpdate("untitled", Y.encodeStateAsUpdate(typed(doc, " board"), afterFirst));
    await there.importUpdate("untitled", first);
    await there.rename("untitled", "board");
    await heal();
    await append(there, "untitled", "next");
    await there.rename("untitled", "next");
    await synced(...sites);
    expect([await textOf(here, "party"), await textOf(here, "board")]).toEqual(["Title.", "The board"]);
  });

  it("[LIN10] are one document once they have merged", LONG, async () => {
    const { sites, heal } = await startSites(2);
    const [here, there] = sites;
    await cut(there);
    for (const peer of sites) await peer.seed("untitled", TEMPLATE);
    await heal();
    await cut(there);
    await append(there, "untitled", " late");
    await here.rename("untitled", "party");
    await heal();
    expect(await textOf(here, "party")).toBe("Title. late");
  });

  it("[LIN10] each send their editors to their own new name", LONG, async () => {
    const { sites, heal } = await startSites(2);
    await cut(sites[1]);
    for (const [index, peer] of sites.entries()) {
      const doc = typed(Object.assign(new Y.Doc(), { clientID: index + 1 }), "text");
      await peer.importUpdate("untitled", Y.encodeStateAsUpdate(doc));
      await peer.rename("untitled", `page-${index + 1}`);
      await peer.importUpdate("templated", TEMPLATE);
    }
    await sites[0].rename("templated", "party");
    await heal();
    const to = async (name, clients) => (await sites[0].renamedTo(name, { clients })).to;
    const template = [...Y.parseUpdateMeta(TEMPLATE).to.keys()];
    expect([await to("untitled", [1]), await to("untitled", [2])]).toEqual(["page-1", "page-2"]);
    expect(await to("templated", template)).toBe(undefined);
  });

  it.each(["party", "untitled"])("[LIN4] [LIN10] survive the erasure of the other one, as %s", LONG, async (erased) => {
    const { sites, folders, heal } = await startSites(2);
    const [here, there] = sites;
    await cut(there);
    for (const peer of sites) await peer.seed("untitled", TEMPLATE);
    await append(here, "untitled", " TOPSECRET");
    await append(there, "untitled", " board");
    await there.saveVersion("untitled", { label: "board" });
    await there.rename("untitled", "board");
    if (erased === "party") await here.rename("untitled", "party");
    await here.erase(erased);
    await heal();
    await append(here, "untitled", "next");
    await here.rename("untitled", "next");
    await synced(...sites);
    expect(folders.flatMap((folder) => filesWith(folder, "TOPSECRET"))).toEqual([]);
    expect([await textOf(here, "board"), await labelsOf(here, "board")]).toEqual(["Title. board", ["board"]]);
  });
});

it.each(sweep(CREATIONS))(
  "[LIN1] edits follow the rename of a document that began with %s",
  LONG,
  async (_how, create, options) => {
    const { sites, heal } = await startSites(2, options);
    const [here, there] = sites;
    await create(here);
    await synced(...sites);
    await cut(there);
    await append(there, "untitled", " late");
    await there.saveVersion("untitled", { label: "late" });
    await here.rename("untitled", "party");
    await heal();
    expect([await textOf(here, "party"), await labelsOf(here, "party")]).toEqual(["Title. late", ["late"]]);
  },
);

it("[LIN11] copies that two sites have loaded are one document if only one site renames it", LONG, async () => {
  const { sites, folders, heal } = await startSites(2, { load });
  const [here, there] = sites;
  await cut(there);
  await append(there, "untitled", " TOPSECRET", "bob");
  await there.saveVersion("untitled", { label: "late" });
  await here.rename("untitled", "draft");
  await here.rename("draft", "party");
  await heal();
  expect([await textOf(here, "party"), await labelsOf(here, "party"), await usersOf(here, "party")]).toEqual([
    "Title. TOPSECRET",
    ["late"],
    ["bob"],
  ]);
  expect(await keptOf(here)).toEqual([]);
  await here.erase("party");
  await settle(...sites);
  expect(folders.flatMap((folder) => filesWith(folder, "TOPSECRET"))).toEqual([]);
});

describe("copies of a seed without an origin", () => {
  async function splitAndType() {
    const { sites, heal } = await startSites(2);
    await sites[0].seed("seed", TEMPLATE);
    const { update } = await sites[0].show("seed");
    // A document that begins with a pending update has no origin, as some stored documents have none.
    const withGaps = new Map([...Y.parseUpdateMeta(update).to.keys()].map((client) => [client, 1]));
    await sites[0].importUpdate("untitled", Y.diffUpdate(update, Y.encodeStateVector(withGaps)));
    await sites[0].importUpdate("untitled", update);
    await synced(...sites);
    await cut(sites[1]);
    await append(sites[1], "untitled", " late");
    await sites[0].rename("untitled", "party");
    return { sites, heal };
  }

  it("[LIN11] are one document if only one site renames it", LONG, async () => {
    const { sites, heal } = await splitAndType();
    await heal();
    expect(await textOf(sites[0], "party")).toBe("Title. late");
  });

  it("[LIN11] stay apart if both sites rename them", async () => {
    const { sites, heal } = await splitAndType();
    const [here, there] = sites;
    await there.rename("untitled", "board");
    await heal();
    await append(there, "untitled", "next");
    await there.rename("untitled", "next");
    await synced(...sites);
    expect([await textOf(here, "party"), await textOf(here, "board")]).toEqual(["Title.", "Title. late"]);
  });
});

it("[LIN10] an export has no origins", async () => {
  const data = temporaryFolder();
  await append(await startPeer({ data }), "a", "text");
  expect([...exportStates(data)].map(({ state }) => state.fence)).toEqual([[]]);
});

it("[LIN14] an erasure spares a document that shares a template with it, but not its creator", LONG, async () => {
  const { sites, heal } = await startSites(2);
  const [here, there] = sites;
  await cut(there);
  for (const peer of sites) {
    await append(peer, "untitled", "Title.");
    await peer.importUpdate("untitled", TEMPLATE);
  }
  await there.rename("untitled", "board");
  await here.erase("untitled");
  await heal();
  expect(await textOf(here, "board")).toBe("Title.Title.");
});

it("[LIN10] late edits keep their authors if another document was renamed away from their new name", async () => {
  const { sites, heal } = await startSites(3);
  const [renaming, other, late] = sites;
  await append(renaming, "draft", "Early.", "ann");
  await synced(...sites);
  for (const site of [other, late]) await cut(site);
  await renaming.rename("draft", "plan");
  await append(other, "plan", "Other.", "bob");
  await other.rename("plan", "archived");
  await append(late, "draft", " Late.", "cyd");
  await other.pauseLinks(false);
  await synced(renaming, other);
  await heal();
  await settle(...sites);
  const kept = await renaming.conflicts();
  const authors = await Promise.all(kept.map(({ name, id }) => renaming.authors(name, { root: "body", version: id })));
  const runs = authors.flatMap((found) => found.runs).filter(({ text }) => text.includes("Late"));
  expect(runs).toMatchObject([{ text: " Late.", by: "cyd" }]);
});
