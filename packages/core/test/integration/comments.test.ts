/** Runs the code of docs/guides/comments.md, with real editors and a peer. */
import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { describe, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { emulateDom } from "../emulated-dom.ts";
import { tab } from "../features/versions/helpers.ts";
import { settle, startPeer, until } from "../peers.ts";

const guide = readFileSync(new URL("../../../../docs/guides/comments.md", import.meta.url), "utf8");
const code = Array.from(guide.matchAll(/^```js\n(.*?)^```$/gms), ([, block]) => block).join("\n");
const program = code.replace(/^import (.*) from .*$/m, "const $1 = bindings;");
const runGuide = runInThisContext(
  `(Y, bindings) => { ${program}; return { addComment, locate, richPage, plainPage }; }`,
);

const PLAN =
  "First.\n\nThe van is packed. We ship in March at the latest. Tell Bob.\n\n- Call Eve\n- Order the boxes\n\nLast.";

/** Comments on the first occurrence of a passage. The comment makes the round trip that a thread document gives it. */
function commentOn(addComment, page, passage) {
  const [own, other] = [new Y.Doc(), new Y.Doc()];
  const from = page.text.indexOf(passage);
  addComment(own, page, from, from + passage.length, "Really?");
  Y.applyUpdate(other, Y.encodeStateAsUpdate(own));
  return [...other.getMap("comments").values()][0];
}

describe.each(["@tiptap/y-tiptap", "y-prosemirror"])("[APP12] the comments guide with %s", (library) => {
  /** Ann may only read the plan, and comments on a passage. Bob edits it. */
  async function start(passage, markdown = PLAN) {
    emulateDom();
    const { Editor, Extension } = await import("@tiptap/core");
    const { default: StarterKit } = await import("@tiptap/starter-kit");
    const bindings = await (library === "y-prosemirror" ? import("y-prosemirror") : import("@tiptap/y-tiptap"));
    const { addComment, locate, richPage } = runGuide(Y, bindings);
    const peer = await startPeer({
      authorize: ({ token }) => ({ user: token, access: token === "ann" ? "read" : "write" }),
    });
    await peer.write("plan", markdown, { format: "markdown" });
    const open = async (user) => {
      const { doc } = await tab(peer, "plan", user);
      const addProseMirrorPlugins = () => [bindings.ySyncPlugin(doc.getXmlFragment("default"))];
      const kit = StarterKit.configure({ undoRedo: false, trailingNode: false });
      const element = document.body.appendChild(document.createElement("div"));
      const editor = new Editor({
        element,
        extensions: [kit, Extension.create({ name: "sync", addProseMirrorPlugins })],
      });
      onTestFinished(() => editor.destroy());
      await until(() => editor.getText().includes(passage));
      return editor;
    };
    const [ann, bob] = [await open("ann"), await open("bob")];
    const comment = commentOn(addComment, richPage(ann.state), passage);
    const rangeOf = (words) => {
      const from = richPage(bob.state).text.indexOf(words);
      return { from, to: from + words.length };
    };
    return {
      peer,
      open,
      bob,
      rangeOf,
      before: (words) => bob.chain().setTextSelection(rangeOf(words).from),
      select: (words) => bob.chain().setTextSelection(rangeOf(words)),
      locateIn: (editor) => locate(richPage(editor.state), comment),
      /** Where both users see the comment, once Ann has Bob's edits. */
      async located() {
        await until(() => ann.getHTML() === bob.getHTML());
        const [ours, theirs] = [ann, bob].map((editor) => locate(richPage(editor.state), comment));
        expect(ours).toEqual(theirs);
        return ours;
      },
    };
  }

  test.each([
    ["typing directly before it", "March", ({ before }) => before(" March").insertContent(" early")],
    ["typing directly after it", "March", ({ before }) => before(" at the").insertContent(",")],
    ["Enter after it", "March", ({ before }) => before("Tell").splitBlock()],
    ["Enter before its paragraph", "March", ({ before }) => before("The van").splitBlock()],
    ["Enter before its sentence", "March", ({ before }) => before("We ship").splitBlock()],
    ["Backspace before its paragraph", "March", ({ before }) => before("The van").joinBackward()],
    ["a change to a heading", "March", ({ before }) => before("The van").setHeading({ level: 2 })],
    ["bold type", "March", ({ select }) => select("in March").setBold()],
    ["an indent", "boxes", ({ before }) => before("Order").sinkListItem("listItem")],
  ])("a comment stays on its words after %s", async (_, passage, edit) => {
    const scene = await start(passage);
    expect(edit(scene).run()).toBe(true);
    expect(await scene.located()).toEqual(scene.rangeOf(passage));
  });

  test("a comment covers a passage that is edited, and has no position once that is deleted", async () => {
    const { before, select, rangeOf, located } = await start("ship in March");
    before(" March").insertContent(" early").run();
    expect(await located()).toEqual(rangeOf("ship in early March"));
    select("We ship in early March").deleteSelection().run();
    expect(await located()).toBeUndefined();
  });

  test("a detached comment is not attached to the same word in another sentence", async () => {
    const { before, rangeOf, located } = await start("March");
    before("First").insertContent("March is cold. ").run();
    before("The van").joinBackward().run();
    expect(await located()).toEqual({ from: rangeOf("March at").from, to: rangeOf(" at the").from });
  });

  test("a detached comment has no position if its surrounding words occur twice", async () => {
    const { before, located } = await start("March");
    before("Last").insertContent("The bus is packed. We ship in March at the latest. Tell Eve. ").run();
    before("The van").joinBackward().run();
    expect(await located()).toBeUndefined();
  });

  test("a comment does not move to a passage that read the same when it was made", async () => {
    const { select, rangeOf, located } = await start("Done", "Done\n\nNext\n\nDone");
    expect(await located()).toEqual(rangeOf("Done"));
    select("Done").deleteSelection().run();
    expect(await located()).toBeUndefined();
  });

  test("a comment is found again after a deletion is reverted", async () => {
    const { peer, open, rangeOf, locateIn } = await start("March");
    await settle(peer);
    const [range, { changedAt }] = [rangeOf("March"), peer.documents()[0]];
    await peer.delete("plan");
    await peer.revert("plan", changedAt);
    expect(locateIn(await open("ann"))).toEqual(range);
  });
});

test("[APP12] a comment on plain text follows a content write and a move, and keeps its quote", async () => {
  const { addComment, locate, plainPage } = runGuide(Y, {});
  const peer = await startPeer();
  const write = (text) => peer.write("plan", text, { format: "text", overwrite: true });
  const page = async () => plainPage((await peer.open("plan")).doc.getText("text"));
  const line = "🚚 We ship in March at the latest.";
  await write(line);
  const comment = commentOn(addComment, await page(), "March");
  await write(`Good news. ${line}`);
  await peer.compact();
  expect(locate(await page(), comment)).toEqual({ from: 25, to: 30 });
  await write("");
  expect([locate(await page(), comment), comment.quote]).toEqual([undefined, "March"]);
  await write(`Plan\n${line}`);
  expect(locate(await page(), comment)).toEqual({ from: 19, to: 24 });
});
