/** Two users with Tiptap in Chromium, one of whose pages has a listener that throws. */
import { join } from "node:path";
import { build } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { Wire } from "./clients.ts";
import { serve } from "./site.ts";

const SCRIPT = `
  import { Editor } from "@tiptap/core";
  import { Collaboration } from "@tiptap/extension-collaboration";
  import { StarterKit } from "@tiptap/starter-kit";
  import { connect } from "../client/src/index.ts";
  window.client = connect(JSON.parse(decodeURIComponent(location.search.slice(1))));
  window.note = client.open("note");
  const extensions = [
    StarterKit.configure({ undoRedo: false, trailingNode: false }),
    Collaboration.configure({ document: note.doc }),
  ];
  window.editor = new Editor({ element: document.body, extensions });
  window.throwOnce = (event, message) => note.doc.once(event, () => { throw new Error(message); });`;

const lines = (page) => page.evaluate("editor.getText({ blockSeparator: '|' })");

async function typeAt(page, position, text) {
  await page.evaluate(`editor.commands.focus("${position}"); editor.view.focus()`);
  await page.keyboard.type(text);
}

it("[WEB310] both users keep typing after errors at a local and a remote edit, and nothing is lost", async () => {
  // The peer's package has Tiptap.
  const stdin = { contents: SCRIPT, resolveDir: join(import.meta.dirname, "../../core") };
  const { outputFiles } = await build({ stdin, bundle: true, write: false, conditions: ["yarrow-src"] });
  const html = '<!doctype html><meta charset="utf-8"><body><script src="/page.js"></script>';
  const site = await serve({ "/": html, "/page.js": outputFiles[0].text });
  const peer = await startPeer();
  await peer.write("note", "Ann:\n\nBob:", { format: "markdown" });
  const wire = await Wire.to(peer);
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const errors = [];
  const open = async (offline, url) => {
    const page = await browser.newPage();
    page.on("pageerror", ({ message }) => errors.push(message));
    await page.goto(`${site}/?${JSON.stringify({ peers: [url], offline })}`);
    await expect.poll(() => lines(page)).toBe("Ann:|Bob:");
    return page;
  };
  const [ann, bob] = [await open("ann", wire.url), await open("bob", peer.url)];
  const expectBoth = (text) => expect.poll(() => Promise.all([ann, bob].map(lines))).toEqual([text, text]);

  await ann.evaluate("throwOnce('update', 'at a local edit')");
  await typeAt(ann, "start", "one");
  await expectBoth("oneAnn:|Bob:");
  await ann.evaluate("throwOnce('beforeAllTransactions', 'before a remote edit'); throwOnce('update', 'after it')");
  await typeAt(bob, "end", "two\nthree");
  await expectBoth("oneAnn:|Bob:two|three");

  wire.cut();
  await typeAt(ann, "start", "four");
  await typeAt(bob, "end", "five");
  wire.mode = "up";
  await ann.evaluate("note.reconnect(); note.saved()");
  await expectBoth("fouroneAnn:|Bob:two|threefive");
  await ann.reload();
  await expectBoth("fouroneAnn:|Bob:two|threefive");
  expect((await peer.read("note", { format: "markdown" })).content).toBe("fouroneAnn:\n\nBob:two\n\nthreefive\n");
  expect(await peer.conflicts({ name: "note" })).toEqual([]);
  expect(errors).toEqual(["at a local edit", "before a remote edit", "after it"]);
});
