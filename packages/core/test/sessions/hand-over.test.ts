/** A tab whose document was deleted or renamed hands over its edits before the peer closes it. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { HocuspocusProvider, HocuspocusProviderWebsocket } from "@hocuspocus/provider";
import { seenMarks } from "@yarrow/replica";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { VERSIONS_MAX } from "../../src/base/limits.ts";
import {
  TRANSPORTS,
  Wire,
  keptTexts,
  startClient,
  storedText,
  textOf,
  useTransport,
} from "@yarrow/client/test/clients.ts";
import { HAND_OVER_MS_MAX } from "../../src/sessions/connection-limits.ts";
import { HandOver } from "../../src/sessions/hand-over.ts";
import { useIndexedDb } from "../indexed-db.ts";
import { startLine, startPeer, until } from "../peers.ts";
import { ProviderSocket } from "../provider-socket.ts";
import { syncFrame } from "../raw-clients.ts";
import { RELEASES, connectClient, connectSynced } from "../stock-client.ts";

useIndexedDb();

const ann = () => ({ user: "ann", access: "write" });

/** Creates a document, and returns a copy of it with offline typing. */
async function offlineCopy(peer, name, text = "text", typed = " offline") {
  const [author, copy] = [new Y.Doc(), new Y.Doc()];
  author.getText("body").insert(0, text);
  await peer.importUpdate(name, Y.encodeStateAsUpdate(author));
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(author));
  copy.getText("body").insert(text.length, typed);
  return copy;
}

function clone(doc) {
  const copy = new Y.Doc();
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(doc));
  return copy;
}

async function annsText(peer, name, version) {
  const { runs } = await peer.authors(name, { root: "body", version });
  return runs.flatMap(({ by, text }) => (by === "ann" ? text : [])).join("");
}

/** Resolves to the code of the provider's next close, and the verdict in its reason. */
function closeOf({ provider }) {
  return new Promise((resolve) =>
    provider.on("connection-close", (event) => {
      if (event === null) return;
      provider.shouldConnect = false;
      resolve(`${event.code} ${/^(saved|erased): /.exec(event.reason)?.[1] ?? ""}`.trim());
    }),
  );
}

/** Connects a stock provider whose rejections are not delayed. */
const visit = (peer, name, doc, release) => closeOf(connectClient(peer.url, `${name}?client=yarrow`, release, doc));

