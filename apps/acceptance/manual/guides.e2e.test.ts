/** Every command of every guide is run, and prints what the page shows. */
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { sweep } from "@yarrow/testing/rounds";
import { followGuide } from "./guide.ts";

const REPOSITORY = fileURLToPath(new URL("../../../", import.meta.url));
const GUIDES = `${REPOSITORY}docs/guides/`;
const pages = readdirSync(GUIDES).filter((file) => file !== "README.md");

function read(page: string): string {
  return readFileSync(`${GUIDES}${page}`, "utf8");
}

test("[OPS5] from-y-websocket-server.md does what it says", async () => {
  expect(await followGuide(read("from-y-websocket-server.md"))).toEqual([]);
});

test("[OPS5] from-hocuspocus.md does what it says", async () => {
  // The old server's own version of the driver would download its binary from outside the registry, or compile it.
  const { dependencies } = JSON.parse(read("../../package.json"));
  const useOurDriver = page(`npm pkg set overrides.better-sqlite3=${dependencies["better-sqlite3"]}`);
  expect(await followGuide(useOurDriver + read("from-hocuspocus.md"))).toEqual([]);
});

test("[OPS5] production-cluster.md does what it says on one machine, also if the failed writer loses its folder", async () => {
  const local = read("production-cluster.md").replaceAll("198.51.100", "127.0.0");
  const withLostFolder = local.replace(/^yarrow promote .*\n/m, "$&rm -r ./rome\n");
  expect(withLostFolder).not.toBe(local);
  expect(await followGuide(withLostFolder)).toEqual([]);
});

test.each(["../EMBEDDING.md", "agents.md"])("[OPS20] the program of %s runs with the packed files", async (name) => {
  const program = [...read(name).matchAll(/^```js\n(.*?)^```$/gms)].map(([, code]) => code).join("");
  expect(program).toContain("createPeer(");
  expect(await followGuide(`\`\`\`js program.mjs\n${program}\`\`\`\n${page("node program.mjs")}`)).toEqual([]);
});

test("[OPS5] validation.md installs what its rules import", async () => {
  const [rules] = /^```js\n.*?^```\n/ms.exec(read("validation.md"));
  const [commands] = /^npm install .*\nyarrow serve .*/m.exec(read("validation.md"));
  const started = page(`${commands} --listen 127.0.0.1:4321 &\nyarrow wait`, "ready,…");
  expect(await followGuide(rules.replace("js", "js rules.mjs") + started)).toEqual([]);
});

/** Sections that a reader follows from their heading to the next one of the same level. */
const SECTIONS = [
  ["backup-and-restore.md", "Take backups on a follower"],
  ["followers.md", "Walkthrough: a primary with a read replica"],
  ["followers.md", "Chain followers"],
];

test.each(sweep(SECTIONS))("[OPS5] %s does what it says under %j", async (page, heading) => {
  const sections = read(page).split("\n## ");
  expect(await followGuide(sections.find((section) => section.startsWith(heading)))).toEqual([]);
});

test("[OPS5] multi-master.md does what it says on one machine, where all peers link directly", async () => {
  const local = read("multi-master.md").replaceAll(/198\.51\.100\.1|0\.0\.0\.0/g, "127.0.0.1");
  expect(await followGuide(local.replace(/^indirect .*\n/m, ""))).toEqual([]);
});

test("[OPS5] the walkthrough in peer-authentication.md adds a site", async () => {
  const [, walkthrough] = read("peer-authentication.md").split("\n## ");
  expect(await followGuide(walkthrough)).toEqual([]);
});

test("[OPS5] the documented installation steps make the command available", async () => {
  const checkout = [
    'npm() { [ "$*" = "run setup" ] || [ "$*" = "run build" ]; }',
    "mkdir -p clone/node_modules/.bin && cd clone",
    `ln -s "${REPOSITORY}apps" apps`,
  ];
  const isIt = '[ "$(command -v yarrow)" = "$PWD/node_modules/.bin/yarrow" ]';
  const whole =
    page(checkout.join("\n")) + read("install.md").split("\n## ").at(-1) + page(`${isIt}\nyarrow --version`, "0.17.0");
  expect(await followGuide(whole)).toEqual([]);
});

test("[OPS5] after the documented installation, npm ci starts no build", async () => {
  const commands =
    "npm ci > /dev/null\ntest ! -e node_modules/better-sqlite3/build\nnode_modules/.bin/yarrow --version";
  expect(await followGuide(page(commands, "0.17.0"))).toEqual([]);
});

test.each(["install.md", "tiptap.md", "shop.md"])(
  "[OPS5] %s turns off only the script of our better-sqlite3",
  (name) => {
    const { dependencies } = JSON.parse(read("../../package.json"));
    const denied = read(name).match(/allowScripts\S+=false/g);
    expect(denied).toEqual([`allowScripts[better-sqlite3@${dependencies["better-sqlite3"]}]=false`]);
  },
);

test("[OPS5] every guide is in the table that helps to choose", () => {
  const overview = read("README.md");
  for (const page of pages) expect(overview).toContain(`](${page})`);
});

function page(commands: string, shown = ""): string {
  return `# A page\n\n\`\`\`sh\n${commands}\n\`\`\`\n\n\`\`\`console\n${shown}\n\`\`\`\n`;
}

test.each([
  ["a command that fails", page("true\nfalse\ntrue"), "line 3: false ended with 1, not 0"],
  ["a command that should have failed", page("true # exit code 1"), "ended with 0, not 1"],
  ["a command that fails in another way", page("sh -c 'exit 3' # exit code 1"), "ended with 3, not 1"],
  ["output that is not there", page("echo one; echo two", "three"), '"three" is not in what was printed:\none\ntwo'],
  ["output in another order", page("echo one; echo two", "two\none"), '"one" is not in'],
  ["a line that only begins so", page("echo one two", "one"), '"one" is not in'],
  ["a quantity in another place", page("echo 4 ms of 5 B", "5 B of 4 ms"), '"5 B of 4 ms" is not in'],
  ["a shell that ends early", page("exit 0\ntrue") + page("true"), "was not reached"],
  ["a package that only the checkout has", page(`node -e 'require("classic-level")'`), "Cannot find module"],
  ["a program that only the checkout has", page("oxfmt --version"), "ended with 127"],
  ["no commands", "# A page\n\n```js\nfalse\n```\n", "no commands"],
])("[OPS5] a page is wrong that has %s", async (_, markdown, complaint) => {
  expect((await followGuide(markdown)).join("\n")).toContain(complaint);
});

test("[OPS5] what differs from run to run, the widths of columns, and what the page leaves out is not compared", async () => {
  const commands = [
    "echo 'PEER           ADDRESS            LAG'",
    "echo '0123456789ab   127.0.0.1:4321   38 ms'",
    "echo between",
    "echo 'store   112 KiB and more'",
    "sh -c 'exit 3'   # exit code 3",
  ];
  const shown = "PEER ADDRESS LAG\nba9876543210  127.0.0.1:4321  2.5 s\n…\nstore 9 B…";
  expect(await followGuide(page(commands.join("\n"), shown))).toEqual([]);
});
