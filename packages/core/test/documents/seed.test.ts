/** Documents that several begin at once. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import type { Peer } from "../../src/api/peer.ts";
import { rootsEqual, startLine, startPeer, until } from "../peers.ts";

function template(text = "Agenda:\n"): Y.Doc {
  const doc = new Y.Doc();
  doc.getText("body").insert(0, text, { bold: true });
  doc.getMap("page").set("blocks", Y.Array.from([new Y.Text("first"), new Y.Map([["done", false]])]));
  return doc;
}

const rootsOf = async (peer: Peer): Promise<unknown> => {
  const { body, page } = (await peer.show("n"))?.roots ?? {};
  return [body?.value, page?.value];
};
const CONTENT = ["Agenda:\n", { blocks: ["first", { done: false }] }];

it("[API38] disconnected peers that seed a document with the same content have it once", async () => {
  const peers = (await startLine(2)) as [Peer, Peer];
  const [a, b] = peers;
  const begin = async (): Promise<void> => {
    await a.pauseLinks(true);
    // Two documents of two programs, one of them as bytes of another encoding.
    const begun = await Promise.all([a.seed("n", template()), b.seed("n", Y.encodeStateAsUpdateV2(template()))]);
    expect(begun).toEqual([true, true]);
    expect(await a.seed("n", template())).toBe(false);
    await using handle = await a.open("n");
    handle.doc.getText("body").insert(8, "lunch");
    await handle.saved();
    await a.pauseLinks(false);
    await until(() => rootsEqual(peers));
    for (const peer of peers) expect(await rootsOf(peer)).toEqual(["Agenda:\nlunch", CONTENT[1]]);
  };
  await begin();
  await a.delete("n");
  await until(() => rootsEqual(peers));
  await begin();
});

it("[API38] of several concurrent seeds on one peer, exactly one applies, and nothing else changes", async () => {
  const peer = await startPeer();
  const begun = await Promise.all(
    [template(), template(), template("Other"), template()].map((doc) => peer.seed("n", doc)),
  );
  expect(begun).toEqual([true, false, false, false]);
  expect(await rootsOf(peer)).toEqual(CONTENT);
  expect(await peer.seed("empty", new Y.Doc())).toBe(false);
  await peer.seed("n/longer", template());
  expect(peer.documents().map(({ name }) => name)).toEqual(["n", "n/longer"]);
});

it("[API38] a document of any size can be seeded, and invalid content is rejected", async () => {
  const peer = await startPeer();
  const large = template("x".repeat(100_000));
  expect(await peer.seed("large", large)).toBe(true);
  expect((await peer.show("large"))?.roots["body"]?.value).toBe("x".repeat(100_000));
  const before = Y.encodeStateVector(large);
  large.getText("body").insert(5, "part");
  const part = Y.encodeStateAsUpdate(large, before);
  for (const wrong of ["text", {}, null, Uint8Array.of(1, 2, 3), part]) {
    await expect(peer.seed("n", wrong as never)).rejects.toMatchObject({ code: "YARROW_UPDATE_INVALID" });
  }
  await peer.setRole("follower");
  await expect(peer.seed("n", template())).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
});