describe("a stock provider", () => {
  it.each(sweep(Object.keys(RELEASES)))("[HND1] %s sends its edits through two renames", async (release) => {
    const peer = await startPeer();
    const copy = await offlineCopy(peer, "a");
    await peer.rename("a", "b");
    await peer.rename("b", "c");
    await peer.write("a", "another", { root: "body", format: "text" });
    expect(await closeOf(connectClient(peer.url, "a", release, copy))).toBe("4404 saved");
    expect([await storedText(peer, "c"), await storedText(peer, "a")]).toEqual(["text offline", "another"]);
    expect([copy.getText("body").toJSON(), await keptTexts(peer)]).toEqual(["text offline", []]);
  });

  it("[HND1] sends a mere deletion to the new name", async () => {
    const peer = await startPeer();
    const copy = await offlineCopy(peer, "a", "text", "");
    copy.getText("body").delete(0, 1);
    await peer.rename("a", "b");
    expect([await visit(peer, "a", copy), await storedText(peer, "b")]).toEqual(["4404 saved", "ext"]);
  });

  it("[HND1] sends the keystrokes that were in transit when its document was renamed", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const page = await connectSynced(wire.url, "a", "3.1.0", await offlineCopy(peer, "a", "text", ""));
    const closed = closeOf(page);
    page.provider.ws.pause();
    await peer.rename("a", "b");
    page.text.insert(4, "!");
    page.provider.ws.resume();
    expect([await closed, await storedText(peer, "b")]).toEqual(["4404 saved", "text!"]);
  });

  it("[HND1] follows a rename that happens during the hand-over", async () => {
    const authorize = async ({ name }) => (name === "b" && (await peer.rename("b", "c")), ann());
    const peer = await startPeer({ authorize });
    const copy = await offlineCopy(peer, "a");
    await peer.rename("a", "b");
    expect([await visit(peer, "a", copy), await storedText(peer, "c")]).toEqual(["4404 saved", "text offline"]);
    expect(await keptTexts(peer)).toEqual([]);
  });

  it("[HND1] sends an edit that its rename has dropped, also when the document is back under its name", async () => {
    const peer = await startPeer();
    const copy = await offlineCopy(peer, "a");
    await peer.rename("a", "b");
    // This is the fence after a batch with the tab's edit and the rename.
    const fence = [copy.clientID, ...seenMarks(1, Y.decodeStateVector(Y.encodeStateVector(copy)))];
    await peer.importState("a", { incarnation: 2, fence, update: new Uint8Array() }, { force: true });
    await peer.rename("b", "a");
    expect([await visit(peer, "a", copy), await storedText(peer, "a")]).toEqual(["4404 saved", "text offline"]);
  });

  it("[HND1] reaches a document that was renamed before its old name was erased", async () => {
    const peer = await startPeer();
    const copy = await offlineCopy(peer, "a");
    await peer.rename("a", "b");
    await peer.write("a", "another", { root: "body", format: "text" });
    await peer.erase("a");
    expect([await visit(peer, "a", copy), await storedText(peer, "b")]).toEqual(["4404 saved", "text offline"]);
  });

  it("[HND1] of Hocuspocus sends its edits too", async () => {
    const peer = await startPeer();
    const document = await offlineCopy(peer, "a");
    await peer.rename("a", "b");
    const websocketProvider = new HocuspocusProviderWebsocket({ url: peer.url, WebSocketPolyfill: ProviderSocket });
    const { promise, resolve } = Promise.withResolvers();
    const provider = new HocuspocusProvider({ websocketProvider, name: "a", document, onClose: resolve });
    provider.attach();
    onTestFinished(() => (provider.destroy(), websocketProvider.destroy()));
    expect([(await promise).event.reason, await storedText(peer, "b")]).toEqual([
      expect.stringMatching(/^4404: saved: /),
      "text offline",
    ]);
  });

  it("[HND2] leaves its edits to a deleted document as one version, whichever peers it visits", async () => {
    const peers = await startLine(2, { authorize: ann, authors: true });
    const copy = await offlineCopy(peers[0], "a", "text", " secret offline");
    copy.getText("body").delete(4, 7);
    await peers[0].delete("a");
    expect(await visit(peers[0], "a", copy)).toBe("4404 saved");
    await until(async () => (await keptTexts(peers[1])).length > 0);
    for (const peer of peers) expect(await visit(peer, "a", clone(copy))).toBe("4404 saved");
    expect([await keptTexts(peers[1]), (await peers[1].show("a")).state]).toEqual([["a: text offline"], "deleted"]);
    const [{ id, by }] = await peers[0].versions("a");
    expect(by).toBe("ann");
    expect(await peers[0].conflicts({ name: "a" })).toMatchObject([{ kind: "deleted", text: " offline", by: "ann" }]);
    expect(await annsText(peers[0], "a", id)).toBe(" offline");
  });

  it("[HND2] without unseen edits uploads no content, and leaves no version", async () => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const copy = await offlineCopy(peer, "a", "x".repeat(100_000), "");
    await peer.delete("a");
    let uploaded = 0;
    wire.allow = (bytes, toPeer) => ((uploaded += toPeer ? bytes : 0), bytes);
    expect([await visit(wire, "a", copy), await keptTexts(peer)]).toEqual(["4404 saved", []]);
    expect(uploaded).toBeLessThan(2_000);
  });

  it("[HND3] whose copy loads after the name's new document has arrived mixes neither into the other", async () => {
    const peer = await startPeer();
    const copy = await offlineCopy(peer, "a");
    await peer.rename("a", "b");
    await peer.write("a", "another", { root: "body", format: "text" });
    const page = await connectSynced(peer.url, "a");
    const closed = closeOf(page);
    Y.applyUpdate(page.doc, Y.encodeStateAsUpdate(copy));
    expect(await closed).toBe("4404 saved");
    expect([await storedText(peer, "b"), await storedText(peer, "a")]).toEqual(["text offline", "another"]);
  });
});

