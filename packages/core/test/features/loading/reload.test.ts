import { HocuspocusProvider } from "@hocuspocus/provider";
import { describe, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { applySharedPatch } from "@yarrow/content/shared-patch";
import { loadByUrl } from "../../../src/features/loading/load-by-url.ts";
import { rootsEqual, settle, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { byToken, caller, openTab, startApplication, statusOf, syncedTab } from "../../integration/application.ts";

function withText(text, from, clientID) {
  const doc = new Y.Doc();
  if (from !== undefined) Y.applyUpdate(doc, from);
  doc.clientID = clientID ?? doc.clientID;
  doc.getText("text").insert(doc.getText("text").length, text);
  return Y.encodeStateAsUpdate(doc);
}

const update = (content) => ({ format: "update", content });
const read = async (peer, name = "page") => (await peer.show(name)).roots.text?.value;
const MONDAY = withText("Monday");
const TUESDAY = withText(" Tuesday", MONDAY);

/** A peer that has loaded Monday's page. */
async function start(options, first = MONDAY) {
  const application = { answer: () => update(first), calls: [] };
  const load = (question) => (application.calls.push(question.reload), application.answer(question));
  const peer = await startPeer({ load, ...options });
  await peer.show("page");
  return { application, peer };
}

async function leave(peer, ...tabs) {
  for (const { provider } of tabs) provider.disconnect();
  await until(() => peer.status().sessions === 0);
}

async function consume(peer, group = "store") {
  const events = [];
  return { events, consumer: await peer.consume(group, (event) => events.push(event), { debounceMs: 600_000 }) };
}

describe("[APP16] a document that is opened again", () => {
  test("gets the application's newer state, once per first session and for a handle, but not for a read", async () => {
    const { application, peer } = await start();
    application.answer = () => update(TUESDAY);
    expect(await read(peer)).toBe("Monday");
    const first = await syncedTab(peer, "page");
    await until(() => first.text.toJSON() === "Monday Tuesday");
    await leave(peer, first, await syncedTab(peer, "page"));
    expect(application.calls).toEqual([undefined, true]);
    const wednesday = withText(" Wednesday", TUESDAY);
    application.answer = () => update(wednesday);
    const again = await syncedTab(peer, "page");
    await until(() => again.text.toJSON().endsWith("Wednesday"));
    application.answer = () => update(withText(" Thursday", wednesday));
    const handle = await peer.open("page");
    await until(() => handle.doc.getText("text").toJSON().endsWith("Thursday"));
  });

  test("gets it from a URL after a restart", async () => {
    const data = temporaryFolder();
    const application = await startApplication(({ reload }) => ["application/octet-stream", reload ? TUESDAY : MONDAY]);
    await using before = await startPeer({ data, load: loadByUrl(application) });
    await before.show("page");
    await before.close();
    const tab = await syncedTab(await startPeer({ data, load: loadByUrl(application) }), "page");
    await expect.poll(() => tab.text.toJSON()).toBe("Monday Tuesday");
  });

  test("is not changed by content that is converted on each call", async () => {
    const { application, peer } = await start({}, withText("Monday", undefined, 0));
    const converted = [withText("Monday"), withText("Not the same text", undefined, 0)].map(update);
    const { fingerprint } = peer.documents()[0];
    for (const answer of ["empty", { format: "markdown", content: "Monday" }, ...converted]) {
      application.answer = () => answer;
      await leave(peer, await syncedTab(peer, "page"));
    }
    expect(application.calls).toHaveLength(5);
    expect([peer.documents()[0].fingerprint, peer.status().problems]).toEqual([fingerprint, []]);
  });

  test("[REC3] is not changed by another document that has only the same containers", async () => {
    const record = (field) => {
      const doc = new Y.Doc();
      applySharedPatch(doc, { checks: { [field]: true } }, { name: "page", incarnation: 1 });
      return Y.encodeStateAsUpdate(doc);
    };
    const { application, peer } = await start({}, record("ours"));
    application.answer = () => update(record("theirs"));
    await leave(peer, await syncedTab(peer, "page"));
    expect(application.calls).toHaveLength(2);
    expect((await peer.show("page")).roots.data.value).toEqual({ checks: { ours: true } });
  });

  test("stays usable while the application is silent or fails, and gets the state when it returns", LONG, async () => {
    const { application, peer } = await start();
    const silence = Promise.withResolvers();
    application.answer = () => silence.promise;
    const tab = await syncedTab(peer, "page");
    tab.text.insert(0, "Last ");
    await until(async () => (await read(peer)) === "Last Monday");
    silence.reject(new Error("the database is down"));
    await until(() => peer.status().problems.length === 1);
    application.answer = () => update(TUESDAY);
    await until(() => tab.text.toJSON() === "Last Monday Tuesday" && peer.status().problems.length === 0);
    expect(tab.closes).toEqual([]);
  });

  test.each([1, 2 ** 20])("keeps the %i characters of a tab that leaves during the wait", async (length) => {
    const { application, peer } = await start();
    const asked = Promise.withResolvers();
    application.answer = () => new Promise(() => asked.resolve());
    const tab = openTab(peer, "page");
    await asked.promise;
    tab.text.insert(0, "x".repeat(length));
    await leave(peer, tab);
    await expect.poll(async () => (await read(peer)).length).toBe(length + "Monday".length);
  });

  test.each(["delete", "erase"])("does not get content back that peer.%s has ended", async (end) => {
    const { application, peer } = await start();
    const answer = Promise.withResolvers();
    application.answer = () => answer.promise;
    const opening = peer.open("page");
    await until(() => application.calls.length === 2);
    await peer[end]("page");
    answer.resolve(update(TUESDAY));
    await (await opening).close();
    await leave(peer, await syncedTab(peer, "page"));
    expect([(await peer.show("page")).state, application.calls.length]).toEqual(["deleted", 2]);
    const anew = withText("New");
    await peer.importUpdate("page", anew);
    application.answer = () => update(Y.mergeUpdates([TUESDAY, anew]));
    await leave(peer, await syncedTab(peer, "page"));
    expect([await read(peer), application.calls.length]).toEqual(["New", 3]);
  });

  test("is reported again, once, if another server has overwritten its stored edits", async () => {
    const { peer } = await start();
    const { events, consumer } = await consume(peer);
    await peer.importUpdate("page", TUESDAY, { principal: "ann" });
    for (let opened = 0; opened < 3; opened++) {
      await consumer.flush();
      await leave(peer, await syncedTab(peer, "page"));
      await until(() => events.length + peer.status().consumers[0].waiting === 2);
    }
    expect(events.map(({ loaded }) => loaded)).toEqual([undefined, true]);
    expect(events[1].id).not.toBe(events[0].id);
  });
});

describe("[APP20] a template that was edited after a document began from it", () => {
  /** The peer reports a state that lacks its edits only after it has decided about the merge. */
  async function reopen(peer, name) {
    await peer.importUpdate(name, withText("!", (await peer.show(name)).update));
    const { consumer } = await consume(peer);
    await consumer.flush();
    await (await peer.open(name)).close();
    await until(() => peer.status().consumers[0].waiting === 1);
    await consumer.stop();
    return read(peer, name);
  }

  test("is not merged, also after a restart and the other document's deletion", async () => {
    const data = temporaryFolder();
    const { peer } = await start({ data });
    await peer.show("elsewhere/other");
    await peer.delete("elsewhere/other");
    await peer.close();
    expect(await reopen(await startPeer({ data, load: () => update(TUESDAY) }), "page")).toBe("Monday!");
  });

  test("is not merged if each document began from another of its states", async () => {
    const { application, peer } = await start();
    application.answer = () => update(TUESDAY);
    await peer.show("second");
    application.answer = () => update(withText(" Wednesday", TUESDAY));
    expect([await reopen(peer, "page"), await reopen(peer, "second")]).toEqual(["Monday!", "Monday Tuesday!"]);
  });

  test("is not merged into documents whose load left no mark", async () => {
    const peer = await startPeer({ load: () => update(TUESDAY) });
    for (const name of ["page", "other"]) await peer.importUpdate(name, MONDAY);
    expect(await reopen(peer, "page")).toBe("Monday!");
  });

  test("is told from a stored state that has the document's own edits", async () => {
    const { application, peer } = await start();
    await peer.show("other");
    await peer.importUpdate("page", TUESDAY);
    application.answer = () => update(withText(" Wednesday", TUESDAY));
    expect(await reopen(peer, "page")).toContain("Wednesday");
  });

  test("is told from the states of a renamed document, and of pages that only began alike", async () => {
    const { application, peer } = await start({}, TUESDAY);
    application.answer = ({ name }) => (name === "other" ? update(withText(" Friday", MONDAY)) : "empty");
    await peer.show("other");
    await peer.rename("page", "moved");
    application.answer = () => update(withText(" Wednesday", TUESDAY));
    expect(await reopen(peer, "moved")).toContain("Wednesday");
  });
});

test("[APP95] a hook that never returns Yjs bytes may fail every reload", async () => {
  const load = ({ reload }) => (reload ? Promise.reject(new Error("no")) : { format: "markdown", content: "Once" });
  const peer = await startPeer({ load });
  for (let opened = 0; opened < 2; opened++) await (await peer.open("page")).close();
  expect([peer.status().problems, peer.counters().hookFailures.load]).toEqual([[], 0]);
});

describe.each(["delete", "erase"])("[APP21] after peer.%s", (end) => {
  async function ended(answer, options) {
    const { application, peer } = await start(options);
    const { consumer } = await consume(peer);
    application.answer = () => answer;
    await peer[end]("page");
    await consumer.flush();
    return { application, peer };
  }

  test("a row that returns is loaded for an editor, and can be edited", async () => {
    const { application, peer } = await ended({ refusal: "No such page." });
    application.answer = () => update(MONDAY);
    expect((await peer.show("page")).state).toBe("deleted");
    const tab = await syncedTab(peer, "page");
    expect(tab.text.toJSON()).toBe("Monday");
    tab.text.insert(6, "!");
    await expect.poll(() => read(peer)).toBe("Monday!");
  });

  test("a row that returns is loaded before a request appends to it", async () => {
    const { application, peer } = await ended("empty", { authorize: byToken });
    application.answer = () => update(MONDAY);
    expect(await statusOf(caller(peer, "ann")("POST", "/documents/page?root=text", "more"))).toBe(200);
    expect(await read(peer)).toMatch(/^Monday\s*more/);
  });

  test(
    "a new row with Markdown is loaded, and the page does not open empty while the application fails",
    LONG,
    async () => {
      const { application, peer } = await ended("empty");
      application.answer = () => Promise.reject(new Error("the database is down"));
      await expect(peer.open("page")).rejects.toMatchObject({ code: "YARROW_LOAD_FAILED" });
      application.answer = () => ({ format: "markdown", content: "Anew" });
      await using page = await peer.open("page");
      expect(page.doc.getXmlFragment("default").toJSON()).toContain("Anew");
    },
  );

  test.each([
    ["was never removed", update(MONDAY)],
    ["is still gone", { refusal: "No such page." }],
  ])("the name stays deleted if its row %s", async (_row, answer) => {
    const { peer } = await ended(answer);
    await (await peer.open("page")).close();
    expect((await peer.show("page")).state).toBe("deleted");
  });
});

describe("[APP17] events", () => {
  test("mark a load, and never an edit, even an anonymous one", async () => {
    const { application, peer } = await start();
    const { events, consumer } = await consume(peer);
    const marks = async () => (await consumer.flush(), events.splice(0).map(({ loaded }) => loaded));
    const reopen = async (state) => {
      application.answer = () => update(state);
      await syncedTab(peer, "page").then((tab) => leave(peer, tab));
    };
    expect(await marks()).toEqual([true]);
    await reopen(MONDAY);
    expect(await marks()).toEqual([]);
    await reopen(TUESDAY);
    expect(await marks()).toEqual([true]);
    const edited = withText("!", TUESDAY);
    await peer.importUpdate("page", edited);
    await reopen(withText(" Wednesday", edited));
    expect(await marks()).toEqual([undefined]);
    await peer.write("other", "edited after its load", { format: "text", overwrite: true });
    await peer.delete("page");
    expect(await marks()).toEqual([undefined, undefined]);
  });

  test("mark a load that another peer of the group has made", async () => {
    const peers = await startLine(2, { load: () => ({ format: "markdown", content: "Stored" }) });
    await until(() => peers.every((peer) => peer.status().filling === undefined));
    const [loading, delivering] = await Promise.all(peers.map((peer) => consume(peer)));
    await until(() => peers.every((peer) => peer.status().consumers[0].peers === 2));
    await settle(...peers);
    await peers[0].show("page");
    await until(() => rootsEqual(peers));
    await delivering.consumer.flush("page");
    expect([loading.events, delivering.events]).toMatchObject([[], [{ name: "page", loaded: true }]]);
  });
});

describe("[APP18] a refusal", () => {
  const refusal = "This page was deleted.";

  test("reaches every kind of client with its reason, and is no failure", async () => {
    const peer = await startPeer({ load: () => ({ refusal }), authorize: byToken });
    const { provider } = openTab(peer, "a", { token: "ann" });
    const closed = await new Promise((resolve) => provider.once("connection-close", resolve));
    expect([closed.code, closed.reason]).toEqual([4401, refusal]);
    const refused = await new Promise((onAuthenticationFailed) => {
      const other = new HocuspocusProvider({ url: peer.url, name: "b", token: "ann", onAuthenticationFailed });
      onTestFinished(() => other.destroy());
    });
    expect(refused.reason).toBe(refusal);
    const response = await caller(peer, "ann")("PUT", "/documents/c", "text");
    expect([response.status, await response.json()]).toEqual([403, { error: refusal, code: "YARROW_LOAD_REFUSED" }]);
    await expect(peer.open("d")).rejects.toMatchObject({ code: "YARROW_LOAD_REFUSED", message: refusal });
    expect([peer.documents(), peer.status().problems, peer.counters().hookFailures.load]).toEqual([[], [], 0]);
  });

  test("also closes the sessions of a document that the peer has, however late it comes", async () => {
    const { application, peer } = await start();
    const answer = Promise.withResolvers();
    application.answer = () => answer.promise;
    const admitted = await syncedTab(peer, "page");
    answer.resolve({ refusal });
    await until(() => admitted.closes[0] === 4401);
    const next = openTab(peer, "page");
    await until(() => next.closes[0] === 4401);
    application.answer = () => "empty";
    expect((await syncedTab(peer, "page")).text.toJSON()).toBe("Monday");
  });

  test("from a URL is a 403 with JSON that has a reason", async () => {
    const bodies = {
      refused: JSON.stringify({ refusal }),
      framework: '{"detail":"Forbidden"}',
      broken: "{",
      blank: '{"refusal":""}',
    };
    const application = await startApplication(
      ({ name }, response) => void response.writeHead(403, { "content-type": "application/json" }).end(bodies[name]),
    );
    const ask = caller(await startPeer({ load: loadByUrl(application), authorize: byToken }), "ann");
    const statuses = await Promise.all(Object.keys(bodies).map((name) => statusOf(ask("GET", `/documents/${name}`))));
    expect(statuses).toEqual([403, 503, 503, 503]);
  });
});
