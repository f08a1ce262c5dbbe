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
/** It has React Flow. */
const OWN_LIBRARIES = join(import.meta.dirname, "../node_modules");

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
    nodePaths: [OWN_LIBRARIES],
    bundle: true,
    write: false,
    outdir: "unused",
  });
  const style = `<style>body { margin: 0 } ${outputFiles[1]?.text ?? ""}</style>`;
  const html = `<!doctype html><meta charset="utf-8">${style}<main></main><script src="/page.js"></script>`;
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

/** Two users with the guide's board, whose nodes count their renders. The first two nodes are in the top left corner. */
async function startBoard(nodeCount) {
  const counting = `
    import { Handle } from "@xyflow/react";
    window.rendered = [];
    function Counted({ id, data }) {
      useEffect(() => void window.rendered.push(id));
      return <>{data.label}<Handle type="target" position="top" /><Handle type="source" position="bottom" /></>;
    }
    const nodeTypes = { default: Counted };
    ${example("Board").replace("<ReactFlow\n", "<ReactFlow nodeTypes={nodeTypes}\n")}`;
  const { peer, open } = await startSite(counting, '<Board name="board" />');
  const { doc } = await peer.open("board");
  const nodes = doc.getMap("nodes");
  doc.transact(() => {
    for (let at = 0; at < nodeCount; at++) {
      const position = { x: 300 + 200 * (at % 2), y: at < 2 ? 50 : 700 + 25 * at };
      nodes.set(`n${at}`, new Y.Map(Object.entries({ id: `n${at}`, position, data: { label: `Node ${at}` } })));
    }
  });
  const users = [await open("ann"), await open("ben")];
  for (const { page } of users) await soon(() => page.locator(".react-flow__node:visible").count()).toBe(nodeCount);
  return { nodes, users, ann: users[0].page, ben: users[1].page };
}

const nodeOf = (page, id) => page.locator(`.react-flow__node[data-id="${id}"]`);
const topOf = async (page, id) => (await nodeOf(page, id).boundingBox()).y;

test("[WEB201] in the guide's graph, dragging one of 1,000 nodes renders one node for each user", async () => {
  const { nodes, users, ann, ben } = await startBoard(1000);
  await ann.mouse.move(320, 70);
  await ann.mouse.down();
  // The first steps begin the drag, and select the node.
  await ann.mouse.move(320, 100, { steps: 3 });
  const start = await topOf(ann, "n0");
  await soon(() => topOf(ben, "n0")).toBe(start);
  for (const step of [1, 2, 3]) {
    for (const page of [ann, ben]) await page.evaluate("rendered.length = 0");
    await ann.mouse.move(320, 100 + 50 * step);
    for (const page of [ann, ben]) {
      await soon(() => topOf(page, "n0")).toBe(start + 50 * step);
      await soon(() => page.evaluate("rendered")).toEqual(["n0"]);
    }
  }
  await ann.mouse.up();
  await soon(() => ben.getByText("↖").boundingBox()).toMatchObject({ x: 320, y: 250 });
  await ann.mouse.move(320, 650);
  await soon(() => ben.getByText("↖").count()).toBe(0);

  await ben.getByText("Add").click();
  await ann.getByText("New").waitFor();
  nodes.delete("n1");
  await soon(() => ann.locator(".react-flow__node").count()).toBe(1000);
  for (const user of users) expect(await complaintsOf(user)).toEqual([]);
});

test("[WEB201] in the guide's graph, users connect, delete and undo, and keep each other's changes", async () => {
  const { nodes, users, ann, ben } = await startBoard(2);
  const edgeCount = (page) => page.locator(".react-flow__edge").count();
  await nodeOf(ann, "n0").locator(".source").dragTo(nodeOf(ann, "n1").locator(".target"), { steps: 3 });
  await soon(() => edgeCount(ben)).toBe(1);

  await nodeOf(ben, "n1").click();
  await ben.keyboard.press("Backspace");
  await soon(() => nodeOf(ann, "n1").count()).toBe(0);
  expect(await edgeCount(ann)).toBe(0);
  await ben.getByText("Undo").click();
  await soon(() => edgeCount(ann)).toBe(1);

  await ann.mouse.move(320, 70);
  await ann.mouse.down();
  await ann.mouse.move(320, 200, { steps: 3 });
  // By default, Yjs starts another step of the history after a pause of 500 ms.
  await ann.waitForTimeout(600);
  await ann.mouse.move(320, 300, { steps: 3 });
  await ann.mouse.up();
  await soon(() => topOf(ben, "n0")).toBeGreaterThan(150);
  nodes.get("n0").set("data", { label: "Renamed" });
  await ann.locator(".selected", { hasText: "Renamed" }).waitFor();
  await ann.getByText("Undo").click();
  await soon(() => topOf(ben, "n0")).toBe(50);
  expect(await nodeOf(ben, "n0").textContent()).toBe("Renamed");
  expect(await edgeCount(ben)).toBe(1);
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
