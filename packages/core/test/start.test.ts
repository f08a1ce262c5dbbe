/** What a program loads and prints when it starts a peer, in a process of its own and from the last build. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { temporaryFolder } from "./peers.ts";

/** Every start pays for these. Import any other library, or the module that uses it, with `import()` on first use. */
const LIBRARIES_AT_START =
  "@exodus/bytes better-sqlite3 diff forwarded ipaddr.js lib0 proxy-addr ws y-protocols yjs".split(" ");
/** Folders and files that a peer with default options must not load. */
const ON_DEMAND = [
  "../dist/http/routes/",
  "../dist/spaces/",
  "../dist/metrics/scrape.js",
  "../dist/metrics/metrics.js",
  "../dist/features/files/peer-files.js",
  "../../content/dist/algorithms.js",
  import.meta.resolve("@exodus/bytes/multi-byte.js"),
  new URL("fallback/multi-byte.js", import.meta.resolve("@exodus/bytes/multi-byte.js")),
].map((path) => new URL(path, import.meta.url));

/** Runs the body of an async function as CommonJS. */
function run(body: string): Promise<{ stdout: string; stderr: string }> {
  const options = {
    cwd: fileURLToPath(new URL("../", import.meta.url)),
    env: { ...process.env, DATA: temporaryFolder() },
  };
  return promisify(execFile)(process.execPath, ["--eval", `(async () => { ${body} })()`], options);
}

test("[API60] a peer starts without the libraries and the code of features that it has not used", LONG, async () => {
  const { stdout } = await run(`
    const loaded = [];
    require("node:module").registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
    const { createPeer } = await import("@yarrow/core");
    const peer = await createPeer({ data: process.env.DATA, listen: "127.0.0.1:0" });
    await peer.close();
    console.log(JSON.stringify(loaded));`);
  const loaded = JSON.parse(stdout) as string[];
  const libraries = new Set(loaded.flatMap((url) => /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(url)?.[1] ?? []));
  expect(libraries).toContain("yjs");
  expect([...libraries].filter((name) => !LIBRARIES_AT_START.includes(name))).toEqual([]);
  expect(loaded).toContain(new URL("../dist/peer/features.js", import.meta.url).href);
  expect(loaded.filter((url) => ON_DEMAND.some(({ href }) => url.startsWith(href)))).toEqual([]);
});

// The compiler leaves the output of a moved file behind, so this looks for the source.
test("[API60] every path in the list of code that loads on demand exists", () => {
  const sources = ON_DEMAND.map(({ href }) =>
    href.replace(/^(.*)\/dist\/(.*)/, (_, root, file) => `${root}/src/${file.replace(/js$/, "ts")}`),
  );
  expect(sources.filter((href) => !existsSync(new URL(href)))).toEqual([]);
});

test.each([
  ["before", 'const Y = require("yjs"), { createPeer } = require("@yarrow/core");'],
  ["after", 'const { createPeer } = await import("@yarrow/core"), Y = require("yjs");'],
])("[API61] a program that requires Yjs %s Yarrow starts without a warning", LONG, async (_order, imports) => {
  const output = await run(`${imports}
    const peer = await createPeer({ data: process.env.DATA });
    console.log((await peer.open("note")).doc instanceof Y.Doc);
    await peer.close();`);
  expect(output).toEqual({ stdout: "true\n", stderr: "" });
});

test("[API61] a program that loads two copies of Yjs by itself still gets the warning of Yjs", async () => {
  const { stderr } = await run('await import("yjs"); require("./dist/documents/yjs-copies.js"); require("yjs");');
  expect(stderr).toContain("Yjs was already imported");
});
