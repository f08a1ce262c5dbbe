/** The Tiptap extensions of the guide to Markdown files, as the peer's schema and in an editor in Chromium. */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { findExamples } from "@yarrow/acceptance/manual/examples.ts";
import { startPeer } from "../peers.ts";

const MARKDOWN = { format: "markdown" } as const;
const PAGE = `Start

Use [\`save()\`](save.md) and **never \`drop()\`**.

Click ![the icon](icon.png) once.

![A map](map.png)

| part | count |
| --- | --: |
| bolt<br>nut | 4 |

- [x] Pack
  - [ ] Label
`;

const SCRIPT = `
  import { Editor } from "@tiptap/core";
  import { Collaboration } from "@tiptap/extension-collaboration";
  import { Image } from "@tiptap/extension-image";
  import { StarterKit } from "@tiptap/starter-kit";
  import * as Y from "yjs";
  import { extensions } from "./extensions.mjs";
  const lists = {
    guide: extensions,
    blockImages: extensions.map((one) => (one.name === "image" ? Image : one)),
    starterKit: [StarterKit.configure({ undoRedo: false, trailingNode: false })],
  };
  const doc = new Y.Doc();
  window.state = () => [...Y.encodeStateAsUpdate(doc)];
  window.mount = (list, update) => new Promise((resolve) => {
    Y.applyUpdate(doc, Uint8Array.from(update));
    const all = [...lists[list], Collaboration.configure({ document: doc })];
    window.editor = new Editor({ element: document.body, extensions: all, onCreate: () => resolve() });
  });`;

const folder = mkdtempSync(join(tmpdir(), "yarrow-extensions-"));
let browser;
let script;
let editorSchema;

beforeAll(async () => {
  const guide = readFileSync(new URL("../../../../docs/guides/markdown-files.md", import.meta.url), "utf8");
  const [list, saveSchema] = findExamples("markdown-files.md", guide);
  writeFileSync(join(folder, "extensions.mjs"), list.code);
  writeFileSync(join(folder, "schema.mjs"), saveSchema.code);
  symlinkSync(join(import.meta.dirname, "../../node_modules"), join(folder, "node_modules"));
  await promisify(execFile)(process.execPath, ["schema.mjs"], { cwd: folder });
  editorSchema = JSON.parse(readFileSync(join(folder, "schema.json"), "utf8"));
  const { outputFiles } = await build({ stdin: { contents: SCRIPT, resolveDir: folder }, bundle: true, write: false });
  script = outputFiles[0].text;
  browser = await launchBrowser();
});
afterAll(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true });
});

/** Opens the document in an editor, types at its start, and returns the peer's Markdown with the editor's changes. */
async function edit(peer, list, typing = "") {
  const page = await browser.newPage();
  onTestFinished(() => page.close());
  await page.addScriptTag({ content: script });
  await page.evaluate(`mount("${list}", [${(await peer.show("page")).update.join()}])`);
  await page.evaluate("editor.commands.setTextSelection(1); editor.view.focus()");
  await page.keyboard.type(typing);
  await expect.poll(() => page.evaluate("editor.getText()")).toContain(`${typing}Start`);
  await peer.importUpdate("page", Uint8Array.from(await page.evaluate("state()")));
  return (await peer.read("page", MARKDOWN)).content;
}

it("an editor with the guide's extensions keeps the page, and one without them deletes content on opening", async () => {
  const peer = await startPeer({ editorSchema });
  await peer.write("page", PAGE, MARKDOWN);
  const { fingerprint } = await peer.show("page");
  expect(await edit(peer, "guide")).toBe(PAGE);
  expect((await peer.show("page")).fingerprint).toBe(fingerprint);
  expect(await edit(peer, "guide", "Re")).toBe(`Re${PAGE}`);
  expect(await edit(peer, "starterKit")).toBe(
    "ReStart\n\nUse [`save()`](save.md) and **never `drop()`**.\n\nClick  once.\n",
  );
});

it("block images survive the other extensions, but not a switch to inline images", async () => {
  const peer = await startPeer();
  const text =
    "Start\n\n![a](a.png)\n\n> Quote\n>\n> ![b](b.png)\n\n- Item\n\n  ![c](c.png)\n\n| d |\n| --- |\n| ![e](e.png) |\n";
  await peer.write("page", text, { ...MARKDOWN, check: false });
  expect(await edit(peer, "blockImages", "Re")).toBe(`Re${text}`);
  expect(await edit(peer, "guide")).toBe("ReStart\n\n![a](a.png)\n\n| d |\n| --- |\n|  |\n");
});
