/** Programs whose `yjs` is another copy than Yarrow's: Yjs knows its own types by their classes. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import * as Own from "yjs";
import * as Oldest from "yjs-13.6.0";
import { LONG } from "@yarrow/testing/rounds";
import { createPeer } from "../../src/peer/create-peer.ts";
import type { Peer, YjsModule } from "../../src/index.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

const require = createRequire(import.meta.url);
/** What `require("yjs")` gives is never what `import` gives. */
const COPIES = { "the CommonJS build": require("yjs"), "Yjs 13.6.0": Oldest } as unknown as Record<string, typeof Own>;

const run = promisify(execFile);

describe.each(Object.entries(COPIES))("live documents made with %s", (_, Y) => {
  it("[API35] take its types and give them back, in another handle too", async () => {
    const peer = await startPeer({ yjs: Y });
    const [one, two] = [await peer.open("n"), await peer.open("n")];
    expect([one.doc instanceof Y.Doc, one.doc instanceof Own.Doc]).toEqual([true, false]);
    const items = one.doc.getArray<unknown>("items");
    items.push([new Y.Map([["title", "buy milk"]]), new Y.Text("plain"), 7]);
    one.doc.getMap("map").set("list", Y.Array.from([1, new Y.Map()]));
    const paragraph = new Y.XmlElement("p");
    paragraph.insert(0, [new Y.XmlText("in xml")]);
    one.doc.getXmlFragment("page").insert(0, [paragraph]);
    one.doc.getText("body").insert(0, "bold", { bold: true });
    await one.saved();
    await until(() => two.doc.getText("body").length === 4);
    const [map, text] = two.doc.getArray<unknown>("items").toArray();
    expect([map instanceof Y.Map, text instanceof Y.Text]).toEqual([true, true]);
    expect(two.doc.getXmlFragment("page").get(0)).toBeInstanceOf(Y.XmlElement);
    const roots = (await peer.show("n"))?.roots;
    expect(roots?.["items"]?.value).toEqual([{ title: "buy milk" }, "plain", 7]);
    expect(roots?.["map"]?.value).toEqual({ list: [1, {}] });
    expect(two.doc.getXmlFragment("page").toString()).toBe("<p>in xml</p>");
    expect(two.doc.getText("body").toDelta()).toEqual([{ insert: "bold", attributes: { bold: true } }]);
  });

  it("[API35] work with its undo, positions, snapshots and updates, and after they were replaced", async () => {
    const peer = await startPeer({ yjs: Y });
    const handle = await peer.open("n");
    const write = (): string => {
      const text = handle.doc.getText("body");
      text.insert(0, "some words");
      const undo = new Y.UndoManager(text);
      text.delete(0, 5);
      undo.undo();
      const place = Y.createRelativePositionFromTypeIndex(text, 5);
      text.insert(0, "and ");
      expect(Y.createAbsolutePositionFromRelativePosition(place, handle.doc)?.index).toBe(9);
      expect(Y.encodeSnapshot(Y.snapshot(handle.doc)).length).toBeGreaterThan(2);
      const copy = new Y.Doc();
      Y.applyUpdate(copy, Y.encodeStateAsUpdate(handle.doc));
      const more = new Y.Doc();
      more.getMap("map").set("from", "an update");
      Y.applyUpdate(handle.doc, Y.encodeStateAsUpdate(more));
      return copy.getText("body").toString();
    };
    expect(write()).toBe("and some words");
    await handle.saved();
    const replaced = new Promise((resolve) => handle.on("replaced", resolve));
    await peer.delete("n");
    await replaced;
    expect(handle.doc).toBeInstanceOf(Y.Doc);
    expect(write()).toBe("and some words");
    await handle.saved();
    expect((await peer.show("n"))?.roots["map"]?.value).toEqual({ from: "an update" });
  });
});

it("[API35] live documents have the type of the copy that is given", async () => {
  const given = await startPeerWith(Oldest);
  const doc: Oldest.Doc = (await given.open("n")).doc;
  await given.seed("seeded", new Oldest.Doc());
  const past: Oldest.Doc = (await given.at(new Date()).open("n")).doc;
  expect([doc, past].every((one) => one instanceof Oldest.Doc)).toBe(true);
});

async function startPeerWith<Doc>(yjs: YjsModule<Doc>): Promise<Peer<Doc>> {
  const peer = await createPeer({ data: temporaryFolder(), yjs });
  onTestFinished(() => peer.close());
  return peer;
}

describe("[API36] a value that is not a Yjs module, or not the document's, is rejected with a clear message", () => {
  it("as an option", async () => {
    const data = temporaryFolder();
    const broken = { ...Own, applyUpdate: () => undefined };
    const wrong = {
      null: null,
      "a string": "yjs",
      "a function": Own.Doc,
      "without Doc": {},
      "incompatible update format": broken,
    };
    for (const [words, yjs] of Object.entries(wrong)) {
      const refusal = startPeer({ data, yjs: yjs as never });
      await expect(refusal).rejects.toMatchObject({
        code: "YARROW_CONFIG_INVALID",
        message: expect.stringContaining(words),
      });
    }
  });

  it("when it writes, before anything is changed", async () => {
    const foreign = require("yjs") as typeof Own;
    const peer = await startPeer({ yjs: Own });
    const handle = await peer.open("n");
    const update = (text: string): Uint8Array => {
      const doc = new foreign.Doc();
      doc.getText("body").insert(0, text);
      return foreign.encodeStateAsUpdate(doc);
    };
    expect(() => foreign.applyUpdate(handle.doc, update("lost"))).toThrow(/another copy of Yjs/);
    Own.applyUpdate(handle.doc, update("kept"));
    await handle.saved();
    expect((await peer.show("n"))?.roots["body"]?.value).toBe("kept");
  });
});

