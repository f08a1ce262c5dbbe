/** The React components of docs/guides/frameworks.md in Chromium, in strict mode, with two users. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { serve } from "@yarrow/client/test/site.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { visit } from "@yarrow/notes/test/visitor.ts";
import { blocks, complaintsOf, read, soon } from "./walkthrough.ts";

/** It has React, Tiptap and esbuild. */
const NOTES = join(import.meta.dirname, "../../examples/notes/");

let browser;
beforeAll(async () => void (browser = await launchBrowser()));
afterAll(() => browser?.close());

const example = (component) =>
  blocks(read("docs/guides/frameworks.md")).find(({ code }) => code.includes(`function ${component}(`)).code;

/** Returns a peer, and a function that opens a page with the element for a user. */
async function startSite(code, element) {
  const peer = await startPeer({ allowOrigins: ["*"] });
  const contents = `
    import { connect } from "@yarrow/client";
    import { StrictMode } from "react";
    import { createRoot } from "react-dom/client";
    const user = { name: location.hash.slice(1), color: "#8fd6a8" };
    const client = (window.client = connect({ peers: ["${peer.url}"], offline: user.name }));
    ${code}
    createRoot(document.querySelector("main")).render(<StrictMode>${element}</StrictMode>);`;
  const { outputFiles } = await createRequire(NOTES)("esbuild").build({
    stdin: { contents, resolveDir: NOTES, loader: "tsx" },
    conditions: ["yarrow-src"],
    jsx: "automatic",
    bundle: true,
    write: false,
  });
  const html = '<!doctype html><body style="margin: 0"><main></main><script src="/page.js"></script>';
  const origin = await serve({ "/": html, "/page.js": outputFiles[0].text });
  const open = async (name) => {
    const user = await visit(browser, `${origin}/#${name}`);
    onTestFinished(() => user.close());
    return user;
  };
  return { peer, open };
}

test("[WEB202] the guide's editor shows the other user's name, cursor and text", async () => {
  const { open } = await startSite(example("Note"), '<Note name="note" user={user} />');
  const ann = await open("ann");
  const ben = await open("ben");
  await soon(() => ann.page.textContent("header")).toBe("ben");
  await ann.append("Hello");
  await soon(ben.text).toBe("Hello");
  await soon(() => ben.page.locator(".collaboration-carets__label").allTextContents()).toEqual(["ann"]);
  expect(await complaintsOf(ben)).toEqual([]);
  await ben.page.goto("about:blank");
  await soon(() => ann.page.textContent("header")).toBe("");
  expect(await complaintsOf(ann)).toEqual([]);
});

test("[WEB201] in the guide's graph, dragging one of 1,000 nodes renders one node for each user", async () => {
  const counting = example("Board").replace(/function Node\(.*\{/, "$& (window.rendered ??= new Set()).add(shared);");
  const { peer, open } = await startSite(counting, '<Board name="board" />');
  const { doc } = await peer.open("board");
  doc.transact(() => {
    for (let at = 0; at < 1000; at++) {
      const position = { x: 10 + 20 * (at % 40), y: 10 + 20 * Math.floor(at / 40) };
      doc.getMap("nodes").set(`n${at}`, new Y.Map([["position", position]]));
    }
  });
  const users = [await open("ann"), await open("ben")];
  const [ann, ben] = users.map(({ page }) => page);
  for (const page of [ann, ben]) {
    await soon(() => page.locator("circle").count()).toBe(1000);
    await page.evaluate("rendered.clear()");
  }

  await ann.mouse.move(10, 10);
  await ann.mouse.down();
  await ann.mouse.move(100, 550, { steps: 10 });
  await ann.mouse.up();
  for (const page of [ann, ben]) {
    await page.waitForSelector('circle[cx="100"][cy="550"]');
    expect(await page.evaluate("rendered.size")).toBe(1);
  }
  await ben.waitForSelector('text[x="100"][y="550"]');
  await ann.mouse.move(900, 550);
  await soon(() => ben.locator("text").count()).toBe(0);

  await ben.mouse.dblclick(300, 550);
  await ann.waitForSelector('circle[cx="300"][cy="550"]');
  doc.getMap("nodes").delete("n1");
  await soon(() => ann.locator("circle").count()).toBe(1000);
  for (const user of users) expect(await complaintsOf(user)).toEqual([]);
});

test("[WEB191] the guide's badge counts nothing while the outbox checks the saved documents", async () => {
  const recording = `${example("Status")}
    const Recorded = () => (window.badges ??= new Set()).add(Status()) && Status();`;
  const { open } = await startSite(recording, "<Recorded />");
  const { page } = await open("ann");
  await page.evaluate(async () => {
    const note = window.client.open("note");
    note.doc.getText("body").insert(0, "saved");
    await note.saved();
  });
  // The first page after an edit may have to read the document before the outbox is loaded.
  for (let load = 0; load < 2; load++) {
    await soon(() => page.textContent("main")).toBe("All saved");
    await page.reload();
  }
  await soon(() => page.textContent("main")).toBe("All saved");
  expect(await page.evaluate("[...badges]")).not.toContain("0 unsent");
});
