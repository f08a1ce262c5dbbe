/** `PUT /import/{name}` beside other writers, and at peers that cannot judge a name. */
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { Writer } from "../../../src/documents/writer.ts";
import { startPeer } from "../../peers.ts";

const authorize = ({ token }) => ({ user: "ann", access: token });

async function put(peer, name, access = "write") {
  const headers = { authorization: `Bearer ${access}`, "content-type": "text/markdown" };
  const init = { method: "PUT", headers, body: "---\na: 1\n---\nImported" };
  const response = await peer.fetch(new Request(`http://localhost/import/${name}`, init));
  return { status: response.status, ...(await response.json()) };
}

function create(peer) {
  const doc = new Y.Doc();
  doc.getXmlFragment("default").insert(0, [new Y.XmlElement("horizontalRule")]);
  return peer.importUpdate("page", Y.encodeStateAsUpdate(doc));
}

it.each([
  ["differs", create, ["default"]],
  ["deleted", (peer) => create(peer).then(() => peer.delete("page")), []],
  ["erased", (peer) => create(peer).then(() => peer.erase("page")), []],
])("[MOV18] a name that is used after the edit was computed is reported: %s", async (outcome, interfere, roots) => {
  const peer = await startPeer({ authorize });
  const submit = vi.spyOn(Writer.prototype, "submit").mockImplementationOnce(async function (this: Writer, ...given) {
    await interfere(peer);
    return this.submit(...given);
  });
  onTestFinished(() => submit.mockRestore());
  expect(await put(peer, "page")).toMatchObject({ status: 200, outcome });
  expect(Object.keys((await peer.show("page")).roots)).toEqual(roots);
});

it("[MOV18] needs the right to write, and a peer that has finished its initial sync", async () => {
  const peer = await startPeer({ authorize, cluster: "pages" });
  expect(await put(peer, "page", "read")).toMatchObject({ status: 403 });
  await peer.pauseLinks(true);
  const joining = await startPeer({ authorize, cluster: "pages", peers: [peer.url] });
  expect(await put(joining, "page")).toMatchObject({
    status: 503,
    code: "YARROW_PEER_BUSY",
    error: expect.stringContaining("initial sync"),
  });
  expect([peer, joining].map((one) => one.status().documents.alive)).toEqual([0, 0]);
});

it("[MOV23] plain text beside front matter is read and written over HTTP without a root", async () => {
  const peer = await startPeer({ authorize });
  for (const root of ["frontMatter", "source"]) await peer.write("page", "Old", { format: "text", root });
  const headers = { authorization: "Bearer write", "content-type": "text/plain" };
  await peer.fetch(
    new Request("http://localhost/documents/page?overwrite=true", { method: "PUT", headers, body: "New" }),
  );
  const response = await peer.fetch(new Request("http://localhost/documents/page?format=text", { headers }));
  expect(await response.text()).toBe("New");
  expect((await peer.show("page")).roots).toMatchObject({ frontMatter: { value: "Old" }, source: { value: "New" } });
});