describe("the document of a stale tab", () => {
  it("[HND90] is not a renamed one with which it shares only a template of client id 0", async () => {
    const peer = await startPeer();
    const template = Object.assign(new Y.Doc(), { clientID: 0 });
    template.getText("body").insert(0, "T");
    await peer.importUpdate("a", Y.encodeStateAsUpdate(template));
    await peer.rename("a", "b");
    const page = clone(template);
    page.getText("body").insert(1, " secret");
    expect(await visit(peer, "a", page)).toBe("4404 saved");
    // A rename finishes all work that is due for the document's names.
    await peer.write("a", "another", { root: "body", format: "text" });
    await peer.rename("a", "c");
    expect([await storedText(peer, "b"), await keptTexts(peer)]).toEqual(["T", ["a: T secret"]]);
  });

  it("[HND90] is not a renamed one that another page began from the same template", async () => {
    const peer = await startPeer();
    const template = new Y.Doc();
    template.getText("body").insert(0, "T");
    const first = await connectSynced(peer.url, "a");
    Y.applyUpdate(first.doc, Y.encodeStateAsUpdate(template));
    first.doc.getText("body").insert(1, " public");
    await expect.poll(() => storedText(peer, "a")).toBe("T public");
    first.provider.destroy();
    await peer.rename("a", "b");
    const page = clone(template);
    page.getText("body").insert(1, " secret");
    expect(await visit(peer, "a", page)).toBe("4404 saved");
    expect([await storedText(peer, "b"), await keptTexts(peer)]).toEqual(["T public", ["a: T secret"]]);
    // The first page shares its own writer with the document, so its edits are forwarded.
    first.doc.getText("body").insert(8, " too");
    expect(await visit(peer, "a", clone(first.doc))).toBe("4404 saved");
    expect(await storedText(peer, "b")).toBe("T public too");
  });

  it("[HND3] is told from others of the same template by its writers, and is not guessed", async () => {
    const peer = await startPeer();
    const template = new Y.Doc();
    template.getText("body").insert(0, "T");
    const copies = [];
    for (const name of ["first", "second"]) {
      const doc = clone(template);
      doc.getText("body").insert(1, ` ${name}`);
      await peer.importState(
        "a",
        { incarnation: 1 + 2 * copies.length, fence: [], update: Y.encodeStateAsUpdate(doc) },
        { force: true },
      );
      await peer.rename("a", name);
      copies.push(clone(doc));
    }
    copies.push(clone(template));
    const closes = [];
    for (const copy of copies) {
      const clients = [...copy.store.clients.keys()];
      copy.getText("body").insert(0, `${closes.length} `);
      closes.push(`${String(await visit(peer, "a", copy))} ${(await peer.renamedTo("a", { clients })).to}`);
    }
    expect(closes).toEqual(["4404 saved first", "4404 saved second", "4404 undefined"]);
    const stored = [await storedText(peer, "first"), await storedText(peer, "second"), await keptTexts(peer)];
    expect(stored).toEqual(["0 T first", "1 T second", []]);
  });

  it.each(["under its name", "under its new name", "before another was deleted"])(
    "[HND3] accepts nothing if it was erased %s",
    async (how) => {
      const peer = await startPeer();
      const copy = await offlineCopy(peer, "a");
      if (how === "under its new name") await peer.rename("a", "b");
      await peer.erase(how === "under its new name" ? "b" : "a");
      if (how === "before another was deleted") {
        await peer.write("a", "another", { root: "body", format: "text" });
        await peer.delete("a");
      }
      expect([await visit(peer, "a", copy), await keptTexts(peer)]).toEqual(["4404 erased", []]);
    },
  );
});

