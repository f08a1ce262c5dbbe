/** Builds the recipes of the guide to frameworks with Vite and only the packed client, and runs them in browsers. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { FIREFOX, launchFirefox } from "@yarrow/browsers/firefox";
import type { Tab } from "@yarrow/browsers/firefox";
import { run } from "@yarrow/testing/run";

const root = join(import.meta.dirname, "../../../..");
const TOOLS = [
  "vite@8.4.6",
  "vue@3.5.49",
  "@vitejs/plugin-vue@6.1.2",
  "svelte@5.66.0",
  "@sveltejs/vite-plugin-svelte@7.5.0",
];
const INSTALLED_BYTES_MAX = 2_000_000;

const APPLICATION = {
  "index.html":
    '<!doctype html><div id="vue"></div><div id="svelte"></div><script type="module" src="/main.js"></script>',
  "vite.config.js": `import vue from "@vitejs/plugin-vue";
    import { svelte } from "@sveltejs/vite-plugin-svelte";
    export default { plugins: [vue(), svelte()] };`,
  "client.js": `import { connect } from "@yarrow/client";
    export const client = connect({ peers: [location.search.slice(1)], token: "ann", offline: "ann" });`,
  "main.js": `import { connect } from "@yarrow/client";
    import { collection } from "@yarrow/client/collection";
    import { addFile, uploads } from "@yarrow/client/files";
    import { mount } from "svelte";
    import { createApp } from "vue";
    import { client } from "./client.js";
    import SveltePumps from "./Pumps.svelte";
    import VuePumps from "./Pumps.vue";
    createApp(VuePumps).mount("#vue");
    mount(SveltePumps, { target: document.querySelector("#svelte") });
    window.addPhoto = () => new Promise((resolve) => {
      const id = addFile(client, "pumps/1", new File([new Uint8Array(500_000)], "seal.jpg"));
      uploads(client).subscribe(({ pending }) => pending[0].stored && resolve(id));
    });
    const storedPump = () => new Promise((resolve) => {
      const reader = connect({ peers: [], offline: "ann" });
      collection(reader, "pumps/").subscribe(({ storage, records }) => {
        if (storage !== "ready") return;
        resolve(records[0]?.value);
        reader.close();
      });
    });
    // The limits only catch a hang.
    window.untilStored = async (checked, end = Date.now() + 300_000) => {
      while ((await storedPump())?.checked !== checked)
        if (Date.now() > end) throw new Error("the offline copy lacks the change");
    };
    window.bothShow = async (text, end = Date.now() + 300_000) => {
      while (![...document.querySelectorAll("div")].every((part) => part.textContent.includes(text))) {
        if (Date.now() > end) throw new Error("expected " + text + ", got " + document.body.textContent);
        await new Promise((resolve) => setTimeout(resolve, 20));
      }
    };`,
};

/** Rejects with a description of the first problem. */
export async function useInFrontEnd(folder: string, tarball: string): Promise<void> {
  await run(["publint", "run", "--strict", tarball], root);
  await run(["attw", "--no-color", "--exclude-entrypoints", "wire", "--", tarball], root);
  await install(folder, tarball);
  await scanOffline(folder);
  await build(folder);
  const site = createServer(({ url = "" }, response) => {
    const [type, file] = url.endsWith(".js") ? ["javascript", url] : ["html", "index.html"];
    response.setHeader("content-type", `text/${type}`).end(readFileSync(join(folder, "dist", file)));
  });
  await once(site.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${(site.unref().address() as AddressInfo).port}`;
  for (const launch of FIREFOX === undefined ? [launchBrowser] : [launchBrowser, launchFirefox]) {
    const browser = await launch();
    try {
      const authorize = () => ({ user: "ann", access: "write" as const });
      const peer = await createPeer({ data: join(folder, launch.name), listen: "127.0.0.1:0", authorize });
      await workOffline(await (await browser.newContext()).newPage(), origin, peer).finally(() => peer.close());
    } finally {
      await browser.close();
    }
  }
}

async function install(folder: string, tarball: string): Promise<void> {
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "front-end", private: true, type: "module" }));
  await run(["npm", "install", "yjs", "y-websocket"], folder);
  const { added } = JSON.parse(await run(["npm", "install", "--json", tarball], folder)) as { added: number };
  assert.equal(added, 1, "the client must add no other package, such as a second copy of yjs or lib0");
  const bytes = globSync(join(folder, "node_modules/@yarrow/**")).reduce((sum, path) => sum + statSync(path).size, 0);
  assert(bytes < INSTALLED_BYTES_MAX, `the client takes ${bytes} bytes`);
  const program = `const { connect } = require("@yarrow/client"), Y = require("yjs"), opened = connect({ peers: [] });
    assert(opened.open("note").doc instanceof Y.Doc);
    opened.close();`;
  await run(["node", "--input-type=commonjs", "--eval", program], folder);
}

/** Runs the program of the guide to native apps. The first run has no peer, and is killed once it has stored its scan. */
async function scanOffline(folder: string): Promise<void> {
  const guide = readFileSync(join(root, "docs/guides/native.md"), "utf8");
  const [, program = ""] = /^\/\/ scan\.mjs\n([^]*?)^```$/m.exec(guide) ?? [];
  // The program gives up after ten seconds, which a busy machine may need.
  writeFileSync(join(folder, "scan.mjs"), program.replace("10_000", "300_000"));
  const dead = createServer().on("connection", (socket) => socket.destroy());
  await once(dead.listen(0, "127.0.0.1").unref(), "listening");
  const url = `ws://127.0.0.1:${(dead.address() as AddressInfo).port}`;
  const offline = spawn(process.execPath, ["scan.mjs", url, "ann", "first"], { cwd: folder });
  offline.stdout.once("data", () => offline.kill("SIGKILL"));
  assert.deepEqual(await once(offline, "exit"), [null, "SIGKILL"]);
  const authorize = () => ({ user: "ann", access: "write" as const });
  await using peer = await createPeer({ data: join(folder, "scans"), listen: "127.0.0.1:0", authorize });
  await run(["node", "scan.mjs", peer.url, "ann", "second"], folder);
  const barcodes: string[] = [];
  for await (const { value } of peer.records<{ barcode: string }>({ prefix: "scans/" })) barcodes.push(value.barcode);
  assert.deepEqual(barcodes.toSorted(), ["first", "second"]);
}

async function build(folder: string): Promise<void> {
  const guide = readFileSync(join(root, "docs/guides/frameworks.md"), "utf8");
  for (const [, language, code = ""] of guide.matchAll(/^```(vue|svelte)\n([^]*?)^```$/gm))
    writeFileSync(join(folder, `Pumps.${language}`), code);
  for (const [name, text] of Object.entries(APPLICATION)) writeFileSync(join(folder, name), text);
  await run(["npm", "install", ...TOOLS], folder);
  await run(["vite", "build"], folder);
}

async function workOffline(tab: Tab, origin: string, peer: Peer): Promise<void> {
  await peer.write("pumps/1", { title: "Bilge", checked: false }, { format: "json", root: "data" });
  await tab.goto(`${origin}/?${peer.url}`);
  await tab.evaluate('bothShow("Bilge: to do").then(() => bothShow("All saved"))');
  for (const [part, text] of [
    ["vue", "done"],
    ["svelte", "to do"],
  ])
    await tab.evaluate(`(document.querySelector("#${part} button").click(), bothShow("Bilge: ${text}"))`);
  await tab.evaluate('bothShow("All saved")');
  // The peer may have the change before the offline copy has.
  await tab.evaluate("untilStored(false)");

  // The site answers every request with its page, as a captive portal does.
  await tab.goto(`${origin}/?/portal`);
  await tab.evaluate('bothShow("Bilge: to do").then(() => document.querySelector("button").click())');
  const id = await tab.evaluate<string>("addPhoto()");
  await tab.evaluate('bothShow("2 unsent")');
  await tab.goto(`${origin}/?${peer.url}`);
  await tab.evaluate('bothShow("All saved")');
  assert.deepEqual((await peer.show("pumps/1"))?.roots["data"]?.value, { title: "Bilge", checked: true });
  assert.deepEqual(
    (await peer.files("pumps/1")).map((file) => [file.id, file.bytes]),
    [[id, 500_000]],
  );
}
