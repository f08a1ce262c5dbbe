/** Runs the README's examples of an editor, of records and of an embedded peer, with the packed files and free ports. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { visit } from "@yarrow/notes/test/visitor.ts";
import { blocks, complaintsOf, install, read, soon, startShell, withFreePorts } from "./walkthrough.ts";

const SECTIONS = read("README.md").split("\n## ");
const section = (heading: string) => SECTIONS.find((text) => text.startsWith(`${heading}\n`))!;
/** The test's packed files are already in the project's folder. */
const INSTALL = /^npm install .*\n.*/m.exec(section("Install"))![0].replace("../try-yarrow", ".");
const commandsOf = (text: string) => blocks(text).find(({ file }) => !file)!.code;

/** Returns a shell in a new project that has the files of `text`. */
async function createProject(text: string) {
  const folder = await install(INSTALL);
  for (const { file, code } of blocks(text)) if (file) writeFileSync(join(folder, file), code);
  const shell = startShell(folder);
  await shell.run(/^export PATH=.*\n/m.exec(section("Install"))![0]);
  return shell;
}

test("[OPS20] the README's program replicates an edit between two embedded peers, and exits", async () => {
  const shell = await createProject(section("Embed a peer"));
  const before = shell.output();
  await shell.run('node embed.mjs; echo "exit code $?"\n');
  expect(shell.output()).toContain(`${before}Hello from the office\nexit code 0\n`);
});

test("[OPS20] the README's editor needs six commands, and shows the other window's text and cursor", async () => {
  const text = await withFreePorts(section("Connect an editor"), ["4321", "8000"]);
  const commands = `${commandsOf(section("Install"))}${commandsOf(text)}`.replaceAll("\\\n", "");
  expect(commands.trim().split(/\n|&&|;/)).toHaveLength(6);
  const url = /Open <(.+?)>/.exec(text)![1]!;
  const shell = await createProject(text);
  await shell.run(commandsOf(text));
  // A failure shows what the commands have printed.
  await soon(() => fetch(url).then(({ status }) => status, shell.output)).toBe(200);

  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  // Each page has its own context, so the text can reach the other one only through the peer.
  const [writer, reader] = [await visit(browser, url), await visit(browser, url)];
  for (const user of [writer, reader]) onTestFinished(() => user.close());
  await writer.editor.click();
  await writer.page.keyboard.type("# Trip\n- tent");
  await soon(reader.text).toBe("Triptent");
  expect(await reader.page.locator("h1, li").count()).toBe(2);
  await soon(() => reader.page.locator("li .collaboration-carets__label").allTextContents()).toEqual(["Guest"]);
  await soon(() => writer.page.textContent("#status")).toBe("Saved");
  for (const user of [writer, reader]) expect(await complaintsOf(user)).toEqual([]);
});

test("[OPS20] the README's device shows its record without a peer, and saves it later", async () => {
  const [startWebServer] = /^vite .*\n/m.exec(section("Connect an editor"))!;
  const text = await withFreePorts(startWebServer + section("Keep records on a device"), ["4322", "8000"]);
  const shell = await createProject(text);
  await shell.run(/^vite .*\n/.exec(text)![0]);
  const [startPeer] = /^yarrow serve .*\n/m.exec(text)!;
  await shell.run(commandsOf(text).replace(startPeer, ""));
  const url = /Open (http\S+)/.exec(shell.output())![1]!;
  await soon(() => fetch(url).then(({ status }) => status, shell.output)).toBe(200);

  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(0);
  await page.goto(url);
  await page.getByText("records").waitFor();
  const shown = async () => JSON.parse((await page.locator("body").textContent())!);
  const records = [{ name: "orders/1042", value: { item: "tea", status: "open" } }];
  await soon(shown).toMatchObject({ records, saved: false });

  await shell.run(startPeer);
  await soon(shown).toMatchObject({ records, saved: true });
  const before = shell.output().length;
  await shell.run("yarrow show orders/1042 --data ./orders\n");
  expect(shell.output().slice(before)).toContain("tea");
  // The key is in the folder that the web server serves.
  expect((await fetch(new URL("/app.key", url))).status).toBe(403);
});
