/** Whole content that would replace edits which its sender has not seen. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { startPeer } from "../../peers.ts";

const REFUSED = { code: "YARROW_BASE_REQUIRED", message: expect.stringMatching(/base.*If-Match.*expects.*overwrite/) };
const paragraphOf = (text) => ({ type: "doc", content: [{ type: "paragraph", content: [{ type: "text", text }] }] });

it.each([
  ["markdown", "One.\n", "Two.\n"],
  ["prosemirror", paragraphOf("One."), paragraphOf("Two.")],
  ["json", { status: "draft" }, { status: "final" }],
  ["json", [1], [2]],
  ["text", "One.", "Two."],
  ["delta", { ops: [{ insert: "One.\n" }] }, { ops: [{ insert: "Two.\n" }] }],
])("[EDT310] %s replaces existing content only with a base, a precondition or overwrite", async (format, one, two) => {
  const peer = await startPeer();
  const ways = {
    base: ({ base }) => ({ base }),
    expects: ({ fingerprint }) => ({ expects: fingerprint }),
    overwrite: () => ({ overwrite: true }),
  };
  for (const [name, optionsOf] of Object.entries(ways)) {
    await peer.write(name, one, { format });
    const before = await peer.read(name, { format });
    expect((await peer.write(name, one, { format })).changed).toBe(false);
    await expect(peer.write(name, two, { format })).rejects.toMatchObject(REFUSED);
    await expect(peer.write(name, two, { format, dryRun: true })).rejects.toMatchObject(REFUSED);
    expect(await peer.read(name, { format })).toEqual(before);

    await peer.write(name, two, { format, ...optionsOf(before) });
    expect((await peer.read(name, { format })).content).toEqual(two);
  }
});

it("[EDT310] a root that shows nothing needs no base, whatever the other roots have", async () => {
  const peer = await startPeer();
  const editor = new Y.Doc();
  editor.getXmlFragment("default").insert(0, [new Y.XmlElement("paragraph")]);
  editor.getText("quill").insert(0, "\n");
  editor.getText("title").insert(0, "Plan");
  editor.getMap("data").set("removed", 1);
  editor.getMap("data").delete("removed");
  editor.getXmlFragment("rule").insert(0, [new Y.XmlElement("horizontalRule")]);
  await peer.importUpdate("page", Y.encodeStateAsUpdate(editor));

  await peer.write("page", "One.", { format: "markdown", root: "default" });
  await peer.write("page", { ops: [{ insert: "One.\n" }] }, { format: "delta", root: "quill" });
  await peer.write("page", { status: "draft" }, { format: "json", root: "data" });
  await peer.write("page", "New", { format: "text", root: "summary" });
  await expect(peer.write("page", "One.", { format: "markdown", root: "rule" })).rejects.toMatchObject(REFUSED);
  await expect(peer.write("page", "", { format: "text", root: "title" })).rejects.toMatchObject(REFUSED);
});

it("[EDT310] of several creations at once, one is written and the others are refused", async () => {
  const peer = await startPeer();
  const lines = ["Aurora", "Borealis", "Calypso"];
  const results = await Promise.allSettled(lines.map((line) => peer.write("log", line, { format: "text" })));
  expect(results.map(({ reason }) => reason?.code)).toEqual([undefined, REFUSED.code, REFUSED.code]);
  expect((await peer.read("log", { format: "text" })).content).toBe("Aurora");
});

it("[EDT310] over HTTP the refusal is 428, also for plain text", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }) });
  const put = (body, search = "", conditions = {}) =>
    fetch(`${peer.url.replace("ws", "http")}/documents/note${search}`, {
      method: "PUT",
      headers: { authorization: "Bearer ann", "content-type": "text/plain", ...conditions },
      body,
    });
  expect((await put("One")).status).toBe(200);
  const refused = await put("Two");
  expect(refused.status).toBe(428);
  expect(await refused.json()).toMatchObject({ code: REFUSED.code, error: REFUSED.message });
  expect((await put("Two", "?overwrite=false")).status).toBe(428);
  expect((await put("Two", "?overwrite=true")).status).toBe(200);
  expect((await put("Three", "", { "if-match": "*" })).status).toBe(200);
  expect((await peer.read("note", { format: "text" })).content).toBe("Three");
});
