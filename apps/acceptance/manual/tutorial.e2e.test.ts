/** Follows docs/guides/tiptap.md in bash and Chromium, with the packed files. Only the ports differ. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { visit } from "@yarrow/notes/test/visitor.ts";
import type { Visitor } from "@yarrow/notes/test/visitor.ts";
import { blocks, complaintsOf, install, paste, read, soon, startShell, withFreePorts } from "./walkthrough.ts";

const [TUTORIAL = "", WALKTHROUGH = ""] = read("docs/guides/tiptap.md").split("\n## The complete application\n");
const SERVICE_WORKER = blocks(read("docs/guides/offline.md")).find(({ file }) => file === "public/sw.js")!;

test("the tutorial has fewer than 65 lines of JavaScript, and installs every package that they import", () => {
  const lastVersions = new Map(blocks(TUTORIAL).map(({ file, code }) => [file, code.trimEnd().split("\n")]));
  const code = ["editor.js", "page.js", "server.mjs"].flatMap((file) => lastVersions.get(file)!);
  // The step for offline editing adds one line.
  expect(code.length + 1).toBeLessThan(65);
  const lines = blocks(TUTORIAL).flatMap((block) => block.code.split("\n"));
  expect(lines.filter((line) => line.length > 120)).toEqual([]);
  const installed = blocks(TUTORIAL)[0]!.code.split(/\s+/);
  const imported = lines.flatMap((line) => /from "(?!node:|@yarrow|\.)((?:@[^/]+\/)?[^/"]+)/.exec(line)?.[1] ?? []);
  expect(installed).toEqual(expect.arrayContaining(imported));
});

test("the excerpts in the walkthrough are parts of the application", () => {
  const excerpts = blocks(WALKTHROUGH).filter(({ file }) => file);
  expect(excerpts).not.toEqual([]);
  for (const { file, code } of excerpts) expect(read(file!)).toContain(code);
});

const status = (user: Visitor) => user.page.locator("#status").textContent();

/** Follows the first two steps, which end with two windows. `next` follows the text up to its next commands. */
async function startTutorial() {
  const text = await withFreePorts(TUTORIAL, ["3000", "4321", "4322"]);
  const [installation, ...remaining] = blocks(text);
  const [, packages, prepare] = /^(.*?)(export PATH.*)$/s.exec(installation!.code)!;
  const folder = await install(packages!);
  const shell = startShell(folder);
  await shell.run(prepare!);
  const edit = (file: string, change: (old: string) => string) =>
    writeFileSync(join(folder, file), change(readFileSync(join(folder, file), "utf8")));
  const next = async () => {
    const reached = remaining.splice(0, remaining.findIndex(({ language }) => language === "sh") + 1);
    expect(reached).not.toEqual([]);
    for (const { file, language, code } of reached) {
      if (file) writeFileSync(join(folder, file), code);
      else if (language === "html") edit("public/index.html", (old) => old + code);
      else if (code.startsWith("import ")) edit("page.js", (old) => code + old);
      else if (code.includes("showEditor(")) edit("page.js", (old) => old.replace(/^ +showEditor\(.*\n/m, code));
      else if (language === "js") edit("page.js", (old) => old.replace(/^.*connect\(.*\n/m, code));
      else await shell.run(code);
    }
  };
  await next();
  const url = /Open <(.+?)>/.exec(text)![1]!;
  await soon(() => fetch(url).then(({ status }) => status, shell.output)).toBe(200);

  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const [ann, ben] = [await visit(browser, url), await visit(browser, url)];
  for (const user of [ann, ben]) {
    onTestFinished(() => user.close());
    await soon(() => status(user)).toBe("Saved (connected)");
  }
  return { folder, shell, url, ann, ben, next, remaining };
}

async function submitLogin(user: Visitor, name: string, password: string) {
  await user.page.reload();
  await user.page.getByPlaceholder("Name").fill(name);
  await user.page.getByPlaceholder("Password").fill(password);
  await user.page.keyboard.press("Enter");
}

async function logIn(user: Visitor, name: string, password: string) {
  await submitLogin(user, name, password);
  await soon(() => status(user)).toBe("Saved (connected)");
  expect(await user.page.locator("form").isVisible()).toBe(false);
}

const cachedPage = ({ page }: Visitor) => page.evaluate(async () => (await caches.match("/page.js"))?.text());

async function replaceDigit({ editor, page }: Visitor, old: string, digit: string) {
  await editor.evaluate(({ editor: { state, commands } }, text) => {
    const from = state.doc.textContent.indexOf(text) + 1;
    commands.setTextSelection({ from, to: from + 1 });
  }, old);
  await editor.focus();
  await page.keyboard.type(digit);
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

test("[WEB391] the tutorial's editor has login, cursors, failover and offline editing, and settles a disputed word", async () => {
  const { folder, shell, url, ann, ben, next, remaining } = await startTutorial();
  const cursors = () => ben.page.locator(".collaboration-carets__label").allTextContents();
  await ann.append("one");
  await soon(ben.text).toBe("one");
  await soon(cursors).toEqual(["Guest"]);

  await next();
  await soon(shell.output).toContain(`Open ${url}`);
  expect((await fetch(`${url}/token`)).status).toBe(401);
  for (const form of ["user=ann&password=banana", "user=nobody"]) {
    const { headers } = await fetch(`${url}/login`, {
      method: "POST",
      body: new URLSearchParams(form),
      redirect: "manual",
    });
    expect({ location: headers.get("location"), cookies: headers.getSetCookie() }).toEqual({
      location: "/#wrong",
      cookies: [],
    });
  }
  await submitLogin(ann, "ann", "banana");
  await ann.page.getByText("Wrong name or password").waitFor();
  await Promise.all([logIn(ann, "ann", "apple"), logIn(ben, "ben", "banana")]);
  await soon(ann.text).toBe("one");
  await ann.append(" two");
  await soon(ben.text).toBe("one two");
  await soon(cursors).toEqual(["ann"]);

  writeFileSync(join(folder, SERVICE_WORKER.file!), SERVICE_WORKER.code);
  await next();
  for (const user of [ann, ben]) {
    await user.page.reload();
    await user.page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
    await soon(user.text).toBe("one two");
  }
  await next();
  await ann.append(" three");
  await ann.page.reload();
  await soon(ann.text).toBe("one two three");
  await soon(() => status(ann)).toBe("Not saved yet (offline)");
  await next();
  await soon(() => status(ann)).toBe("Saved (connected)");
  await soon(ben.text).toBe("one two three");

  const loadNewBuild = async () => {
    const built = readFileSync(join(folder, "public/page.js"), "utf8");
    for (const user of [ann, ben]) {
      await user.page.reload();
      await soon(async () => (await cachedPage(user)) === built).toBe(true);
      await user.page.reload();
      await soon(() => status(user)).toBe("Saved (connected)");
    }
  };
  await next();
  await loadNewBuild();
  // A user who still has access must get back in with a new token.
  await shell.run("until yarrow show notes/first --data ./b | grep -q three; do sleep 0.2; done\n");
  await shell.run("yarrow revoke --user ann --data ./a && yarrow revoke --user ann --data ./b\n");
  await next();
  await ann.append(" four");
  await soon(ben.text).toBe("one two three four");
  await soon(() => status(ann)).toBe("Saved (connected)");

  await next();
  await loadNewBuild();
  await ann.append(" Give 10 mg");
  await soon(ben.text).toBe("one two three four Give 10 mg");
  await soon(() => status(ann)).toBe("Saved (connected)");
  await next();
  await replaceDigit(ann, "0", "5");
  await replaceDigit(ben, "1", "2");
  await next();
  const marked = (user: Visitor) => user.editor.locator("[data-word]").allTextContents();
  for (const user of [ann, ben]) await soon(async () => (await marked(user)).join("")).toBe("25");
  await ben.editor.locator("[data-word]").first().click();
  expect((await ben.page.locator("menu button").allTextContents()).toSorted()).toEqual(["ann: 15", "ben: 20"]);
  await ben.page.getByText("ann: 15").click();
  for (const user of [ann, ben]) {
    await soon(user.text).toBe("one two three four Give 15 mg");
    await soon(() => marked(user)).toEqual([]);
  }
  expect(remaining).toEqual([]);
  for (const user of [ann, ben]) expect(await complaintsOf(user)).toEqual([]);

  await ann.page.context().clearCookies({ name: "session" });
  await ann.page.reload();
  await ann.page.getByPlaceholder("Password").waitFor();
  const topOf = async (selector: string) => (await ann.page.locator(selector).boundingBox())!.y;
  expect(await topOf("form")).toBeLessThan(await topOf("#editor"));
  expect(await ann.page.getByText("Wrong name or password").isVisible()).toBe(false);
});
