/** Listing and following documents with a token for one prefix. */
import { describe, expect, it } from "vitest";
import { ClaimPolicy } from "../../src/auth/claim-policy.ts";
import { anyNameUnder } from "../../src/auth/document-rights.ts";
import { FEED_PAGE_ROWS } from "../../src/base/limits.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { send, startTenants, write } from "./prefix-tenants.ts";

const linesOf = async (response) =>
  (await (await response).text())
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
const namesOf = (lines) => lines.slice(0, -1).map(({ name }) => name);

describe("[TEN1] a right to a prefix", () => {
  it.each(["/documents?", "/changes?waitMs=0&"])("is needed and sufficient for %s", async (path) => {
    const { ask } = await startTenants();
    const statusOf = async (query, rights) => (await ask("GET", path + query, rights)).status;
    for (const prefix of ["team/7/", "team/7/a"]) expect(await statusOf(`prefix=${prefix}`)).toBe(200);
    for (const prefix of ["", "team/", "team/7", "team/8/", "team/7*", "*"])
      expect([prefix, await statusOf(`prefix=${prefix}`)]).toEqual([prefix, 403]);
    expect(await statusOf("")).toBe(403);
    expect(await statusOf("prefix=team/7/&prefix=")).toBe(400);
    expect(await statusOf("prefix=team/7/a", { "team/7/a": "manage" })).toBe(403);
  });

  it.each([
    ["{org}*", "acme/", true],
    ["{org}*", "acme", false],
    ["{org}*", "acm", false],
    ["org/{org}/*", "org/acme/x", true],
    ["org/{org}/*", "org/acme", false],
    ["org/{org}/*", "org/", false],
    ["org/{org}", "org/acme", false],
    ["{org}-*", "acme-", true],
    ["*", "anything", true],
  ])("follows from the template %s for %s: %s", (template, prefix, covered) => {
    const policy = new ClaimPolicy({ documents: { [template]: "read" } }, (problem) => new Error(problem));
    expect(policy.accessTo(anyNameUnder(prefix), { org: "acme" }) !== undefined).toBe(covered);
  });

  it("reaches `authorize` without a name, so a function that ignores it answers as before", async () => {
    const asked = [];
    const authorize = ({ name, prefix }) => {
      asked.push({ name, prefix });
      return name?.startsWith("team/7/") ? { user: "ann", access: "manage" } : undefined;
    };
    const peer = await startPeer({ authorize });
    expect((await send(peer, "GET", "/documents?prefix=team/7/", "t")).status).toBe(401);
    expect((await send(peer, "GET", "/documents/other?prefix=team/7/", "t")).status).toBe(401);
    expect(asked).toEqual([{ name: undefined, prefix: "team/7/" }, { name: "other" }]);
  });

  it("lists nothing outside the prefix, wherever a page starts", async () => {
    const { peer, ask } = await startTenants();
    for (const name of ["team/6/a", "team/7", "team/7/a", "team/7/b", "team/70/a"]) await write(peer, name, "x");
    const pageAfter = async (after) =>
      (await (await ask("GET", `/documents?prefix=team/7/&after=${after}`)).json()).documents.map(({ name }) => name);
    expect([await pageAfter("a"), await pageAfter("team/7/a"), await pageAfter("team/7/z")]).toEqual([
      ["team/7/a", "team/7/b"],
      ["team/7/b"],
      [],
    ]);
  });
});

describe("the change feed of a prefix", () => {
  const FEED = "/changes?prefix=team/7/";
  const cursorOf = async (ask) => (await linesOf(ask("GET", `${FEED}&waitMs=0`)))[0].cursor;

  it("[TEN2] returns its own changes at once, however many others come before and after", async () => {
    const { peer, ask } = await startTenants();
    const since = await cursorOf(ask);
    await Promise.all(Array.from({ length: 2.5 * FEED_PAGE_ROWS }, (_, index) => write(peer, `team/8/${index}`, "x")));
    await write(peer, "team/7/a", "x");
    await peer.delete("team/7/a");
    await write(peer, "team/8/last", "x");
    for (const waitMs of [0, 300_000]) {
      const lines = await linesOf(ask("GET", `${FEED}&since=${since}&waitMs=${waitMs}`));
      expect(lines.map(({ kind, updates }) => [kind, updates?.length])).toEqual([
        ["update", 1],
        ["delete", 0],
        [undefined, undefined],
      ]);
    }
    const [first, end] = await linesOf(ask("GET", `${FEED}&since=${since}&limit=1&updates=false`));
    expect(Object.keys(first).sort()).toEqual(["at", "cursor", "incarnation", "kind", "name"]);
    expect(await linesOf(ask("GET", `${FEED}&since=${end.cursor}`))).toMatchObject([{ kind: "delete" }, {}]);
  });

  it("[TEN2] keeps waiting while other documents change", async () => {
    const { peer, ask, asked } = await startTenants();
    const response = ask("GET", `${FEED}&since=${await cursorOf(ask)}`);
    await until(() => asked.length === 2);
    for (let index = 0; index < 5; index++) await write(peer, "team/8/a", "x");
    await write(peer, "team/7/a", "x");
    expect(namesOf(await linesOf(response))).toEqual(["team/7/a"]);
  });

  it("[TEN2] has cursors that hide the peer's position, and that survive a restart", async () => {
    const data = temporaryFolder();
    const first = await startTenants({ data });
    const cursors = [await cursorOf(first.ask), await cursorOf(first.ask)];
    for (let index = 0; index < 11; index++) await write(first.peer, "team/8/a", "x");
    cursors.push(await cursorOf(first.ask));
    expect([new Set(cursors).size, new Set(cursors.map(({ length }) => length)).size]).toEqual([3, 1]);
    const plain = first.peer.cursor();
    expect((await first.ask("GET", `${FEED}&waitMs=0&since=${plain}`)).status).toBe(403);
    expect((await first.ask("GET", `${FEED}&waitMs=0&since=${plain}`, { "*": "write" })).status).toBe(200);
    await first.peer.close();
    const { peer, ask } = await startTenants({ data });
    await write(peer, "team/7/a", "x");
    expect(namesOf(await linesOf(ask("GET", `${FEED}&since=${cursors[0]}`)))).toEqual(["team/7/a"]);
    const other = await startTenants();
    for (const since of [cursors[0], "p_", "nonsense"]) {
      const response = await other.ask("GET", `${FEED}&since=${since}`);
      expect([response.status, (await response.json()).error]).toEqual([
        410,
        "the cursor is too old or was not issued by this peer",
      ]);
    }
  });

  it("moves the cursor of a quiet prefix forward, so that it does not expire", async () => {
    const { peer } = await startTenants({ authorize: undefined, admin: "127.0.0.1:0" });
    const since = peer.cursor();
    await write(peer, "team/8/a", "x");
    expect(await linesOf(fetch(`${peer.adminUrl}${FEED}&since=${since}&waitMs=0`))).toEqual([
      { cursor: peer.cursor() },
    ]);
  });

  it("is an option of `peer.changes`", async () => {
    const peer = await startPeer();
    const changes = peer.changes({ prefix: "team/7/", updates: false })[Symbol.asyncIterator]();
    const next = changes.next();
    await write(peer, "team/8/a", "x");
    await write(peer, "team/7/a", "x");
    expect((await next).value).toMatchObject({ name: "team/7/a", updates: [] });
    await changes.return();
  });
});