/** What a program prints, in a process of its own. */
async function runProgram(
  file: string,
  lines: readonly string[],
  environment: NodeJS.ProcessEnv = {},
): Promise<{ stdout: string; stderr: string }> {
  const folder = temporaryFolder();
  const core = join(import.meta.dirname, "../../src/index.ts");
  const yjs = require.resolve("yjs");
  // Node loads a module again where its address differs.
  const places = {
    CORE: core,
    REQUIRED: yjs,
    IMPORTED: `${pathToFileURL(yjs.replace(/cjs$/, "mjs")).href}?of-the-program`,
  };
  let program = lines.join("\n");
  for (const [name, place] of Object.entries(places)) program = program.replace(name, JSON.stringify(place));
  writeFileSync(join(folder, file), program.replace("DATA", JSON.stringify(join(folder, "data"))));
  return run(process.execPath, ["--conditions=yarrow-src", join(folder, file)], {
    env: { ...process.env, ...environment },
  });
}

const USE = [
  "  const peer = await createPeer({ data: DATA });",
  '  const list = await peer.open("todo");',
  '  list.doc.getArray("items").push([new Y.Map([["title", "buy milk"]])]);',
  "  await list.saved();",
  '  console.log(JSON.stringify((await peer.show("todo")).roots.items.value));',
  "  await peer.close();",
];

it("[API35] a CommonJS program is given documents of the copy that it has required", LONG, async () => {
  const program = ["const Y = require(REQUIRED);", "import(CORE).then(async ({ createPeer }) => {", ...USE, "});"];
  const { stdout, stderr } = await runProgram("service.cjs", program);
  expect(JSON.parse(stdout)).toEqual([{ title: "buy milk" }]);
  expect(stderr).not.toContain("YarrowYjsWarning");
});

it(
  "[API35, API36] a program that imports another copy gets a hint about `yjs`, and works with that option",
  LONG,
  async () => {
    const program = ["import * as Y from IMPORTED;", "import { createPeer } from CORE;", ...USE];
    const failed: unknown = await runProgram("service.mjs", program).catch((error: unknown) => error);
    expect(failed).toMatchObject({
      stderr: expect.stringMatching(/YarrowYjsWarning: This process has loaded Yjs 2 times/),
    });
    expect(failed).toMatchObject({ stderr: expect.stringContaining("createPeer({ yjs: Y })") });
    const given = program.map((line) => line.replace("{ data: DATA }", "{ data: DATA, yjs: Y }"));
    const { stdout, stderr } = await runProgram("service.mjs", given);
    expect(JSON.parse(stdout)).toEqual([{ title: "buy milk" }]);
    expect(stderr).not.toContain("YarrowYjsWarning");
  },
);

it("[API39] Yarrow itself works with the oldest Yjs that a package manager may give it", LONG, async () => {
  const hook = join(temporaryFolder(), "hook.mjs");
  const oldest = JSON.stringify(pathToFileURL(require.resolve("yjs-13.6.9").replace(/cjs$/, "mjs")).href);
  const swap = `(name, context, next) => (name === "yjs" ? { url: ${oldest}, shortCircuit: true } : next(name, context))`;
  writeFileSync(hook, `import { registerHooks } from "node:module";\nregisterHooks({ resolve: ${swap} });`);
  const program = [
    'import * as Y from "yjs";',
    "import { createPeer } from CORE;",
    "const peer = await createPeer({ data: DATA });",
    'const list = await peer.open("todo");',
    'const text = list.doc.getText("body");',
    'text.insert(0, "buy milk and bread", { bold: true });',
    'list.doc.getArray("items").push([new Y.Map([["done", false]])]);',
    "await list.saved();",
    "const then = new Date();",
    "await new Promise((resolve) => setTimeout(resolve, 5));",
    "text.delete(4, 5);",
    'list.doc.getArray("items").delete(0, 1);',
    "await list.saved();",
    "await peer.compact();",
    'await peer.revert("todo", then);',
    'const { roots, contentDigest } = await peer.show("todo");',
    "console.log(JSON.stringify([roots.body.value, roots.items.value, contentDigest.length, 'getItemCleanStart' in Y]));",
    "await peer.close();",
  ];
  // Threads of the peer take the hook from the environment.
  const { stdout } = await runProgram("service.mjs", program, { NODE_OPTIONS: `--import=${pathToFileURL(hook).href}` });
  expect(JSON.parse(stdout)).toEqual(["buy milk and bread", [{ done: false }], 64, false]);
});

it("[API35] a stand-in that a program has put into the cache of `require` keeps no document from opening", async () => {
  require.cache["stand-in"] = { exports: {} };
  onTestFinished(() => void delete require.cache["stand-in"]);
  await using peer = await createPeer({ data: temporaryFolder() });
  expect((await peer.open("n")).doc.getText("body").length).toBe(0);
});
