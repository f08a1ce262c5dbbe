/** Daemons that load from an application, ask it for permissions and report to it, with real clients. */
import { HocuspocusProvider } from "@hocuspocus/provider";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { openTab, statusOf, syncedTab } from "@yarrow/core/test/integration/application.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { LAYOUTS, duringPartition, startSite, startWiki, userOf } from "../helpers/application-server.ts";
import { asJson, asMarkdown, asUpdate, reply } from "../helpers/application-server.ts";
import { Workbench } from "../helpers/command.ts";
import { routesThatReveal } from "../helpers/deleted-word.ts";
import { soon } from "../helpers/spaces-daemon.ts";

const paragraph = (text, attrs) => ({ type: "paragraph", attrs, content: [{ type: "text", text }] });
const page = (...content) => asJson({ type: "doc", content });

function docOf(update) {
  const doc = new Y.Doc();
  if (update !== undefined) Y.applyUpdate(doc, update);
  return doc;
}

function withText(text, from) {
  const doc = docOf(from);
  doc.getText("text").insert(doc.getText("text").length, text);
  return Y.encodeStateAsUpdate(doc);
}

const firstText = (doc) => doc.getXmlFragment("default").get(0).get(0);
const paragraphsOf = (doc) =>
  doc
    .getXmlFragment("default")
    .toArray()
    .map((block) => block.get(0).toString());
const read = async (site, name, format) =>
  (await (await site.ask("GET", `/documents/${name}?format=${format}`)).text()).trim();

const STORED = withText("stored");
const FAILURES = {
  "server-error": reply(500),
  "not-found": reply(404),
  redirect: reply(302, "text/plain", "", { location: "/login" }),
  "html-page": reply(200, "text/html", "<h1>Sign in</h1>"),
  "empty-body": asUpdate(new Uint8Array()),
  "invalid-json": reply(200, "application/json", '{"type":"doc"'),
  "other-json": asJson({ error: "not found" }),
  "invalid-update": asUpdate(STORED.subarray(0, 10)),
  "partial-update": asUpdate(Y.diffUpdate(withText("!", STORED), Y.encodeStateVectorFromUpdate(STORED))),
  "connection-reset": (response) => response.destroy(),
  "truncated-body": (response) =>
    response
      .writeHead(200, { "content-type": "text/markdown", "content-length": 100 })
      .write("half", () => response.destroy()),
};
const OVERSIZED = {
  "oversized-markdown": (response) => asMarkdown("x".repeat(9 * 2 ** 20))(response),
  "oversized-update": (response) => asUpdate(new Uint8Array(33 * 2 ** 20))(response),
};
const SILENCES = {
  silence: () => {},
  "stalled-body": (response) => response.writeHead(200, { "content-type": "text/markdown" }).write("half"),
};

