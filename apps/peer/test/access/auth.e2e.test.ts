import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
const keyFile = join(bench.folder, "app.key");
let publicKey = "";

beforeAll(async () => {
  publicKey = (await run(["auth", "new", "--out", keyFile])).stdout.trim();
});
afterAll(() => bench.clean());

async function token(...words: readonly string[]): Promise<string> {
  return (await run(["token", ...words, "--key", keyFile])).stdout.trim();
}

test("[CLI50] a key is generated once, and its public key can be printed again", async () => {
  expect(publicKey).toMatch(/^es256:[\w-]{44}$/);
  expect(statSync(keyFile).mode & 0o777).toBe(0o600);
  expect((await run(["auth", "show", keyFile])).stdout.trim()).toBe(publicKey);
  const again = await say(["auth", "new", "--out", keyFile]);
  expect([again.code, again.stderr]).toEqual([2, expect.stringContaining("already exists")]);
  expect((await say(["auth", "show", keyFile])).stdout.trim()).toBe(publicKey);
  const wrong = join(bench.folder, "no.key");
  writeFileSync(wrong, "nothing");
  expect((await say(["auth", "show", wrong])).stderr).toContain("does not contain an application key");
});

test("[CLI51] inspecting a token shows its claims and why it would be rejected", async () => {
  const signed = await token("notes/*", "--write", "--user", "ann");
  const good = await run(["token", "--inspect", signed, "--json"]);
  expect(good.code).toBe(0);
  const told = JSON.parse(good.stdout) as { claims: object };
  expect(told).toMatchObject({ claims: { sub: "ann", docs: { "notes/*": "write" } }, problems: [] });
  const ended = Buffer.from(JSON.stringify({ ...told.claims, exp: 1 })).toString("base64url");
  const old = await say(["token", "--inspect", signed.replace(/\..*\./, `.${ended}.`)]);
  expect([old.code, old.stdout]).toEqual([1, expect.stringContaining("! it expired")]);
  expect((await say(["token", "--inspect", "nonsense"])).code).toBe(2);
  expect((await say(["token", "no*tes", "--key", keyFile])).stderr).toContain("only at the end");
  expect((await say(["token", "--key", keyFile])).stderr).toContain("no documents given");
});

test("[APP6] a token has the claim history only if a flag sets it", async () => {
  const claimOf = async (...flags: string[]): Promise<unknown> => {
    const [, claims = ""] = (await token("notes/*", ...flags)).split(".");
    return (JSON.parse(Buffer.from(claims, "base64url").toString()) as { history?: unknown }).history;
  };
  expect([await claimOf(), await claimOf("--history"), await claimOf("--no-history")]).toEqual([
    undefined,
    true,
    false,
  ]);
});

test("[CLI52] a peer with --auth admits only clients with a token, and only with the token's rights", async () => {
  const data = join(bench.folder, "a");
  const peer = await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0", "--auth", publicKey]);
  const [ready = ""] = await peer.lines(1);
  const url = (JSON.parse(ready) as { url: string }).url.replace("ws:", "http:");
  const put = async (shown: string | undefined, name = "notes/today"): Promise<number> => {
    const headers = {
      "content-type": "text/plain",
      ...(shown === undefined ? {} : { authorization: `Bearer ${shown}` }),
    };
    return (await fetch(`${url}/documents/${name}`, { method: "PUT", body: "hello", headers })).status;
  };
  const writer = await token("notes/*", "--write", "--user", "ann");
  expect([
    await put(undefined),
    await put(await token("notes/*")),
    await put(writer),
    await put(writer, "other"),
  ]).toEqual([401, 403, 200, 403]);
  expect(await (await fetch(`${url}/documents/notes/today?format=text&token=${writer}`)).text()).toContain("hello");
  // Whoever owns the folder needs no token.
  expect((await say(["show", "notes/today", "--data", data, "--format", "text"])).stdout).toBe("hello\n");
  expect((await say(["history", "notes/today", "--data", data])).stdout).toContain("ann");
  expect(await peer.end()).toBe(0);
  expect(peer.stderr).not.toContain(writer);
  expect(existsSync(keyFile) && readFileSync(keyFile, "utf8")).toContain("PRIVATE KEY");
});

test("a secret passed in the wrong argument is not printed", async () => {
  const signed = await token("notes/*");
  const typed = `yarrow-${"x".repeat(300)}`;
  for (const words of [
    ["serve", typed],
    ["status", "--data", typed],
    ["auth", "show", signed],
  ]) {
    const { code, stderr } = await say(words);
    expect([code === 0, stderr.includes(signed.slice(-40)), stderr.includes("xxx")]).toEqual([false, false, false]);
  }
});

test("[CLI52] an invalid issuer list stops the start, and the error gives its location", async () => {
  const file = join(bench.folder, "auth.yaml");
  const start = async (text: string): Promise<string> => {
    writeFileSync(file, text);
    return (await run(["serve", "--data", join(bench.folder, "b"), "--auth", file])).stderr;
  };
  const plain = "issuers:\n  - issuer: https://id.test\n    jwks: http://elsewhere.test/keys\n    audience: x\n";
  // As text is that was copied from a page, too.
  for (const text of [plain, plain.replaceAll(": ", ":\u00a0")]) expect(await start(text)).toContain("jwks");
  expect(await start(plain.replace(" x", ""))).toContain("audience: must be a string");
  expect(await start("issuers:\n  - isuer: x\n")).toMatch(/auth.yaml:1: issuer 1: .*isuer/);
  expect(await start("keys: [a]\n")).toContain("must contain a list `issuers:`");
  expect(await start(publicKey)).toContain("--auth es256:…");
  const secret = readFileSync(keyFile, "utf8");
  const refused = await start(secret);
  expect(refused).toContain("yarrow auth show");
  for (const line of secret.split("\n").slice(1, -2)) expect(refused).not.toContain(line);
});
