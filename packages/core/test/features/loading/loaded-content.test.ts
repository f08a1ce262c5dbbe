/** What an application may have stored, and the memory that loading it takes. */
import { Schema } from "prosemirror-model";
import { marks, nodes } from "prosemirror-schema-basic";
import { expect, onTestFinished, test } from "vitest";
import { prosemirrorJSONToYDoc } from "y-prosemirror";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { uploads } from "../../../src/base/memory/upload-budget.ts";
import { loadByUrl } from "../../../src/features/loading/load-by-url.ts";
import { startPeer, until } from "../../peers.ts";
import { startApplication } from "../../integration/application.ts";

test("[APP7] [FMT8] a page that the editor's binding converts is loaded with the same content", async () => {
  const link = (href) => [{ type: "link", attrs: { href, title: null } }];
  const content = [
    { type: "text", text: "script", marks: link("javascript:void(0)") },
    { type: "image", attrs: { src: "a.png" }, marks: link("/a") },
    { type: "text", text: "half \ud83d" },
  ];
  const page = { type: "doc", attrs: { dir: "auto" }, content: [{ type: "paragraph", attrs: [], content }] };
  const peer = await startPeer({
    load: ({ name }) => (name === "a" ? { format: "prosemirror", content: page } : "empty"),
  });
  await peer.importUpdate(
    "b",
    Y.encodeStateAsUpdate(prosemirrorJSONToYDoc(new Schema({ nodes, marks }), page, "default")),
  );
  const [loaded, converted] = await Promise.all(["a", "b"].map((name) => peer.read(name, { format: "prosemirror" })));
  expect(loaded.content).toMatchObject(converted.content);
  expect(loaded.content.content[0].content).toHaveLength(3);
});

test.each(["a function", "a URL"])(
  "[APP13] a large load from %s waits while uploads use the memory",
  LONG,
  async (kind) => {
    const doc = new Y.Doc();
    doc.getMap("pictures").set("a", new Uint8Array(2 ** 20));
    const content = Y.encodeStateAsUpdate(doc);
    const application = await startApplication(() => ["application/octet-stream", content]);
    const peer = await startPeer({
      load: kind === "a URL" ? loadByUrl(application) : () => ({ format: "update", content }),
    });
    const upload = uploads.begin("ann", { resume() {}, refuse() {} });
    onTestFinished(() => upload.release());
    upload.grow(2 ** 30);
    upload.complete();

    const shown = peer.show("a");
    await until(() => uploads.bytes > 2 ** 30);
    await peer.seed("small", doc);
    expect(peer.documents().map(({ name }) => name)).toEqual(["small"]);
    // A response is not read any further.
    expect(uploads.bytes - 2 ** 30 < content.length).toBe(kind === "a URL");
    upload.release();
    expect([(await shown).state, uploads.bytes]).toEqual(["alive", 0]);
  },
);
