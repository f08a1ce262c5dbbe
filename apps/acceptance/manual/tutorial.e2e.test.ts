/** Follows docs/guides/tiptap.md in bash and Chromium, with the packed files. Only the ports differ. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { visit } from "@yarrow/notes/test/visitor.ts";
import type { Visitor } from "@yarrow/notes/test/visitor.ts";
import { blocks, complaintsOf, install, paste, read, soon, startShell, withFreePorts } from "./walkthrough.ts";

const [TUTORIAL = "", WALKTHROUGH = ""] = read("docs/guides/tiptap.md").split("\n## The complete application\n");
const SERVICE_WORKER = blocks(read("docs/guides/offline.md")).find(({ file }) => file === "public/sw.js")!;

test("the tutorial has fewer than 60 lines of code, and installs every package that they import", () => {
  const code = blocks(TUTORIAL).flatMap(({ file, code }) => (file ? code.trimEnd().split("\n") : []));
  expect(code.length).toBeLessThan(60);
  expect(code.filter((line) => line.length > 120)).toEqual([]);
  const installed = blocks(TUTORIAL)[0]!.code.split(/\s+/);
  const imported = code.flatMap((line) => /from "(?!node:|@yarrow)(.+)"/.exec(line)?.[1] ?? []);
  expect(installed).toEqual(expect.arrayContaining(imported));
});

test("the excerpts in the walkthrough are parts of the application", () => {
  const excerpts = blocks(WALKTHROUGH).filter(({ file }) => file);
  expect(excerpts).not.toEqual([]);
  for (const { file, code } of excerpts) expect(read(file!)).toContain(code);
});

const status = (user: Visitor) => user.page.locator("#status").textContent();

/** Follows the tutorial until both users have logged in, and returns its remaining commands. */
async function startTutorial() {
  const page = await withFreePorts(TUTORIAL, ["3000", "4321", "4322"]);
  const commands = blocks(page).flatMap(({ file, code }) => (file ? [] : code));
  expect(commands).toHaveLength(6);
  const [installation = "", startPeers = "", startServer = "", killPeer = "", stopAll = "", startAgain = ""] = commands;
  const folder = await install(installation);
  const shell = startShell(folder);
  await shell.run(startPeers);
  for (const { file, code } of [...blocks(page), SERVICE_WORKER]) if (file) writeFileSync(join(folder, file), code);
  await shell.run(startServer);
  await soon(shell.output).toContain("Open http");
  const url = /Open (http\S+)/.exec(shell.output())![1]!;

  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const logIn = async (name: string, password: string) => {
    const user = await visit(browser, url);
    onTestFinished(() => user.close());
    await user.page.getByPlaceholder("Name").fill(name);
    await user.page.getByPlaceholder("Password").fill(password);
    await user.page.keyboard.press("Enter");
    await soon(() => status(user)).toBe("Saved (connected)");
    return user;
  };
  const [ann, ben] = await Promise.all([logIn("ann", "apple"), logIn("ben", "banana")]);
  return { shell, url, ann, ben, killPeer, stopAll, startAgain };
}

/** The editor's HTML, without attributes and other users' cursors. */
function htmlOf({ editor }: Visitor) {
  return editor.evaluate((element) => {
    const copy = element.cloneNode(true) as Element;
    for (const part of copy.querySelectorAll(".collaboration-carets__caret, br, img")) part.remove();
    return copy.innerHTML.replaceAll(/<(\w+) [^>]*>/g, "<$1>");
  });
}

test("[API88] in the tutorial's editor, two users type a heading and a list, paste, and undo their own edit", async () => {
  const { ann, ben } = await startTutorial();
  const expectBoth = async (html: string) => {
    for (const user of [ann, ben])
      await soon(async () => ({ html: await htmlOf(user), complaints: await complaintsOf(user) })).toEqual({
        html,
        complaints: [],
      });
  };
  await ann.editor.click();
  await ann.page.keyboard.type("# Trip\nPack:\n- tent\nstove\n\n");
  const list = "<p>Pack:</p><ul><li><p>tent</p></li><li><p>stove</p></li></ul>";
  await expectBoth(`<h1>Trip</h1>${list}<p></p>`);

  await ben.append("");
  await paste(ben, { "text/html": "<p>Leave <b>early</b></p><p>By train</p>" });
  const pasted = "<p>Leave <strong>early</strong></p><p>By train</p>";
  await expectBoth(`<h1>Trip</h1>${list}${pasted}`);

  await ann.page.keyboard.press("ControlOrMeta+Home");
  await ann.page.keyboard.type("Our ");
  await expectBoth(`<h1>Our Trip</h1>${list}${pasted}`);
  await ben.page.keyboard.press("ControlOrMeta+Z");
  await expectBoth(`<h1>Our Trip</h1>${list}<p></p>`);
});

test("the tutorial's editor has login, cursors, failover and offline editing", async () => {
  const { shell, url, ann, ben, killPeer, stopAll, startAgain } = await startTutorial();
  expect((await fetch(`${url}/token`)).status).toBe(401);
  for (const body of ["user=ann&password=banana", "user=nobody"])
    expect((await fetch(`${url}/login`, { method: "POST", body: new URLSearchParams(body) })).status).toBe(401);

  await ann.append("one");
  await soon(ben.text).toBe("one");
  await soon(() => ben.page.locator(".collaboration-carets__label").allTextContents()).toEqual(["ann"]);

  // A user who still has access must get back in with a new token.
  await shell.run("yarrow revoke --user ann --data ./a && yarrow revoke --user ann --data ./b\n");
  await shell.run(killPeer);
  await ann.append(" two");
  await soon(ben.text).toBe("one two");

  await ann.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  await shell.run(stopAll);
  await ann.append(" three");
  await ann.page.reload();
  await soon(ann.text).toBe("one two three");
  await soon(() => status(ann)).toBe("Not saved yet (offline)");

  await shell.run(startAgain);
  await soon(() => status(ann)).toBe("Saved (connected)");
  await soon(ben.text).toBe("one two three");
  for (const user of [ann, ben]) expect(await complaintsOf(user)).toEqual([]);
});
