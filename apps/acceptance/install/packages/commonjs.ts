/** Uses the installed package from CommonJS: in plain Node.js, and in Jest with TypeScript 5, as NestJS projects do. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "@yarrow/testing/run";

const TOOLS = ["jest@30.5.2", "ts-jest@29", "typescript@5.9.3", "@types/jest@30", "@types/node@26"];

const USE = `
  const peer = await core.createPeer({ data: "./data-" + process.pid, listen: "127.0.0.1:0" });
  const note = await peer.open("note");
  note.doc.getArray("items").push([new Y.Map([["done", true]])]);
  await note.saved();
  await peer.close();`;

/** Each program fails if it prints anything through `console.error`, as Yjs does when it is loaded twice. */
const PROGRAMS = [
  `const Y = require("yjs"), core = require("@yarrow/core"); ${USE}`,
  `const core = require("@yarrow/core"), Y = require("yjs"); ${USE}`,
  `const Y = require("yjs"), core = await import("@yarrow/core"); ${USE}`,
  `const core = require("@yarrow/core"), Y = await import("yjs"); ${USE}`,
  `for (const name of ["", "/client", "/client/extras", "/client/collection", "/client/files", "/client/outbox", "/client/sqlite"]) {
     const [required, imported] = [require("@yarrow/core" + name), await import("@yarrow/core" + name)];
     assert.deepEqual(Object.keys(required).filter((key) => key !== "__esModule").sort(), Object.keys(imported));
     assert.equal(required.YarrowError, imported.YarrowError);
   }`,
  ...['require("yjs")', 'await import("yjs")'].map(
    (yjs) => `const { connect } = require("@yarrow/core/client"), Y = ${yjs};
      const client = connect({ peers: [] });
      assert(client.open("note").doc instanceof Y.Doc);
      const pumps = require("@yarrow/core/client/collection").collection(client, "pumps/");
      await pumps.patch("pumps/1", { checks: { seal: "ok" } });
      assert.deepEqual(pumps.state.records, [{ name: "pumps/1", value: { checks: { seal: "ok" } } }]);
      require("@yarrow/core/client/files").addFile(client, "pumps/1", new Blob(["photo"]));
      await assert.rejects(require("@yarrow/core/client/outbox").outbox(client).saved(), { code: "config" });
      client.close();
      const storage = require("@yarrow/core/client/sqlite").sqliteStorage(new (require("better-sqlite3"))(":memory:"));
      const offline = connect({ peers: [], offline: "ann", storage });
      const sales = require("@yarrow/core/client/collection").collection(offline, "sales/");
      await sales.patch("sales/1", { total: 1 });
      while (sales.state.storage === "loading") await new Promise((resolve) => sales.subscribe(resolve));
      assert.equal(sales.state.storage, "ready");
      await offline.logout({ discard: true });`,
  ),
];

const SERVICE_TEST = `
import { YarrowError, createPeer } from "@yarrow/core";
import { connect } from "@yarrow/core/client";
import { createFetch } from "@yarrow/core/client/extras";
import * as Y from "yjs";

test("runs two peers and a client", async () => {
  const warnings = [jest.spyOn(console, "error"), jest.spyOn(process, "emitWarning")];
  const here = await createPeer({ data: "./here", listen: "127.0.0.1:0", admin: "127.0.0.1:0", cluster: "shop" });
  const there = await createPeer({ data: "./there", cluster: "shop", peers: [here.url!] });
  const note = await here.open("note");
  note.doc.getArray("items").push([new Y.Map([["done", true]])]);
  await there.waitFor(await note.saved());
  expect((await there.show("note"))?.roots.items.value).toEqual([{ done: true }]);
  // Jest loads the further modules synchronously. On a busy machine, that would outlast the timeout of a link.
  await there.close();
  expect((await here.backup("./here.backup")).documents.alive).toBe(1);

  await here.write("page", "# Title", { format: "markdown" });
  expect(JSON.stringify(await here.read("page", { format: "markdown" }))).toContain("# Title");
  await here.write("record", { tags: ["a"], size: { width: 2 } }, { format: "json", root: "data" });
  await here.saveVersion("page", { label: "first" });
  await here.rename("page", "renamed");
  const { rows } = await here.query("SELECT name FROM documents WHERE name = ?", ["note"], { timeoutMs: 60_000 });
  expect(rows).toEqual([["note"]]);
  expect((await fetch(here.adminUrl + "/documents/note")).status).toBe(200);
  expect((await fetch(here.adminUrl + "/console/")).status).toBe(200);

  const client = connect({ peers: [here.url!] });
  const draft = client.open("draft");
  draft.doc.getArray("items").push([new Y.Text("saved")]);
  await draft.saved();
  expect((await createFetch(client)("/healthz")).status).toBe(200);
  client.close();

  await expect(createPeer({ data: "./here" })).rejects.toBeInstanceOf(YarrowError);
  await here.close();
  for (const warning of warnings) expect(warning).not.toHaveBeenCalled();
}, 300_000);
`;

/** Rejects with the output of the command that failed. */
export async function useFromCommonJs(folder: string, tarball: string): Promise<void> {
  mkdirSync(folder);
  const compilerOptions = { module: "commonjs", target: "ES2021", strict: true, skipLibCheck: true };
  const files = {
    "package.json": JSON.stringify({ name: "service", private: true, jest: { preset: "ts-jest" } }),
    "tsconfig.json": JSON.stringify({ compilerOptions }),
    "service.test.ts": SERVICE_TEST,
    "service.ts": 'export { createPeer } from "@yarrow/core"; export { connect } from "@yarrow/core/client";',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  await run(["npm", "install", tarball, "yjs", "y-websocket", ...TOOLS], folder);
  for (const program of PROGRAMS)
    await run(["node", "--eval", `console.error = assert.fail; (async () => { ${program} })()`], folder);
  // A failed test leaves its peers running.
  await run(["jest", "--forceExit"], folder);
  await run(["tsc", "--noEmit", "--skipLibCheck", "--module", "node16", "service.ts"], folder);
}
