/** A tab brings its document to a peer that has not received it, and the first peer renames it meanwhile. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { Awareness, encodeAwarenessUpdate } from "y-protocols/awareness";
import { cut, synced } from "@yarrow/core/test/features/versions/helpers.ts";
import { startLine, until } from "@yarrow/core/test/peers.ts";
import { RawClient, syncFrame } from "@yarrow/core/test/raw-clients.ts";
import { Wire, keptTexts, openConnected, storedText, textOf } from "../clients.ts";

async function startApart() {
  const [here, there] = await startLine(2);
  await synced(here, there);
  await cut(there);
  return [here, there];
}

it("[LIN13] a document that the client brings to a second peer follows a rename at the first", async () => {
  const [here, there] = await startApart();
  await here.write("a", "one", { format: "text", root: "body" });
  const wire = await Wire.to(here);
  const note = await openConnected({ peers: [wire.url, there.url] }, "a");
  wire.cut();
  textOf(note).insert(3, " two");
  await note.saved();
  for (const [from, to] of ["ab", "bc"]) await here.rename(from, to);
  await there.pauseLinks(false);
  await until(() => note.name === "c" || note.state.connection === "deleted");
  expect(note.name).toBe("c");
  await expect.poll(() => storedText(here, "c")).toBe("one two");
  expect(await keptTexts(there)).toEqual([]);
});

it("[LIN13] a tab with any provider that creates its document at two peers creates only one", async () => {
  const [here, there] = await startApart();
  const doc = new Y.Doc();
  const awareness = new Awareness(doc);
  const state = encodeAwarenessUpdate(awareness, [doc.clientID]);
  awareness.destroy();
  for (const peer of [here, there]) {
    textOf({ doc }).insert(0, "word ");
    const tab = await RawClient.attached(peer.url, "a");
    tab.send(Uint8Array.of(1, state.length, ...state));
    tab.send(syncFrame(1, Y.encodeStateAsUpdate(doc)));
    await until(() => peer.documents().length === 1);
    tab.close();
  }
  await here.rename("a", "b");
  await there.pauseLinks(false);
  await expect.poll(() => storedText(here, "b")).toBe("word word ");
  expect(await keptTexts(there)).toEqual([]);
});
