/** Yarrow Notes in Chromium, with its real backend and peers. The tests form one session, and run in order. */
import { execFile, spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { visit } from "./visitor.ts";
import type { Visitor } from "./visitor.ts";

const APP = join(import.meta.dirname, "..");
const MARKUP = "<img src=x onerror=alert(1)> 50%/#?";
const data = mkdtempSync(join(tmpdir(), "yarrow-notes-"));
let app: ChildProcess;
let output = "";
let url: string;
let browser: Browser;
let ann: Visitor;
let ben: Visitor;

const soon = <T>(look: () => T) => expect.poll(look, { interval: 100 });
const press = (user: Visitor, name: string) => user.page.getByRole("button", { name, exact: true }).last().click();
const status = (user: Visitor) => user.page.locator(".status").textContent();
const titles = (user: Visitor) => user.page.locator("nav a strong").allTextContents();
const conflictOf = async (user: Visitor) => (await user.page.locator(".banner.conflict").allTextContents()).join("");
const reviewOf = (user: Visitor) => user.page.locator(".review [role=status]").textContent();
const pids = (name = "[AB]") =>
  [...output.matchAll(new RegExp(`Peer ${name} .*PID (\\d+)`, "g"))].map(([, pid]) => +pid!);
const count = (text: string, part: string) => text.split(part).length - 1;

const yarrow = (peer: string, ...words: string[]) =>
  promisify(execFile)(process.execPath, [
    join(APP, "node_modules/@yarrow/peer/bin/yarrow.js"),
    ...words,
    "--data",
    join(data, peer),
  ]);

/** Longer than the time for which a merge is not listed. */
const HANG_MS = Number(process.env["TEST_HANG_MS"] ?? 2_500);

async function signIn({ page }: Visitor, name: string, password = "yarrow") {
  await page.getByLabel("Name").fill(name);
  await page.getByLabel("Password").fill(password);
  await page.keyboard.press("Enter");
}

async function open({ page, editor }: Visitor, title: string) {
  await page.locator("nav a", { has: page.getByText(title, { exact: true }) }).press("Enter");
  await page.getByRole("heading", { name: title, exact: true }).waitFor();
  await editor.waitFor();
}

async function answer({ page }: Visitor, text: string) {
  await page.locator("dialog input").fill(text);
  await page.keyboard.press("Enter");
  await page.locator("dialog").waitFor({ state: "detached" });
}

async function choose(user: Visitor, item: string) {
  await press(user, "More");
  await press(user, item);
}

async function exported(user: Visitor) {
  const [download] = await Promise.all([user.page.waitForEvent("download"), choose(user, "Export as Markdown")]);
  return readFileSync(await download.path(), "utf8");
}

/** A further user, for a test that does not depend on the earlier ones. */
async function arrive(name: string, width = 1100) {
  const user = await visit(browser, url, { viewport: { width, height: 700 } });
  onTestFinished(async () => {
    await user.close();
    expect(user.errors).toEqual([]);
  });
  await signIn(user, name);
  await soon(() => titles(user)).toContain("Welcome");
  return user;
}

async function create(user: Visitor, title: string, text: string) {
  await press(user, "New note");
  await answer(user, title);
  await user.append(text);
  await soon(() => status(user)).toMatch(/^Saved/);
}

const pastePicture = ({ editor }: Visitor) =>
  editor.evaluate(async (element) => {
    const canvas = new OffscreenCanvas(40, 30);
    canvas.getContext("2d")!.fillRect(0, 0, 20, 30);
    const clipboardData = new DataTransfer();
    clipboardData.items.add(new File([await canvas.convertToBlob()], "seal.png", { type: "image/png" }));
    element.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  });

const textBy = async (user: Visitor, author: string) =>
  (await user.editor.locator(`.author[title="${author}"]`).allTextContents()).join("");

beforeAll(async () => {
  const env = { ...process.env, PATH: join(APP, "node_modules/.bin") + delimiter + process.env["PATH"] };
  // This also type-checks the application. Vitest's NODE_ENV would select React's development build.
  await promisify(execFile)("npm", ["run", "--silent", "build"], { cwd: APP, env: { ...env, NODE_ENV: "production" } });
  app = spawn(process.execPath, ["server/main.ts", "--port", "0", "--data", data], { cwd: APP, env });
  for (const stream of [app.stdout!, app.stderr!]) stream.on("data", (chunk) => (output += chunk));
  browser = await launchBrowser();
  await vi.waitFor(() => expect(output).toContain("is running at"), { timeout: 120_000 });
  url = /running at (\S+)/.exec(output)![1]!;
  [ann, ben] = await Promise.all([
    visit(browser, url, { viewport: { width: 1100, height: 700 } }),
    visit(browser, url, { viewport: { width: 1100, height: 700 }, colorScheme: "dark" }),
  ]);
});

afterEach(() => {
  expect([...ann.errors.splice(0), ...ben.errors.splice(0)]).toEqual([]);
});

afterAll(async () => {
  await Promise.all([ann?.close(), ben?.close()]);
  await browser?.close();
  // The peers share the backend's stderr, so this also waits until they have stopped.
  if (app?.kill("SIGINT")) await once(app, "close");
  rmSync(data, { recursive: true, force: true });
});

test("the backend issues tokens and runs jobs only after a login", async () => {
  for (const route of ["token", "draft", "proofread", "accept", "discard", "undo"]) {
    for (const body of ['{"user":"Ann","name":"notes/Welcome"}', "{}"]) {
      const headers = { "content-type": "application/json" };
      expect((await fetch(`${url}/api/${route}`, { method: "POST", headers, body })).status).toBe(401);
    }
  }
  await signIn(ann, "Ann", "wrong");
  expect(await ann.page.getByRole("alert").textContent()).toBe("The password is wrong.");
  await Promise.all([signIn(ann, "Ann"), signIn(ben, "Ben")]);
  await soon(() => titles(ann)).toEqual(["Welcome", "Harbour office", "Reading list"]);
});

test("a new note appears in other users' lists and searches, with its title and content as text", async () => {
  await press(ann, "New note");
  await answer(ann, MARKUP);
  await soon(() => titles(ben)).toContain(MARKUP);
  expect((await exported(ann)).trim()).toBe("");
  await press(ann, "Proofread");
  await soon(() => reviewOf(ann)).toBe("No mistakes found.");
  await ann.append(`${MARKUP} zebra`);
  await ben.page.keyboard.press("Control+k");
  await ben.page.keyboard.insertText("zebra");
  await soon(() => ben.page.locator("nav mark").allTextContents()).toEqual(["zebra"]);
  expect(await ben.page.locator("nav small").textContent()).toContain(MARKUP);
  await open(ben, MARKUP);
  await soon(ben.text).toBe(`${MARKUP} zebra`);
  expect(await ben.page.locator('img[src="x"]').count()).toBe(0);
  await ben.page.getByRole("searchbox").clear();
});

test("a note can be duplicated, renamed and deleted, and its editors and old links follow the rename", async () => {
  const oldLink = ben.page.url();
  await ben.append("!");
  await choose(ann, "Rename");
  await answer(ann, "Zoo");
  for (const { page } of [ann, ben]) await page.getByRole("heading", { name: "Zoo", exact: true }).waitFor();
  // The editor has kept its focus and cursor.
  await ben.page.keyboard.press("Backspace");
  await soon(ann.text).toBe(`${MARKUP} zebra`);
  expect(await ben.page.getByRole("alert").count()).toBe(0);
  await ben.page.goto(oldLink);
  await ben.page.reload();
  await soon(() => ben.page.url()).toMatch(/#note=Zoo$/);
  await soon(ben.text).toContain("zebra");
  await choose(ann, "Duplicate");
  await answer(ann, "Zoo 2");
  await soon(() => titles(ben)).toEqual(["Zoo 2", "Zoo", "Welcome", "Harbour office", "Reading list"]);
  await soon(ann.text).toContain("zebra");
  await choose(ann, "Delete");
  await press(ann, "Delete");
  await soon(() => titles(ben)).not.toContain("Zoo 2");
});

test("creating a note under the title of a deleted note that is still open shows the new note", async () => {
  await press(ann, "New note");
  await answer(ann, "Phoenix");
  await ann.append("old text");
  await open(ben, "Phoenix");
  await soon(ben.text).toContain("old text");
  await choose(ann, "Delete");
  await press(ann, "Delete");
  await soon(() => ben.page.getByRole("alert").textContent()).toBe("This note was deleted.");
  expect(await ben.text()).toContain("old text");
  await soon(() => titles(ben)).not.toContain("Phoenix");
  await press(ben, "New note");
  await answer(ben, "Phoenix");
  await soon(ben.text).not.toContain("old text");
  await ben.append("new text");
  await open(ann, "Phoenix");
  await soon(ann.text).toContain("new text");
  expect(await ben.text()).toBe("new text");
  await choose(ann, "Delete");
  await press(ann, "Delete");
  await soon(() => titles(ben)).not.toContain("Phoenix");
});

test.each(["Ann", "Ben"])("an offline copy of a deleted note does not hide a new one that %s creates", async (user) => {
  const title = `Ashes of ${user}`;
  await press(ann, "New note");
  await answer(ann, title);
  await ann.append("old text");
  await open(ben, title);
  await soon(ben.text).toBe("old text");
  await soon(() => status(ann)).toMatch(/^Saved/);
  // The reload closes the note, so Ann's page does not learn of the deletion and keeps its copy.
  await ann.page.evaluate(() => void (location.hash = ""));
  await ann.page.reload();
  await choose(ben, "Delete");
  await press(ben, "Delete");
  await soon(() => titles(ben)).not.toContain(title);
  await soon(() => titles(ann)).toEqual(await titles(ben));
  const [creator, other] = user === "Ann" ? [ann, ben] : [ben, ann];
  await press(creator, "New note");
  await answer(creator, title);
  await creator.append("new text");
  await open(other, title);
  await soon(other.text).toBe("new text");
  expect(await creator.text()).toBe("new text");
  await choose(ann, "Delete");
  await press(ann, "Delete");
  await soon(() => titles(ben)).not.toContain(title);
});

test("a draft is rejected, accepted and undone while a user types, and others see the user's cursor", async () => {
  await Promise.all([open(ann, "Welcome"), open(ben, "Welcome")]);
  const wrong = "recieve the corrections in a seperate draft, and none of your words are lost.";
  const right = "receive the corrections in a separate draft, and none of your words are lost.";
  let typed = "";
  const typeAfter = async (button: string, message: string) => {
    await press(ann, button);
    await soon(async () => {
      const word = ` w${typed.length}`;
      await ann.append(word);
      typed += word;
      return reviewOf(ann);
    }).toBe(message);
  };
  const written = "recieve → receive, seperate → separate";
  await typeAfter("Proofread", written);
  // The reload abandons this draft, and the next one must remove it.
  await soon(() => status(ann)).toMatch(/^Saved/);
  await ann.page.reload();
  await soon(() => status(ann)).toMatch(/^Saved on/);
  await typeAfter("Proofread", written);
  await soon(() => ann.page.getByRole("textbox", { name: "Draft" }).textContent()).toContain(right);
  await typeAfter("Reject", "The draft was rejected.");
  await soon(ben.text).toContain(wrong + typed);

  await typeAfter("Proofread", written);
  await typeAfter("Accept", "The corrections are in the note.");
  await soon(ben.text).toContain(right + typed);
  await typeAfter("Undo", "The corrections were undone.");
  await soon(ben.text).toContain(wrong + typed);
  expect((await yarrow("a", "documents", "--prefix", "drafts/")).stdout).toMatch(/^no document/);
  await ann.append("!");
  await soon(() => ben.page.locator(".collaboration-carets__label").allTextContents()).toEqual(["Ann"]);
  const markdown = await exported(ann);
  expect(markdown).toContain("## Things to try");
  expect(markdown).toContain(`are lost.${typed}!`);
});

test("the history shows authors, saves a version, and restores an older one for all users", async () => {
  await press(ann, "History");
  await soon(() => textBy(ann, "Proofreader")).not.toBe("");
  expect(await textBy(ann, "Ben")).toContain("A job for the backend");
  expect(await textBy(ann, "Ann")).toContain("Things to try");
  await press(ann, "Save version");
  await answer(ann, MARKUP);
  await ann.page.getByRole("button", { name: /^First draft/ }).click();
  await soon(() => ann.page.locator(".authors span").allTextContents()).toEqual(["Ann"]);
  await soon(() => textBy(ann, "Ann")).toContain("Things to try");
  const draft = await ann.text();
  expect(draft).not.toContain("A job for the backend");
  await press(ann, "Restore");
  await soon(ben.text).toBe(draft);
  const labels = () => ann.page.locator(".versions strong").allTextContents();
  await soon(labels).toEqual(["Current text", "Before restoring", MARKUP, "Ready for review", "First draft"]);
});

test("Escape closes the history, and a skip link leads to the text", async () => {
  const { page, editor } = ann;
  await page.locator(".history").waitFor();
  await page.keyboard.press("Escape");
  await page.locator(".history").waitFor({ state: "detached" });
  await page.reload();
  await editor.waitFor();
  await page.keyboard.press("Tab");
  expect(await page.locator(":focus").textContent()).toBe("Skip to the note");
  await page.keyboard.press("Enter");
  expect(await page.locator(":focus").getAttribute("aria-label")).toBe("Text of the note");
});

test("a note that does not exist is not shown as saved, and a search shows that it is waiting", async () => {
  await ben.page.goto(`${url}/#note=Nothing`);
  await soon(() => status(ben)).toBe("No such note");
  expect(await ben.text()).toBe("");
  const { promise, resolve } = Promise.withResolvers<void>();
  await ben.page.route("**/search?*", (route) => promise.then(() => route.continue()), { times: 1 });
  await ben.page.getByRole("searchbox").fill("quagga");
  const hint = () => ben.page.locator("nav .hint").textContent();
  await soon(hint).toBe("Searching…");
  resolve();
  await soon(hint).toBe("No note has these words.");
  await ben.page.getByRole("searchbox").clear();
  await open(ben, "Welcome");
});

test("`yarrow console` opens a peer's console", async () => {
  const { stdout } = await yarrow("a", "console", "--json");
  expect((await fetch(JSON.parse(stdout).url)).status).toBe(200);
});

test("edits that a deletion at another peer had not seen are listed, and can be restored", async () => {
  await press(ben, "New note");
  await answer(ben, "Doomed");
  await ben.append("seen");
  await soon(() => status(ben)).toBe("Saved on Peer A");
  await soon(() => yarrow("b", "show", "notes/Doomed").then(({ stdout }) => stdout, String)).toContain("seen");
  await yarrow("a", "link", "pause");
  await ben.append(" unseen");
  await soon(() => status(ben)).toBe("Saved on Peer A");
  await yarrow("b", "delete", "notes/Doomed");
  await yarrow("a", "link", "resume");
  await ann.page.getByRole("link", { name: /^Doomed.*hidden/ }).click();
  await soon(() => conflictOf(ann)).toMatch(/was hidden when this note was deleted.*unseen/);
  await soon(() => status(ben)).toBe("Deleted");
  await press(ann, "Put it back");
  await soon(() => status(ben)).toMatch(/^Saved/);
  expect(await ben.text()).toBe("seen unseen");
  await soon(() => ann.page.locator("nav .conflict").count()).toBe(0);
  await Promise.all([open(ann, "Welcome"), open(ben, "Welcome")]);
});

test("[CNF9] a user learns that an edit has hidden their offline typing, and puts it back with one click", async () => {
  await press(ben, "New note");
  await answer(ben, "Pump");
  await ben.append("Pump 7.");
  await open(ann, "Pump");
  await soon(ann.text).toBe("Pump 7.");
  await ben.setOffline(true);
  await ben.append(` It leaks ${MARKUP}`);
  await ann.editor.evaluate((element) => element.editor.commands.toggleHeading({ level: 2 }));
  await soon(() => status(ann)).toMatch(/^Saved/);
  await ben.setOffline(false);
  await soon(() => conflictOf(ben)).toMatch(/^Your text was hidden/);
  expect(await conflictOf(ben)).toContain(`It leaks ${MARKUP}`);
  await soon(() => conflictOf(ann)).toMatch(/^Text by Ben was hidden/);
  await press(ben, "Put it back");
  await soon(() => ann.editor.locator("h2").textContent()).toContain(`Pump 7. It leaks ${MARKUP}`);
  for (const user of [ann, ben]) await soon(() => conflictOf(user)).toBe("");
  await Promise.all([open(ann, "Welcome"), open(ben, "Welcome")]);
});

test("[WEB391] two users who have changed one word choose between their words with one click", async () => {
  await press(ben, "New note");
  await answer(ben, "Dose");
  await ben.append("Give 10");
  await open(ann, "Dose");
  await soon(ann.text).toBe("Give 10");
  await ben.setOffline(true);
  await ben.append("0");
  await ann.append("5");
  await soon(() => status(ann)).toMatch(/^Saved/);
  await ben.setOffline(false);
  for (const user of [ann, ben])
    await soon(() => conflictOf(user)).toMatch(/^Edits by (Ann and Ben|Ben and Ann) .*Ann: 105/);
  expect(await conflictOf(ann)).toContain("Ben: 100");
  await press(ann, "Ben: 100");
  for (const user of [ann, ben])
    await soon(async () => [await user.text(), await conflictOf(user)]).toEqual(["Give 100", ""]);
  await Promise.all([open(ann, "Welcome"), open(ben, "Welcome")]);
});

test.for(["browser", "both", "down"] as const)(
  "[CNF1001] a line that hangs (%s) ends in the same choice",
  async (way) => {
    const title = `Hanging ${way}`;
    await press(ben, "New note");
    await answer(ben, title);
    await ben.append("Give 10");
    await open(ann, title);
    await soon(ann.text).toBe("Give 10");
    const release = await ben.hang(way);
    await ann.append("5");
    await soon(() => status(ann)).toMatch(/^Saved/);
    await sleep(HANG_MS);
    await ben.append("0");
    await release();
    for (const user of [ann, ben])
      await soon(() => conflictOf(user)).toMatch(/^Edits by (Ann and Ben|Ben and Ann) .*Ann: 105/);
    expect(await conflictOf(ann)).toContain("Ben: 100");
    await press(ann, "Ben: 100");
    for (const user of [ann, ben])
      await soon(async () => [await user.text(), await conflictOf(user)]).toEqual(["Give 100", ""]);
    await Promise.all([open(ann, "Welcome"), open(ben, "Welcome")]);
  },
);

test("two users edit together with cursors behind a proxy that refuses WebSockets and buffers responses", async () => {
  const users = await Promise.all([visit(browser, url, {}, "filtering"), visit(browser, url, {}, "filtering")]);
  onTestFinished(async () => void (await Promise.all(users.map((user) => user.close()))));
  const [cy, dee] = users;
  await Promise.all([signIn(cy, "Cy"), signIn(dee, "Dee")]);
  await Promise.all(users.map((user) => open(user, "Reading list")));
  await cy.append(" [cy]");
  await soon(dee.text).toContain("[cy]");
  await dee.append(" [dee]");
  await soon(cy.text).toContain("[cy] [dee]");
  await soon(() => cy.page.locator(".collaboration-carets__label").allTextContents()).toEqual(["Dee"]);
  await soon(() => status(dee)).toMatch(/^Saved on Peer . over HTTP$/);
  const log = users.flatMap((user) => user.accessLog);
  expect(log.filter((line) => line.includes("/changes?"))).not.toEqual([]);
  expect(log.filter((line) => /token=|eyJ/.test(line))).toEqual([]);
});

test("a phone shows one screen at a time, and nothing is wider than it", async () => {
  const { page } = ann;
  await page.setViewportSize({ width: 360, height: 700 });
  expect(await page.locator("nav").isVisible()).toBe(false);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  await page.getByRole("link", { name: "All notes" }).click();
  await open(ann, "Welcome");
  await page.setViewportSize({ width: 1100, height: 700 });
});

test("edits made offline survive a reload, and arrive exactly once", async () => {
  await ann.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  await open(ann, "Zoo");
  await ann.setOffline(true);
  await ann.append(" and a yak");
  await open(ben, "Zoo");
  await choose(ben, "Delete");
  await press(ben, "Delete");
  await soon(() => titles(ben)).not.toContain("Zoo");
  await open(ben, "Welcome");
  await press(ann, "New note");
  await answer(ann, "From the train");
  await ann.append("Written in a tunnel.");
  await open(ann, "Welcome");
  expect(await titles(ann)).toContain("From the train");
  await ann.append(" [offline]");
  await soon(() => status(ann)).toBe("On this device only");
  await ben.append(" [meanwhile]");
  await ann.page.reload();
  await soon(ann.text).toContain("[offline]");
  await soon(() => status(ann)).toBe("On this device only");
  expect(await ann.text()).not.toContain("[meanwhile]");
  await ann.append(" [reloaded]");
  await ann.setOffline(false);
  await soon(() => status(ann)).toMatch(/^Saved/);
  await soon(ben.text).toContain("[reloaded]");
  await soon(ann.text).toBe(await ben.text());
  const text = await ann.text();
  for (const part of ["[offline]", "[meanwhile]", "[reloaded]", "Things to try"]) expect(count(text, part)).toBe(1);
  // Ann has not opened this note since the reload.
  await open(ben, "From the train");
  await soon(ben.text).toBe("Written in a tunnel.");
  await ben.page.getByRole("link", { name: /^Zoo.*hidden/ }).click();
  await press(ben, "Put it back");
  await soon(ben.text).toContain("zebra and a yak");
  await open(ben, "Welcome");
});

test("[ATT12] a picture that is pasted offline survives a reload, and reaches other users", async () => {
  const width = ({ editor }: Visitor) =>
    editor.locator("img[alt='seal.png']").evaluate((image: HTMLImageElement) => image.naturalWidth);
  await ann.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  for (const user of [ann, ben]) await open(user, "Reading list");
  await ann.setOffline(true);
  await ann.append(" ");
  await pastePicture(ann);
  await ann.page.keyboard.type("Seal");
  await soon(() => width(ann)).toBe(40);
  await soon(() => status(ann)).toBe("On this device only");
  await ann.page.reload();
  await soon(() => width(ann)).toBe(40);
  await ann.setOffline(false);
  await soon(() => status(ann)).toMatch(/^Saved/);
  await soon(() => width(ben)).toBe(40);
  expect(await exported(ben)).toMatch(/!\[seal\.png\]\(data:image\/png;base64,[^)]+\)\s+Seal/);
  for (const user of [ann, ben]) await open(user, "Welcome");
});

test("after kill -9 of a peer, edits are saved on the other one, which also answers requests", async () => {
  await soon(() => status(ann)).toMatch(/^Saved on Peer/);
  const [killed, other] = (await status(ann))!.endsWith("A") ? ["A", "B"] : ["B", "A"];
  await ann.append(" [before]");
  process.kill(pids(killed).at(-1)!, "SIGKILL");
  await ann.append(" [after] teh");
  await soon(() => status(ann)).toBe(`Saved on Peer ${other}`);
  await press(ann, "Proofread");
  await press(ann, "Accept");
  await soon(ben.text).toContain(" [before] [after] the");
  expect(count(await exported(ben), "before")).toBe(1);
});

test("an expired session asks for the password and keeps unsaved edits", async () => {
  await ann.setOffline(true);
  await ann.append(" [expired]");
  await ann.page.context().clearCookies();
  await ann.page.reload();
  await ann.setOffline(false);
  await ann.page.getByLabel("Password").fill("yarrow");
  await ann.page.keyboard.press("Enter");
  await soon(ben.text).toContain("[expired]");
  expect(count(await ann.text(), "[expired]")).toBe(1);
});

test("signing out removes the notes from the browser", async () => {
  const copies = () => ann.page.evaluate(async () => (await indexedDB.databases()).length);
  expect(await copies()).toBeGreaterThan(0);
  await press(ann, "Sign out");
  await press(ann, "Sign out");
  await ann.page.getByRole("heading", { name: "Yarrow Notes" }).waitFor();
  expect(await copies()).toBe(0);
});

test("[APP1800] signing out offline shows the login page in all tabs, ends the session, and keeps unsent edits", async () => {
  const eve = await arrive("Eve", 360);
  await create(eve, "Diary", "Dear diary");
  const other = await eve.page.context().newPage();
  await other.goto(eve.page.url());
  await other.getByText("Dear diary").waitFor();
  await eve.setOffline(true);
  await eve.append(", a secret");
  await eve.page.getByRole("link", { name: "All notes" }).click();
  await press(eve, "Sign out");
  await press(eve, "Sign out");
  // The notes are gone while the client is still trying to send them.
  await other.getByLabel("Password").waitFor();
  expect(await eve.page.locator("#app").textContent()).toBe("Sending your last edits and signing out…");
  await eve.page.getByText("Some edits could not be sent.").waitFor();
  await eve.setOffline(false);
  const body = { user: "Eve" };
  expect((await eve.page.request.post(`${url}/api/token`, { data: body })).status()).toBe(401);
  await other.close();
  await signIn(eve, "Eve");
  await open(eve, "Diary");
  await soon(() => status(eve)).toMatch(/^Saved/);
  expect(await exported(eve)).toBe("Dear diary, a secret\n");
});

test("[APP1801] an export contains its pictures, and reports one that it cannot load", async () => {
  const fay = await arrive("Fay");
  await create(fay, "Album", "Seal");
  await pastePicture(fay);
  await fay.editor.locator("img[src]").waitFor();
  await fay.editor.evaluate((element) =>
    element.editor.commands.insertContentAt(0, { type: "image", attrs: { src: "?file=lost" } }),
  );
  const [, source] = /!\[seal\.png\]\((data:[^)]+)\)/.exec(await exported(fay))!;
  const widthOf = async (src: string) => (await createImageBitmap(await (await fetch(src)).blob())).width;
  expect(await fay.page.evaluate(widthOf, source!)).toBe(40);
  await fay.page.getByText("The file lacks 1 of the note's pictures").waitFor();
});