describe.each(LAYOUTS)("two daemons $layout", ({ hasSpaces }) => {
  let bench, wiki, a, b;
  async function start(name, settings) {
    const url = `${wiki.url}/${name}`;
    const hooks = { "authorize-url": url, "load-url": url, webhook: url, "webhook-group": "wiki" };
    const usual = { "webhook-debounce": "50ms", "auth-grace": "1h", authors: true };
    const site = await startSite(bench, name, { hasSpaces, ...hooks, ...usual, ...settings });
    wiki.sites.set(name, site);
    return site;
  }
  beforeAll(async () => {
    [bench, wiki] = [new Workbench(), await startWiki()];
    a = await start("a");
    b = await start("b", { peer: a });
  });
  afterAll(async () => {
    await bench.clean();
    wiki.close();
  });

  test("[APP1] [APP7] 20 tabs cause one load, and one question per user", async () => {
    const name = "wiki/crowd";
    const crowded = Promise.withResolvers();
    wiki.pages.set(name, crowded.promise);
    const tabs = Array.from({ length: 20 }, (_, index) => openTab(a, name, { token: index % 2 ? "ann" : "bob" }));
    await until(() => tabs.every(({ provider }) => provider.wsconnected));
    await until(() => wiki.received("document.load", name).length > 0);
    expect(tabs.filter(({ provider }) => provider.synced)).toEqual([]);
    crowded.resolve(page(paragraph("Title"), paragraph("Body")));
    await until(() => tabs.every(({ provider }) => provider.synced));
    for (const { doc, closes } of tabs) expect([paragraphsOf(doc), closes]).toEqual([["Title", "Body"], []]);
    expect(wiki.received("document.load", name)).toHaveLength(1);
    expect(wiki.received("authorize", name).filter(({ token }) => token !== "backend")).toHaveLength(2);
  });

  test("[APP5] events name the editors at both daemons, and the application stores their edits", async () => {
    const name = "wiki/edited";
    wiki.pages.set(name, page(paragraph("Title")));
    const ann = new HocuspocusProvider({ url: `${a.url}/wiki`, name, token: "ann" });
    onTestFinished(() => ann.destroy());
    await until(() => ann.synced);
    const [bob] = await Promise.all(["bob", "reader"].map((token) => syncedTab(b, name, { token })));
    firstText(ann.document).insert(0, "Ann's ");
    firstText(bob.doc).insert(5, " by Bob");
    await soon(() => paragraphsOf(docOf(wiki.stored.get(name)))).toEqual(["Ann's Title by Bob"]);
    const editors = () => new Set(wiki.received("document.updated", name).flatMap((event) => event.editors));
    await expect.poll(editors).toEqual(new Set(["ann", "bob"]));
  });

  test("[APP7] a backend's write before the first open applies to the stored page", async () => {
    wiki.pages.set("wiki/patched", page(paragraph("Title"), paragraph("Draft")));
    wiki.pages.set("wiki/appended", asUpdate(withText("stored\n")));
    const patched = a.ask("PATCH", "/documents/wiki/patched?format=replace", { find: "Draft", replace: "Final" });
    const appended = a.ask("POST", "/documents/wiki/appended", "by a job");
    expect([await statusOf(patched), await statusOf(appended)]).toEqual([200, 200]);
    await soon(() => paragraphsOf(docOf(wiki.stored.get("wiki/patched")))).toEqual(["Title", "Final"]);
    await soon(() => docOf(wiki.stored.get("wiki/appended")).getText("text").toJSON()).toBe("stored\nby a job\n");
  });

  test("[APP7] a refused user causes no load, and an empty answer stores nothing", async () => {
    wiki.users.set("stranger", reply(403));
    const refused = openTab(a, "wiki/private", { token: "stranger" });
    await until(() => refused.closes[0] === 4401);
    expect(wiki.received("document.load", "wiki/private")).toEqual([]);
    await syncedTab(a, "wiki/new", { token: "ann" });
    expect(await statusOf(a.ask("GET", "/documents/wiki/new"))).toBe(404);
  });

  test("[APP9] pages that both daemons load during a partition appear once, unless they differ", async () => {
    const older = withText("older");
    const answers = {
      states: { a: asUpdate(older), b: asUpdate(withText(" newer", older)) },
      markdown: { a: asMarkdown("Same\n"), b: asMarkdown("Same\n") },
      json: { a: page(paragraph("Same", { x: 1, y: 2 })), b: page(paragraph("Same", { y: 2, x: 1 })) },
      different: { a: asMarkdown("One"), b: asMarkdown("Two") },
    };
    const tabs = {};
    await duringPartition(b, a, async () => {
      for (const [row, bySite] of Object.entries(answers)) {
        const name = `wiki/split-${row}`;
        wiki.pages.set(name, (response, { site }) => bySite[site](response));
        tabs[row] = await Promise.all([a, b].map((site) => syncedTab(site, name, { token: "ann" })));
        expect(wiki.received("document.load", name)).toHaveLength(2);
      }
      for (const [index, { doc }] of tabs.markdown.entries()) firstText(doc).insert(4 * index, "ab"[index]);
    });
    const shown = (row) => tabs[row].map(({ doc }) => paragraphsOf(doc));
    await soon(() => tabs.states.map(({ text }) => text.toJSON())).toEqual(["older newer", "older newer"]);
    await soon(() => shown("markdown")).toEqual([["aSameb"], ["aSameb"]]);
    for (const site of [a, b]) expect(await read(site, "wiki/split-json", "markdown")).toBe("Same");
    const both = (await read(a, "wiki/split-different", "markdown")).split("\n\n");
    expect(both.toSorted()).toEqual(["One", "Two"]);
    await soon(() => shown("different")).toEqual([both, both]);
  });

  /** Fails each load while a user is typing, and then lets it succeed. Returns what the application finally stores. */
  async function typeThrough(failures) {
    const names = Object.keys(failures).map((kind) => `wiki/failing/${kind}`);
    const tabs = Object.values(failures).map((failure, index) => {
      wiki.pages.set(names[index], failure);
      const tab = openTab(a, names[index], { token: "ann" });
      tab.text.insert(0, "x");
      // This keystroke follows the handshake, and so it reaches the daemon during the load.
      tab.provider.once("status", () => queueMicrotask(() => tab.text.insert(0, "y")));
      return tab;
    });
    const writes = await Promise.all(names.map((name) => a.ask("PUT", `/documents/${name}`, "replaced")));
    for (const write of writes) expect([write.status, (await write.json()).code]).toEqual([503, "YARROW_LOAD_FAILED"]);
    await until(() => tabs.every(({ closes }) => closes.length > 0));
    for (const { closes, provider } of tabs) expect([closes[0], provider.synced]).toEqual([1013, false]);
    const listed = await (await a.ask("GET", "/documents?prefix=wiki/failing/&deleted=true")).text();
    expect(names.filter((name) => listed.includes(name))).toEqual([]);
    expect((await a.replica()).problems).toContainEqual(expect.objectContaining({ part: "load" }));
    expect(await a.metrics()).toMatch(/yarrow_hook_failures_total\{hook="load"\} [1-9]/);
    await a.running.until(() => a.running.stderr.includes("cannot load"));

    for (const name of names) wiki.pages.set(name, asUpdate(STORED));
    const stored = () => names.map((name) => docOf(wiki.stored.get(name)).getText("text").toJSON());
    await until(() => stored().every((text) => text.includes("y")));
    await soon(async () => (await a.replica()).problems.map(({ part }) => part)).not.toContain("load");
    return stored();
  }

  test("[APP8] an invalid answer stores nothing, and users who are typing lose nothing", async () => {
    for (const text of await typeThrough(FAILURES)) expect(text).toMatch(/^(yxstored|storedyx)$/);
  });

  test("[APP8] an oversized answer or 30 seconds of silence stores nothing, and loses no typing", async () => {
    for (const text of await typeThrough({ ...OVERSIZED, ...SILENCES })) expect(text).toMatch(/^(yxstored|storedyx)$/);
  });

  test("[APP10] a revocation drops cached grants at a linked and at a cut-off daemon", async () => {
    const open = (site, token) => syncedTab(site, "wiki/revoked", { token });
    const [linked, cutOff, staying] = await Promise.all(["cy", "dee", "eve"].map((token) => open(b, token)));
    const revoke = (user) => {
      wiki.users.set(user, reply(403));
      return statusOf(a.ask("POST", "/revoke", { user }));
    };
    expect(await revoke("cy")).toBe(200);
    await until(() => linked.closes[0] === 4401);
    await duringPartition(b, a, async () => {
      expect(await revoke("dee")).toBe(200);
      cutOff.text.insert(0, "typed meanwhile");
      await soon(() => staying.text.toJSON()).toBe("typed meanwhile");
    });
    await until(() => cutOff.closes[0] === 4401);
    expect([await read(a, "wiki/revoked", "text"), staying.closes]).toEqual(["typed meanwhile", []]);
  });

  test("[APP6] with history: false in the grant, no route returns a deleted word", async () => {
    wiki.users.set("guest", asJson({ user: "guest", access: "manage", history: false, prefix: "" }));
    expect(await routesThatReveal(a, "backend", "guest")).toEqual([]);
  });

  describe("[APP3] the grace period", () => {
    /** The user gets one short grant, and `outage` answers from then on. */
    function grantOnce(user, outage) {
      wiki.users.set(user, (response) => {
        wiki.users.set(user, outage);
        asJson({ user, access: "write", until: Date.now() + 6_000 })(response);
      });
    }

    test("keeps users editing during an outage, but admits no new credential or document", async () => {
      const name = "wiki/outage";
      const outages = { gateway: reply(502), reset: (response) => response.destroy(), silent: () => {} };
      for (const [user, outage] of Object.entries({ ...outages, lost: reply(404) })) grantOnce(user, outage);
      const open = (token) => syncedTab(a, name, { token });
      const [lost, ...tabs] = await Promise.all(["lost", ...Object.keys(outages)].map(open));
      // A 404 is no outage, so that session ends when all the grants expire.
      await until(() => lost.closes[0] === 4501);
      for (const user of Object.keys(outages)) {
        const write = userOf(a, user)("POST", `/documents/${name}?root=text`, user);
        expect(await statusOf(write), user).toBe(200);
      }
      for (const tab of tabs) await soon(() => tab.text.toJSON()).toBe("gateway\nreset\nsilent\n");
      expect(tabs.flatMap(({ closes }) => closes)).toEqual([]);
      wiki.users.set("newcomer", outages.gateway);
      expect(await statusOf(userOf(a, "newcomer")("GET", `/documents/${name}`))).toBe(503);
      expect(await statusOf(userOf(a, "gateway")("GET", "/documents/wiki/elsewhere"))).toBe(503);
    });

    test("ends after --auth-grace, and the user returns with their edits when the application does", async () => {
      const site = await start("brief", { "auth-grace": "2s" });
      onTestFinished(() => site.running.end());
      grantOnce("brief", reply(502));
      const tab = await syncedTab(site, "wiki/brief", { token: "brief" });
      await until(() => tab.closes[0] === 4501);
      tab.text.insert(0, "typed offline");
      wiki.users.delete("brief");
      await expect.poll(() => read(site, "wiki/brief", "text")).toBe("typed offline");
    });
  });
});