describe("access and limits", () => {
  it.each([
    ["write", "write", "4404 saved", "text offline", []],
    ["write", "read", "4404 saved", "text", ["b: text offline"]],
    ["write", undefined, "4404 saved", "text", ["b: text offline"]],
    ["read", "write", "4404", "text", []],
  ])("[HND4] %s access to the old name and %s to the new one", async (a, b, close, stored, kept) => {
    const authorize = ({ name }) => ({ a, b })[name] && { user: "ann", access: { a, b }[name] };
    const peer = await startPeer({ authorize });
    const copy = await offlineCopy(peer, "a");
    await peer.rename("a", "b");
    expect([await visit(peer, "a", copy), await storedText(peer, "b")]).toEqual([close, stored]);
    await expect.poll(() => keptTexts(peer)).toEqual(kept);
  });

  it("[HND4] a hook that reads the URL is asked about the new name, and its failure is no refusal", async () => {
    let isDown = true;
    const authorize = ({ request }) => {
      if (request.url.startsWith("/a?")) return ann();
      if (isDown) throw new Error("down");
      return undefined;
    };
    const peer = await startPeer({ authorize });
    const copy = await offlineCopy(peer, "a");
    await peer.rename("a", "b");
    expect([await visit(peer, "a", copy), await keptTexts(peer)]).toEqual(["1013", []]);
    isDown = false;
    await peer.recheck();
    expect([await visit(peer, "a", copy), await storedText(peer, "b")]).toEqual(["4404 saved", "text"]);
  });

  it("[HND4] only the tab's own edits are recorded under its user's name", async () => {
    const peer = await startPeer({ authorize: ann, authors: true });
    const copy = clone(await offlineCopy(peer, "a", "text", " relayed"));
    copy.getText("body").insert(0, "own ");
    await peer.rename("a", "b");
    await visit(peer, "a", copy);
    await expect.poll(() => annsText(peer, "b")).toBe("own ");
  });

  it(
    "[HND4] a follower, and a document with too many versions, take nothing and do not say `saved`",
    LONG,
    async () => {
      const peer = await startPeer({ cluster: "test" });
      const follower = await startPeer({ cluster: "test", role: "follower", peers: [peer.url] });
      const copy = await offlineCopy(peer, "a");
      await Promise.all(
        Array.from({ length: VERSIONS_MAX }, (_, index) => peer.saveVersion("a", { label: `${index}` })),
      );
      await peer.delete("a");
      await until(async () => (await follower.show("a"))?.state === "deleted");
      expect([await visit(follower, "a", copy), await visit(peer, "a", copy)]).toEqual(["4404", "4404"]);
      expect(await keptTexts(peer)).toEqual([]);
    },
  );

  it.each(sweep([Uint8Array.of(0, 1, 3, 9, 9, 9), undefined]))(
    "[HND4] a client that answers with %o is closed all the same",
    async (answer) => {
      const peer = await startPeer();
      const copy = await offlineCopy(peer, "a");
      await peer.delete("a");
      const socket = new WebSocket(`${peer.url}/a`);
      socket.on("open", () => socket.send(syncFrame(0, Y.encodeStateVector(copy))));
      socket.on("message", () => answer && socket.send(answer));
      const [code, reason] = await once(socket, "close");
      expect([code, String(reason), await keptTexts(peer)]).toEqual([4404, expect.stringMatching(/^"a" was/), []]);
    },
  );
});

describe.each(sweep(TRANSPORTS))("Yarrow's client, over %s", (transport) => {
  useTransport(transport);

  it.each([
    ["delete", true, ["note: text offline"]],
    ["erase", false, []],
  ])("[WEB25] removes its offline copy after %s", async (operation, kept, versions) => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const offline = randomUUID();
    const note = startClient({ peers: [wire.url], offline }).open("note");
    const deletion = new Promise((resolve) => note.on("deleted", resolve));
    textOf(note).insert(0, "text");
    await note.saved();
    wire.cut();
    textOf(note).insert(4, " offline");
    await peer[operation]("note");
    wire.mode = "up";
    expect([await deletion, await keptTexts(peer)]).toMatchObject([{ unsaved: true, kept }, versions]);
    await expect
      .poll(async () =>
        (await indexedDB.databases()).filter(({ name }) => name.includes(offline) && !name.endsWith("\0owner")),
      )
      .toEqual([]);
  });
});

it("[LINE340] a hand-over goes on for as long as its edits are arriving", async () => {
  vi.useFakeTimers();
  let bytesRead = 0;
  const close = vi.fn<(code: number) => void>();
  const session = { writer: () => ({ name: "a" }), send() {}, ping() {}, bytesRead: () => bytesRead, close };
  const handOver = new HandOver({ seen: async () => Uint8Array.of(0) }, session, "deleted");
  onTestFinished(() => handOver.end());
  for (const bytes of [4_800_000, 4_800_000, 1_000]) {
    expect(close).not.toHaveBeenCalled();
    bytesRead += bytes;
    await vi.advanceTimersByTimeAsync(HAND_OVER_MS_MAX);
  }
  expect(close.mock.calls).toEqual([[1013, expect.any(String)]]);
});
