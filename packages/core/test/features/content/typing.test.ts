/** Real Tiptap editors, in an emulated DOM, connected to real peers while a script rewrites their document. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { IS_FULL_RUN, LONG } from "@yarrow/testing/rounds";
import { askPeer } from "../../ask.ts";
import { emulateDom } from "../../emulated-dom.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";
import { connectSynced } from "../../stock-client.ts";

const PARAGRAPHS = 30;
const REWRITES = IS_FULL_RUN ? 200 : 14;
const WORDS_PER_REWRITE = 5;

async function openEditor(url) {
  const { doc } = await connectSynced(url, "page");
  const { Editor } = await import("@tiptap/core");
  const { default: StarterKit } = await import("@tiptap/starter-kit");
  const { default: Collaboration } = await import("@tiptap/extension-collaboration");
  const extensions = [StarterKit.configure({ undoRedo: false }), Collaboration.configure({ document: doc })];
  const editor = new Editor({ element: document.body.appendChild(document.createElement("div")), extensions });
  onTestFinished(() => editor.destroy());
  return editor;
}

/** Puts the caret at the end of a piece of text. From then on, only the editor moves it. */
function placeCaret(editor, after) {
  editor.state.doc.descendants((node, position) => {
    if (node.text?.includes(after))
      editor.commands.setTextSelection(position + node.text.indexOf(after) + after.length);
  });
}

/** Changes words, marks and blocks, also in the paragraphs in which users type. */
function rewrite(markdown, round) {
  const target = (round * 7) % PARAGRAPHS;
  return markdown
    .replace(new RegExp(`\\**s${target}r\\d+\\**`), round % 3 === 0 ? `**s${target}r${round}**` : `s${target}r${round}`)
    .replace(
      new RegExp(`^(?=Start${target} )`, "m"),
      round % 2 === 0 ? `## Added ${round}\n\n` : `> added ${round}\n\n`,
    )
    .replace(new RegExp(`^(## A|> a)dded ${round - 10}\n\n`, "m"), "");
}

describe("typing in Tiptap while a script writes from stale reads", () => {
  it("[CNT2] loses and misplaces no typed word during repeated rewrites", LONG, async () => {
    emulateDom();
    const data = temporaryFolder();
    const here = await startPeer({ data, cluster: "test" });
    const there = await startPeer({ cluster: "test", peers: [here.url] });
    const put = async (markdown, query = "") => {
      const answer = await askPeer(data, "PUT", `/documents/page${query}`, markdown, {
        "content-type": "text/markdown",
      });
      expect(answer.json()).toMatchObject({ changed: true });
      return answer.json().token;
    };
    const paragraphs = Array.from(
      { length: PARAGRAPHS },
      (_, at) => `Start${at} of the s${at}r0 middle${at} and end${at}`,
    );
    let expected = `${paragraphs.join("\n\n")}\n`;
    await there.waitFor(await put(expected));
    const typists = [
      { editor: await openEditor(here.url), after: "middle3", typed: "" },
      { editor: await openEditor(there.url), after: "end20", typed: "" },
    ];
    for (const { editor, after } of typists) placeCaret(editor, after);
    const type = (number) => {
      const typist = typists[number % 2];
      const { view } = typist.editor;
      for (const key of ` w${number}`) view.dispatch(view.state.tr.insertText(key));
      typist.typed += ` w${number}`;
    };
    const stored = async () => (await here.read("page", { format: "markdown" })).content;
    for (let round = 1; round <= REWRITES; round++) {
      const read = await askPeer(data, "GET", "/documents/page?format=markdown");
      const first = round * WORDS_PER_REWRITE;
      for (let word = 0; word < WORDS_PER_REWRITE - 1; word++) type(first + word);
      // The read is stale once the peer has newer typing. One more word is typed while the write is under way.
      await vi.waitUntil(() => here.documents()[0].fingerprint !== read.headers.etag?.slice(1, -1), {
        interval: 1,
        timeout: 120_000,
      });
      const writing = put(rewrite(read.text, round), `?base=${String(read.headers["yarrow-base"])}`);
      type(first + WORDS_PER_REWRITE - 1);
      await writing;
      expected = rewrite(expected, round);
    }
    for (const { after, typed } of typists) expected = expected.replace(after, after + typed);
    expect(expected.match(/ w\d+/g)).toHaveLength(REWRITES * WORDS_PER_REWRITE);
    await expect.poll(stored).toBe(expected);
    const { content } = await here.read("page", { format: "prosemirror" });
    await until(() => typists.every(({ editor }) => editor.schema.nodeFromJSON(content).eq(editor.state.doc)));
  });
});