test("[APP1802] a word that three users have changed is underlined, names them, and is not called hidden", async () => {
  const users = await Promise.all([arrive("Gil"), arrive("Hal"), arrive("Ida", 360)]);
  const [gil, hal, ida] = users;
  await create(gil, "Drops", "Give 1");
  for (const user of [hal, ida]) {
    await open(user, "Drops");
    await soon(user.text).toBe("Give 1");
    await user.setOffline(true);
  }
  for (const [index, user] of users.entries()) await user.append(String(index + 2));
  await soon(() => status(gil)).toMatch(/^Saved/);
  for (const user of [hal, ida]) await user.setOffline(false);
  await soon(() => conflictOf(ida)).toMatch(/^Edits by (Gil|Hal|Ida), (Gil|Hal|Ida) and (Gil|Hal|Ida) changed/);
  const underlined = () => ida.editor.locator("[data-word]").allTextContents();
  await soon(async () => (await underlined()).join("")).toMatch(/^1[234]{3}$/);
  expect(await ida.page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  await soon(() => gil.page.locator("nav .conflict").allTextContents()).toEqual(["DropsHas conflicting edits"]);
  await press(ida, "Hal: 13");
  for (const user of users)
    await soon(async () => [await user.text(), await conflictOf(user)]).toEqual(["Give 13", ""]);
  expect(await underlined()).toEqual([]);
});

test("[APP1803] Accept can be repeated after a lost response, and a failed Reject blocks nothing", async () => {
  const jo = await arrive("Jo");
  await create(jo, "Typos", "teh end");
  await press(jo, "Proofread");
  await soon(() => reviewOf(jo)).toBe("teh → the");
  await jo.page.route("**/api/discard", (route) => route.abort(), { times: 1 });
  await press(jo, "Reject");
  await soon(() => reviewOf(jo)).toBe("The draft was rejected.");
  await press(jo, "Proofread");
  await jo.page.route("**/api/accept", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await press(jo, "Accept");
  expect(await jo.page.getByRole("alert").textContent()).toContain("This needs a connection.");
  await press(jo, "Accept");
  await soon(() => reviewOf(jo)).toBe("The corrections are in the note.");
  await soon(jo.text).toBe("the end");
});
