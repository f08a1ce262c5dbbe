/** A React page in Chromium with the guides' Lexical editor. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { build } from "esbuild";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import * as Y from "yjs";
import { launchBrowser } from "@yarrow/browsers/chromium";
import type { ClientDocument, ClientOptions } from "../src/index.ts";
import type { Outbox } from "../src/outbox.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { Wire, openConnected } from "./clients.ts";

/** Globals of the page. `show` mounts an editor for each document, and `show()` unmounts them. */
declare const note: ClientDocument;
declare const openNote: (name: string, hasOwnDoc?: boolean) => ClientDocument;
declare const show: (...notes: ClientDocument[]) => void;
declare const box: Outbox;
declare const showBootstrapping: (note: ClientDocument) => void;

function example(guide: string, after: string): string {
  const text = readFileSync(join(import.meta.dirname, "../../../docs/guides", guide), "utf8");
  return /```jsx?\n([^]*?)```/.exec(text.slice(text.indexOf(after)))![1]!;
}

const SCRIPT = `
  import { StrictMode } from "react";
  import { flushSync } from "react-dom";
  import { createRoot } from "react-dom/client";
  import * as Y from "yjs";
  import { connect } from "../src/index.ts";
  import { outbox } from "../src/outbox.ts";
  ${example("editors.md", "## Lexical")}
  const client = connect(JSON.parse(decodeURIComponent(location.search.slice(1))));
  const root = createRoot(document.querySelector("main"));
  const render = (editors) => flushSync(() => root.render(editors));
  window.openNote = (name, hasOwnDoc) => client.open(name, { doc: hasOwnDoc ? new Y.Doc() : undefined });
  window.show = (...notes) =>
    render(<StrictMode>{notes.map((one, index) => <Editor key={index} note={one} username="ann" />)}</StrictMode>);
  window.showBootstrapping = (one) => render(
    <LexicalCollaboration><LexicalComposer initialConfig={config}>
      <CollaborationPlugin id="a" shouldBootstrap providerFactory={(id, docs) => (docs.set(id, one.doc), one.provider)} />
    </LexicalComposer></LexicalCollaboration>);
  window.note = openNote("note");
  window.box = outbox(client);
  if (location.hash) show(note);`;

let browser: Browser;
let code: string;
const site = createServer(({ url }, response) => {
  if (url === "/page.js") response.setHeader("content-type", "text/javascript; charset=utf-8").end(code);
  else if (url === "/file") response.setHeader("content-disposition", "attachment").end("file");
  else response.setHeader("content-type", "text/html").end(HTML);
});
const HTML = '<!doctype html><a href="/file">File</a><main></main><script type="module" src="/page.js"></script>';

beforeAll(async () => {
  const stdin = { contents: SCRIPT, resolveDir: import.meta.dirname, loader: "jsx" } as const;
  const [launched, { outputFiles }] = await Promise.all([
    launchBrowser(),
    // Strict mode repeats effects only in React's development build.
    build({
      stdin,
      define: { "process.env.NODE_ENV": '"development"' },
      minify: true,
      bundle: true,
      write: false,
      format: "esm",
      jsx: "automatic",
    }),
    once(site.listen(0, "127.0.0.1"), "listening"),
  ]);
  [browser, code] = [launched, outputFiles[0]!.text];
});
afterAll(async () => {
  await browser.close();
  site.close();
});

