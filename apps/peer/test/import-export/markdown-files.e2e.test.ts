/** Imports and exports of Markdown files that are killed, repeated or run at once, and the commands of their guide. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer, settled } from "@yarrow/core";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { COMMAND, Workbench, eventually, run } from "../helpers/command.ts";
import { followGuide } from "@yarrow/acceptance/manual/guide.ts";

const FILES = 300;
const bench = new Workbench();
afterAll(() => bench.clean());
const place = (name) => join(bench.folder, name);
const wordsOf = (command, folder, data) => [
  command,
  place(folder),
  "--format",
  "markdown",
  "--json",
  "--data",
  place(data),
];
const textsIn = (folder) => readdirSync(place(folder)).map((file) => readFileSync(join(place(folder), file), "utf8"));

function fill(folder) {
  mkdirSync(place(folder));
  for (let index = 0; index < FILES; index++)
    writeFileSync(join(place(folder), `${index}.md`), `---\nfrom: ${folder}\n---\n\nPage ${index} of ${folder}\n`);
}

async function complete(...words) {
  const { code, stdout } = await run(wordsOf(...words));
  return { code, ...JSON.parse(stdout) };
}

function start(...words) {
  const child = spawn(process.execPath, [COMMAND, ...wordsOf(...words)], { stdio: "ignore" });
  onTestFinished(() => void child.kill("SIGKILL"));
  return { child, exited: once(child, "exit") };
}

test("[MOV18] an import continues after it or the peer was killed, and leaves no partial document", async () => {
  fill("killed");
  const serve = () => bench.start(["serve", "--data", place("a"), "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"]);
  const daemon = await serve();
  const stored = async () => (await (await fetch(`${daemon.announced.admin}/status`)).json()).documents.alive;

  const first = start("import", "killed", "a");
  const before = await eventually(stored, (count) => count > 0);
  first.child.kill("SIGKILL");
  await first.exited;
  const second = start("import", "killed", "a");
  await eventually(stored, (count) => count > Math.min(before + 40, FILES - 1));
  await daemon.end("SIGKILL");
  await second.exited;

  await serve();
  const last = await complete("import", "killed", "a");
  expect([last.code, last.leftOut, last.created + last.equal]).toEqual([0, [], FILES]);
  expect(last.equal).toBeGreaterThan(0);

  const interrupted = start("export", "copy", "a");
  const hasBegun = async () => readdirSync(bench.folder).some((name) => name.startsWith("copy"));
  await eventually(hasBegun, Boolean);
  interrupted.child.kill("SIGKILL");
  await interrupted.exited;
  // Under its final name, an export is always complete.
  if (!existsSync(place("copy"))) await complete("export", "copy", "a");
  expect(textsIn("copy")).toEqual(textsIn("killed"));
});

test("[MOV18] of two imports at once, exactly one creates each document", async () => {
  for (const folder of ["left", "right"]) fill(folder);
  await using _peer = await createPeer({ data: place("b") });
  const [left, right] = await Promise.all(["left", "right"].map((folder) => complete("import", folder, "b")));
  expect([left.created + right.created, left.leftOut.length, right.leftOut.length]).toEqual([
    FILES,
    right.created,
    left.created,
  ]);
  await complete("export", "both", "b");
  const from = (folder) => new Set(textsIn(folder)).intersection(new Set(textsIn("both"))).size;
  expect([from("left"), from("right")]).toEqual([left.created, right.created]);
});

test("[MOV18] one folder that is imported at two disconnected peers appears once", async () => {
  fill("same");
  const options = { cluster: "pages", listen: "127.0.0.1:0", discovery: false };
  await using rome = await createPeer({ data: place("rome"), ...options });
  await using oslo = await createPeer({ data: place("oslo"), ...options, peers: [rome.url] });
  await settled([rome, oslo]);
  await oslo.pauseLinks(true);
  const results = await Promise.all(["rome", "oslo"].map((data) => complete("import", "same", data)));
  expect(results).toMatchObject([{ created: FILES }, { created: FILES }]);
  await oslo.pauseLinks(false);
  await settled([rome, oslo], { timeoutMs: 120_000 });
  await complete("export", "merged", "oslo");
  expect(textsIn("merged")).toEqual(textsIn("same"));
});

test("the commands of the guide work", async () => {
  const guide = readFileSync(new URL("../../../../docs/guides/markdown-files.md", import.meta.url), "utf8");
  const setup = [
    "yarrow serve --data ./a --listen 127.0.0.1:4321 --admin 127.0.0.1:4322 &",
    "mkdir -p wiki/team",
    "echo Welcome > wiki/index.md",
    "echo '![map](map.png)' > wiki/team/office.md",
    "touch wiki/team/map.png",
    "yarrow wait --data ./a",
  ];
  expect(await followGuide(`\`\`\`sh\n${setup.join("\n")}\n\`\`\`\n${guide}`)).toEqual([]);
});
