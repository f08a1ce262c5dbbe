/** The manual for embedders: its pieces run as they stand, and all pages tell one way to install. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { compileFunction } from "node:vm";
import { Server } from "socket.io";
import { io as connectChat } from "socket.io-client";
import { expect, onTestFinished, test } from "vitest";
import { startPeer, temporaryFolder, until } from "./peers.ts";
import { connectClient } from "./stock-client.ts";

const repository = fileURLToPath(new URL("../../../", import.meta.url));

function read(path: string): string {
  return readFileSync(join(repository, path), "utf8");
}

function blocks(page: string, language: string): string[] {
  return [...page.matchAll(/^```(\w+)\n(.*?)^```$/gms)]
    .filter(([, is]) => is === language)
    .map(([, , text = ""]) => text);
}

test("[OPS20] the pieces of the pages for embedders are one program, which runs from top to bottom", async () => {
  const guide = blocks(read("docs/EMBEDDING.md"), "js");
  const details = blocks(read("docs/reference/embedding.md"), "js");
  const shutdown = guide.findIndex((code) => code.includes("await peer.close()"));
  const program = guide.toSpliced(shutdown, 0, ...details).join("\n");
  const folder = temporaryFolder();
  mkdirSync(join(folder, "node_modules/@yarrow"), { recursive: true });
  const core = join(repository, "packages/core");
  symlinkSync(core, join(folder, "node_modules/@yarrow/core"));
  for (const name of ["yjs", "socket.io"])
    symlinkSync(join(core, "node_modules", name), join(folder, "node_modules", name));
  writeFileSync(join(folder, "program.mjs"), program);
  const { stdout } = await promisify(execFile)(process.execPath, ["program.mjs"], { cwd: folder });
  expect(stdout).toContain("browsers and peers connect to ws://127.0.0.1:");
  expect(stdout).toContain("YARROW_NAME_INVALID");
});

test("[OPS20] a peer shares a port with Socket.IO, even if `authorize` outlasts its timeout for upgrades", async () => {
  const destroyUpgradeTimeout = 1;
  class ImpatientServer extends Server {
    constructor(server, options) {
      super(server, { ...options, destroyUpgradeTimeout });
    }
  }
  // Timers of one duration fire in the order in which they were set, and Socket.IO sees the upgrade first.
  const grant = { user: "ann", access: "write" };
  const authorize = () => new Promise((resolve) => setTimeout(resolve, destroyUpgradeTimeout, grant));
  const peer = await startPeer({ listen: undefined, authorize });
  const recipe = blocks(read("docs/reference/embedding.md"), "js").find((code) => code.includes("socket.io"));
  const body = `${recipe.replaceAll(/^import .*/gm, "")}return { server, io };`;
  const { server, io } = compileFunction(body, ["createServer", "Server", "peer"])(createServer, ImpatientServer, peer);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => peer.close().then(() => io.close()));
  const host = `127.0.0.1:${server.address().port}`;

  const editor = connectClient(`ws://${host}`, "notes%2Ftoday?token=ann");
  await until(() => editor.provider.synced || editor.closes.length > 0);
  expect(editor.closes).toEqual([]);
  editor.text.insert(0, "typed");
  const stored = async () => (await fetch(`http://${host}/documents/notes/today?format=text`)).text();
  await expect.poll(stored).toBe("typed");

  for (const transport of ["polling", "websocket"]) {
    const chat = connectChat(`http://${host}`, { transports: [transport], forceNew: true });
    onTestFinished(() => void chat.close());
    expect(await new Promise((resolve) => chat.once("chat", resolve).emit("chat", transport))).toBe(transport);
  }
});

test("[OPS20] a piece that names an example is a part of it, as it stands", () => {
  const pieces = [...read("docs/EMBEDDING.md").matchAll(/^```js (\S+)\n(.*?)^```$/gms)];
  expect(pieces).not.toEqual([]);
  for (const [, example = "", piece = ""] of pieces) expect(read(example)).toContain(piece);
});

test("[OPS20] every page gives the same installation instructions", () => {
  const pages = globSync(["*.md", "{docs,apps,packages}/**/*.md"], {
    cwd: repository,
    exclude: (path) => path.endsWith("node_modules"),
  });
  const told = pages.flatMap((page) => blocks(read(page), "sh").filter((block) => /npm install .*yarrow/.test(block)));
  // A page may add other packages and keep the packed file elsewhere, but must name a source that the guide names.
  const sources = (text: string): string[] =>
    [...text.matchAll(/npm install (?:--prefix \S+ )?([^#\n]*)/g)]
      .flatMap(([, words = ""]) => words.split(" ").filter((word) => /yarrow|^git\+/.test(word)))
      .map((word) => word.replace(/^\.\/(.*\/)?/, "./"));
  const named = sources(blocks(read("docs/guides/install.md"), "sh").join(""));
  expect(named).not.toEqual([]);
  expect(new Set(told.flatMap(sources))).toEqual(new Set(named));
});
