/** The Python wiki, with the real daemon and a real browser. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { DatabaseSync } from "node:sqlite";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { syncedTab } from "@yarrow/core/test/integration/application.ts";
import { temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { launchBrowser } from "@yarrow/browsers/chromium";

const examples = fileURLToPath(new URL("../", import.meta.url));

async function startWiki(data, variables) {
  const env = { ...process.env, DATA: data, PORT: "0", ...variables };
  const program = spawn("python3", [join(examples, "python/app.py")], { env, stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(program, "exit");
  const stop = () => (program.kill(), ended);
  onTestFinished(stop);
  for await (const url of createInterface(program.stdout)) return { url, stop };
  throw new Error("the wiki did not start");
}

async function openAs(browser, url, user) {
  const page = await (await browser.newContext()).newPage();
  page.setDefaultTimeout(120_000);
  await page.goto(url);
  await page.getByRole("button", { name: user }).click();
  await page.getByRole("link", { name: "welcome" }).click();
  await page.getByText("connected", { exact: true }).waitFor();
  return page;
}

it("[APP12] the Python wiki loads, stores, authorizes and revokes through the daemon", async () => {
  execFileSync("npm", ["run", "--silent", "build:wiki"], { cwd: examples });
  const data = temporaryFolder();
  const wiki = await startWiki(data);
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const [ann, bob, cy] = await Promise.all(["ann", "bob", "cy"].map((user) => openAs(browser, wiki.url, user)));
  expect(await ann.locator(".tiptap strong").textContent()).toBe("SQL database");

  await bob.locator(".tiptap p").click();
  await bob.keyboard.insertText(" Typed by Bob.");
  await cy.getByText("Typed by Bob.").waitFor();
  const pageOfAnn = async () => (await ann.request.get(ann.url())).text();
  await until(async () => (await pageOfAnn()).includes("Contributors: bob"));

  const peer = (await ann.locator("#editor").getAttribute("data-peer")).replace("ws", "http");
  const statusOf = async (page, path, headers) => (await page.request.get(peer + path, { headers })).status();
  expect([await statusOf(bob, "/history/welcome"), await statusOf(cy, "/history/welcome")]).toEqual([403, 403]);
  expect(await statusOf(bob, "/documents/welcome", { origin: "http://127.0.0.1:1" })).toBe(401);
  expect((await fetch(`${wiki.url}/hooks/yarrow`, { method: "POST", body: "{}" })).status).toBe(400);

  await ann.locator("form", { hasText: "bob" }).getByRole("button", { name: "none" }).click();
  await bob.getByText("you no longer have access").waitFor();
  expect(await cy.locator("#state").textContent()).toBe("connected");

  // The wiki's database alone is enough to bring the page back.
  expect(await wiki.stop()).toEqual([0, null]);
  rmSync(join(data, "yarrow"), { recursive: true });
  const again = await openAs(browser, (await startWiki(data)).url, "ann");
  expect((await again.locator(".tiptap").textContent()).match(/Welcome|Typed by Bob/g)).toEqual([
    "Welcome",
    "Typed by Bob",
  ]);
});

it("[APP12] with one worker, the wiki stores 100 changed pages while new users connect", async () => {
  const data = temporaryFolder();
  const wiki = await startWiki(data, { WORKERS: "1" });
  const database = new DatabaseSync(join(data, "wiki.db"), { timeout: 60_000 });
  onTestFinished(() => database.close());
  const names = Array.from({ length: 100 }, (_, index) => `page${index}`);
  const rows = names.map(
    (name) => `INSERT INTO pages VALUES ('${name}', 'Old', NULL); INSERT INTO sessions VALUES ('of-${name}', '${name}');
      INSERT INTO roles VALUES ('${name}', 'ann', 'owner'), ('welcome', '${name}', 'guest');`,
  );
  database.exec(`BEGIN; ${rows.join("")} INSERT INTO sessions VALUES ('of-ann', 'ann'); COMMIT`);
  const as = (user) => ({ cookie: `wiki_session=of-${user}` });
  const page = await (await fetch(`${wiki.url}/pages/welcome`, { headers: as("ann") })).text();
  const peer = { url: /data-peer="([^"]+)"/.exec(page)[1] };
  const guests = [];
  for (const name of names) {
    const headers = { ...as("ann"), "content-type": "text/markdown" };
    const put = fetch(`${peer.url.replace("ws", "http")}/documents/${name}?overwrite=true`, {
      method: "PUT",
      headers,
      body: "New",
    });
    guests.push(await syncedTab(peer, "welcome", { headers: as(name) }));
    expect((await put).status).toBe(200);
  }
  const stored = database.prepare("SELECT count(*) AS count FROM pages WHERE markdown LIKE 'New%' AND ydoc NOT NULL");
  await expect.poll(() => stored.get().count).toBe(100);

  database.exec("UPDATE pages SET markdown = '', ydoc = NULL WHERE name = 'page0'");
  const cleared = await syncedTab(peer, "page0", { headers: as("ann") });
  await expect.poll(() => cleared.doc.getXmlFragment("default").toJSON()).not.toContain("New");

  const body = new URLSearchParams();
  await fetch(`${wiki.url}/logout`, { method: "POST", headers: as(names[0]), body });
  await until(() => guests[0].closes[0] === 4401);
  const again = await fetch(`${wiki.url}/logout`, { method: "POST", headers: as(names[0]), body });
  expect(again.url).toBe(`${wiki.url}/`);
  expect(guests.slice(1).flatMap(({ closes }) => closes)).toEqual([]);
});