async function openPage(options: ClientOptions, mountsAtOnce = true): Promise<Page> {
  const page = await browser.newPage();
  const errors: unknown[] = [];
  page.setDefaultTimeout(0);
  page.on("pageerror", (error) => errors.push(error));
  onTestFinished(async () => {
    await page.close();
    expect(errors).toEqual([]);
  });
  const query = encodeURIComponent(JSON.stringify(options));
  await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/?${query}${mountsAtOnce ? "#mount" : ""}`);
  // Lexical sets the user's name once it is bound to the document.
  if (mountsAtOnce) await page.waitForFunction(() => note.provider.awareness.getLocalState()?.["name"]);
  return page;
}

const editors = (page: Page) => page.locator("[data-lexical-editor]");
const paragraphs = (page: Page, index = 0) =>
  expect.poll(() => editors(page).nth(index).locator("p").allTextContents());
const connected = (page: Page) => expect.poll(() => page.evaluate(() => note.state.connection)).toBe("connected");

async function type(page: Page, text: string, index = 0): Promise<void> {
  await editors(page).nth(index).focus();
  // Lexical would learn of a key that moves the caret only at a later event.
  await editors(page)
    .nth(index)
    .evaluate((element) => {
      const editor = Reflect.get(element, "__lexicalEditor");
      editor.update(() => editor.getEditorState()._nodeMap.get("root").selectEnd(), { discrete: true });
    });
  await page.keyboard.type(text);
}

it("[WEB52] Lexical shows the content when it is mounted early, late, again, twice or for another document", async () => {
  const options = { peers: [(await startPeer()).url!] };
  const early = await openPage(options);
  await connected(early);
  await type(early, "one\ntwo");
  await paragraphs(early).toEqual(["one", "two"]);
  await early.evaluate(() => note.saved());

  const late = await openPage(options, false);
  await connected(late);
  await late.evaluate(() => show(note));
  await paragraphs(late).toEqual(["one", "two"]);
  await type(late, "\nthree");
  await paragraphs(early).toEqual(["one", "two", "three"]);

  // The undo history keeps the content of this deleted paragraph in the Y.Doc.
  for (const _ of "\nthree") await late.keyboard.press("Backspace");
  await paragraphs(early).toEqual(["one", "two"]);
  await late.evaluate(() => show(openNote("other")));
  await expect.poll(() => editors(late).textContent()).toBe("");
  await type(early, "!");
  await late.evaluate(() => show(note, openNote("note", true)));
  for (const index of [0, 1]) await paragraphs(late, index).toEqual(["one", "two!"]);
  await type(late, "?");
  for (const [page, index] of [
    [early, 0],
    [late, 0],
    [late, 1],
  ] as const)
    await paragraphs(page, index).toEqual(["one", "two!?"]);
});

it("[WEB52] Lexical shows an offline copy that has loaded before it is mounted", async () => {
  const page = await openPage({ peers: [], offline: "ann" });
  const stored = () => expect.poll(() => page.evaluate(() => note.state.storage)).toBe("ready");
  page.on("dialog", (dialog) => void dialog.accept());
  await stored();
  await type(page, "offline");
  await paragraphs(page).toEqual(["offline"]);
  await page.goto(page.url().replace("#mount", ""));
  await stored();
  await page.evaluate(() => show(note));
  await paragraphs(page).toEqual(["offline"]);
});

it("[WEB52] Lexical bootstraps an empty document that has synced before it is mounted", async () => {
  const options = { peers: [(await startPeer()).url!] };
  const page = await openPage(options, false);
  await connected(page);
  await page.evaluate(() => showBootstrapping(note));
  const { doc } = await openConnected(options);
  await expect.poll(() => doc.get("root", Y.XmlText).length).toBe(1);
});

it.each([
  ["with", true],
  ["without", false],
])("[WEB26] a page %s Lexical is present after a download, and absent while it is cached", async (_, hasEditor) => {
  const options = { peers: [(await startPeer()).url!] };
  const { awareness } = (await openConnected(options)).provider;
  const others = () => expect.poll(() => [...awareness.getStates().values()].flatMap(({ mark }) => mark ?? []));
  const page = await openPage(options, hasEditor);
  const mark = (value: string) =>
    page.evaluate((one) => note.provider.awareness.setLocalStateField("mark", one), value);
  await Promise.all([page.waitForEvent("download"), page.evaluate(() => document.querySelector("a")!.click())]);
  await mark("here");
  await others().toEqual(["here"]);
  // Playwright turns the back/forward cache off. The socket stays open here, as it does in the cache.
  const fire = (name: string) =>
    page.evaluate((one) => {
      dispatchEvent(new PageTransitionEvent(one, { persisted: true }));
      return note.provider.awareness.getLocalState();
    }, name);
  expect(await fire("pagehide")).toBeNull();
  await others().toEqual([]);
  await fire("pageshow");
  await others().toEqual(["here"]);
});

it("[WEB792] the browser asks while a closed document has unsaved edits, and not afterwards", async () => {
  const wire = await Wire.to(await startPeer());
  wire.cut();
  const page = await openPage({ peers: [wire.url] });
  await type(page, "unsaved");
  await paragraphs(page).toEqual(["unsaved"]);
  // Browsers ask only in a page that the user has used.
  await editors(page).click();
  await page.evaluate(() => (show(), note.close()));
  const reload = async (): Promise<string> => {
    const outcome = new Promise<string>((resolve) => {
      page.once("dialog", (dialog) => void dialog.dismiss().then(() => resolve(dialog.type())));
      page.once("load", () => resolve("reloaded"));
    });
    await page.evaluate(() => void setTimeout(() => location.reload()));
    return outcome;
  };
  expect(await reload()).toBe("beforeunload");
  wire.mode = "up";
  await page.evaluate(() => box.saved());
  expect(await reload()).toBe("reloaded");
});
