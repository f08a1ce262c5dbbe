/** Tiptap in Chromium, in a page that has loaded zone.js, as many Angular applications do. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { build } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { serve } from "./site.ts";

const SCRIPT = `
  import ${JSON.stringify(createRequire(import.meta.url).resolve("zone.js"))};
  import { Editor } from "@tiptap/core";
  import { Collaboration } from "@tiptap/extension-collaboration";
  import { StarterKit } from "@tiptap/starter-kit";
  import { connect } from "../client/src/index.ts";
  window.note = connect(JSON.parse(decodeURIComponent(location.search.slice(1)))).open("note");
  const extensions = [
    StarterKit.configure({ undoRedo: false, trailingNode: false }),
    Collaboration.configure({ document: note.doc }),
  ];
  new Editor({ element: document.body, extensions });
  window.interruptions = 0;
  note.doc.on("beforeAllTransactions", () =>
    queueMicrotask(() => (interruptions += note.doc._transactionCleanups.length)),
  );`;

it("[WEB364] typing is saved although microtasks run inside a transaction", async () => {
  // The peer's package has Tiptap.
  const stdin = { contents: SCRIPT, resolveDir: join(import.meta.dirname, "../../core") };
  const { outputFiles } = await build({ stdin, bundle: true, write: false, conditions: ["yarrow-src"] });
  const html = '<!doctype html><meta charset="utf-8"><body><script src="/page.js"></script>';
  const site = await serve({ "/": html, "/page.js": outputFiles[0].text });
  const peer = await startPeer();
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const errors = [];
  page.on("pageerror", ({ message }) => errors.push(message));
  await page.goto(`${site}/?${JSON.stringify({ peers: [peer.url], offline: "ann" })}`);
  await page.waitForFunction("note.state.connection === 'connected'");
  await page.click(".tiptap");
  for (const key of "Hello") {
    await page.keyboard.type(key);
    await page.evaluate("note.saved()");
  }
  await expect.poll(async () => (await peer.read("note", { format: "markdown" })).content).toBe("Hello\n");
  await expect.poll(() => page.evaluate("note.state")).toMatchObject({ connection: "connected", saved: true });
  expect(await page.evaluate("interruptions")).toBeGreaterThan(0);
  expect(errors).toEqual([]);
});
