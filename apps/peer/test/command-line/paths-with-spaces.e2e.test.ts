/** Paths with spaces and list separators, in every place that takes a path or a list of them. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shellQuote } from "@yarrow/core/command";
import { afterAll, expect, test } from "vitest";
import { loadConfig } from "../../src/config/load-config.ts";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const folder = join(bench.folder, "Ann's files, old; new");
const at = (name) => join(folder, name);
mkdirSync(folder);
// A prefix of the path that exists must not end the path.
mkdirSync(join(bench.folder, "Ann's"));
const [a, b, plain] = [at("auth a.yaml"), at("auth  b.yaml"), join(bench.folder, "plain.yaml")];
for (const file of [a, b, plain]) writeFileSync(file, "");

test.each([
  ["one path", a, [a]],
  ["a quoted path", `"${a}"\r`, [a]],
  ["escaped spaces", a.replaceAll(" ", "\\ "), [a]],
  ["a comma", `${a},${b}`, [a, b]],
  ["spaces", `${plain} ${a} ${b}`, [plain, a, b]],
  ["keys around a path", `es256:k ${a}; es256:l`, ["es256:k", a, "es256:l"]],
  ["two quoted paths", `"${a}" "${b}"`, [a, b]],
  ["a quoted list", `"es256:k ${plain}"`, ["es256:k", plain]],
  ["a JSON list", JSON.stringify([a, "es256:k", b]), [a, "es256:k", b]],
  ["missing files", "/no such/a.yaml, /no such/b.yaml es256:k", ["/no such/a.yaml", "/no such/b.yaml", "es256:k"]],
])("[CLI42] a list of files with %s is the same as a flag, a variable and a key of the file", (_, text, expected) => {
  const file = at("list config.yaml");
  writeFileSync(file, `auth: ${JSON.stringify(text)}`);
  const none = { flags: new Map(), environment: {}, file: undefined };
  for (const source of [{ flags: new Map([["auth", [text]]]) }, { environment: { YARROW_AUTH: text } }, { file }])
    expect(loadConfig({ ...none, ...source }).config.auth).toEqual(expected);
});

test("[CLI42] a peer and its commands work in a folder whose name has spaces", async () => {
  const succeed = async (...words) => {
    const { code, stdout, stderr } = await say(words);
    expect(code, stderr).toBe(0);
    return stdout.trim();
  };
  const data = ["--data", at("my data")];
  const archive = `file://${at("my archive")}`;
  const key = await succeed("auth", "new", "--out", at("app key"));
  writeFileSync(at("my auth.yaml"), `issuers:\n  - keys: [${key}]\n`);
  writeFileSync(at("my trust"), `writer ${await succeed("key", ...data)}\n`);
  writeFileSync(at("my config.yaml"), `data: ${data[1]}\nauth: ${at("my auth.yaml")}\ntrust: ${at("my trust")}\n`);
  const peer = await bench.start(["serve", "--listen", "127.0.0.1:0", "--archive", archive, "--archive-keep", "30y"], {
    YARROW_CONFIG: at("my config.yaml"),
    YARROW_BACKUP_DIR: at("my backups"),
    YARROW_HISTORY: "100y",
  });
  await succeed("token", "*", "--key", at("app key"));
  await succeed("append", "note", "hello", "--config", at("my config.yaml"));
  await succeed("backup", at("my backup"), ...data);
  await succeed("export", at("my export.jsonl"), "--from", at("my backup"));
  await succeed("import", at("my export.jsonl"), "--into", "copy/", ...data);
  await succeed("restore", at("my backup"), "--data", at("restored data"));
  await expect.poll(async () => (await say(["show", "copy/note", "--from", archive])).stdout).toContain("hello");
  const { stderr } = await say(["wait", "--links", "1", "--timeout", "100ms", ...data]);
  expect(stderr).toContain(`--data ${shellQuote(data[1])}`);
  expect(await peer.end()).toBe(0);
});

test.each(["./plain", "my files", "Ann's", "$HOME `id` *", ""])(
  "a shell reads the quoted path %j unchanged",
  (path) => {
    expect(execFileSync("sh", ["-c", `printf '[%s]' ${shellQuote(path)}`], { encoding: "utf8" })).toBe(`[${path}]`);
  },
);
