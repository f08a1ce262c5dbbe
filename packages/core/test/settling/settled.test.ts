/** `settled` on real peers. Every assertion follows it directly, without polling. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { showArchived } from "../../src/archive/show-archived.ts";
import { settled } from "../../src/settling/settled.ts";
import { schedulerOf, withDelays } from "../delays.ts";
import { cut, heal, patch } from "../features/conflicts/outage.ts";
import { settle, startLine, startPeer, temporaryFolder, until } from "../peers.ts";

const HOUR_MS = 3_600_000;
const namesOf = (peer) => peer.documents().map(({ name }) => name);
const put = (peer, name, n = 1) => patch(peer, name, { n }, { principal: "ann" });

/** The message of a call that cannot succeed. */
async function whyUnsettled(...peers) {
  const error = await settled(peers, { timeoutMs: 50 }).catch((thrown) => thrown);
  expect(error).toMatchObject({ code: "YARROW_TIMEOUT" });
  return error.message;
}

/** A timeout that falls into a disk sync may name only that. */
const expectUnsettled = (peers, text) => expect.poll(() => whyUnsettled(...peers)).toContain(text);

describe("[API80] exchanging changes", () => {
  it.each([{}, { metered: true }])("waits for a chain of new peers that are still dialling: %j", async (options) => {
    const peers = [await startPeer({ ...options, discovery: false })];
    await put(peers[0], "first");
    while (peers.length < 3) peers.push(await startPeer({ ...options, discovery: false, peers: [peers.at(-1).url] }));
    await settle(...peers);
    expect(peers.map((peer) => [peer.status().state, namesOf(peer)])).toEqual(peers.map(() => ["ready", ["first"]]));
    await using unsaved = await peers[2].open("last");
    unsaved.doc.getText("body").insert(0, "typed");
    await settle(peers[0], peers[2]);
    expect(namesOf(peers[0])).toEqual(["first", "last"]);
  });

  it("settles each side of an outage by itself, and both only when the link is back", async () => {
    const [office, shop] = await startLine(2, { name: "site" });
    await shop.pauseLinks(true);
    await settle(office, shop);
    await put(shop, "sale");
    await Promise.all([settle(office), settle(shop)]);
    const why = 'peers[0] (site) lacks changes to "sale" from peers[1] (site): peers[1] (site) has paused links';
    await expectUnsettled([office, shop], why);
    await Promise.all([settle(office, shop), shop.pauseLinks(false)]);
    expect(namesOf(office)).toEqual(["sale"]);
  });

  it("dials without waiting for the backoff, even if the peers are equal", async () => {
    const limits = { redialMinMs: HOUR_MS, redialMaxMs: HOUR_MS };
    const [office, shop] = await startLine(2, { limits, discovery: false });
    await office.pauseLinks(true);
    await settle(office, shop);
    await office.pauseLinks(false);
    await settle(office, shop);
    expect(shop.status().links).toMatchObject([{ state: "open", equal: true }]);
  });

  it("lets a follower stay ahead of its writer, but not behind", async () => {
    const peers = await startLine(2, { limits: { leafDocumentsMax: 4 } });
    const [writer, demoted] = peers;
    await Promise.all(Array.from({ length: 20 }, (_, n) => put(writer, `old/${n}`)));
    await using note = await writer.open("note");
    note.doc.getText("body").insert(0, "ab");
    await settle(...peers);
    await cut(peers);
    await demoted.write("note", "abc", { format: "text", overwrite: true });
    await demoted.setRole("follower");
    await settle(...peers);
    note.doc.getText("body").delete(0, 1);
    await expectUnsettled(peers, 'lacks changes to "note" from peers[0]');
    await heal(peers);
    const texts = await Promise.all(peers.map(async (peer) => (await peer.show("note")).roots.body.value));
    expect(texts).toEqual(["b", "bc"]);
  });

  it("passes changes down a chain of followers, and not between writers that share only a follower", async () => {
    const options = { cluster: "test", discovery: false };
    const writers = [await startPeer(options), await startPeer(options)];
    const near = await startPeer({ ...options, role: "follower", peers: writers.map(({ url }) => url) });
    const far = await startPeer({ ...options, role: "follower", peers: [near.url] });
    await far.pauseLinks(true);
    await Promise.all([put(writers[0], "a"), put(writers[1], "b")]);
    for (const writer of writers) await settle(writer, near);
    await expectUnsettled([near, far], "has paused links");
    await heal([...writers, near, far]);
    expect([...writers, far].map(namesOf)).toEqual([["a"], ["b"], ["a", "b"]]);
  });

  it("compares each space with the peers that host it, and names one that has failed", async () => {
    const data = temporaryFolder();
    const office = await startPeer({ data, spaces: { north: {}, south: {} } });
    await Promise.all([put(office, "north/1"), put(office, "south/1")]);
    const shop = await startPeer({ spaces: { north: {}, south: "away" }, peers: [office.url] });
    await settle(office, shop, shop.space("north"));
    expect(namesOf(shop)).toEqual(["north/1"]);
    writeFileSync(join(data, "spaces", "broken"), "");
    await office.setSpaces({ north: {}, south: {}, broken: {} });
    await expectUnsettled([office, shop], "space broken has failed");
  });
});

describe("[API81] background work", () => {
  it.each(["authors", "conflicts", "lineage", "consumers", "projection"])("[INC102] waits for %s", async (part) => {
    const peers = await startLine(2, { name: "site", authors: part === "authors", query: part === "projection" });
    const [office, shop] = peers;
    if (part === "consumers") await office.consume("index", () => {});
    await put(office, "a");
    await settle(...peers);
    await cut(peers);
    const release = schedulerOf(office).hold(part);
    await put(office, "a", 2);
    await (part === "lineage" ? shop.rename("a", "b") : put(shop, "a", 3));
    for (const peer of peers) await peer.pauseLinks(false);
    await expectUnsettled(peers, `peers[0] (site) is busy with ${part}: `);
    expect(office.status().background).toContainEqual(expect.stringMatching(`^${part}: [^"]+$`));
    release();
    await settle(...peers);
    expect(office.status().background).toEqual([]);
  });

  it("skips the debounce, delivers each event once in a group, and waits for what handlers write", async () => {
    const peers = await startLine(2);
    const events = [];
    for (const peer of peers) {
      const handler = ({ name }) => (events.push(name), name.length < 3 && put(peer, `${name}+`));
      await peer.consume("index", handler, { debounceMs: HOUR_MS, maxWaitMs: HOUR_MS });
    }
    await put(peers[0], "a");
    await settle(...peers);
    const expected = ["a", "a+", "a++"];
    expect([events, ...peers.map(namesOf)]).toEqual([expected, expected, expected]);
  });

  it("says why a delivery fails, and ends when it has succeeded", async () => {
    const peer = await startPeer();
    let isDown = true;
    await peer.consume("index", () => (isDown ? Promise.reject(new Error("the index is down")) : undefined));
    await put(peer, "a");
    await expectUnsettled([peer], 'group index is delivering "a" (a: the index is down)');
    isDown = false;
    await settle(peer);
    expect(peer.status().consumers).toMatchObject([{ waiting: 0, delivered: 1 }]);
  });

  it("uploads the changes of all peers to the archive without a pause", LONG, async () => {
    const url = pathToFileURL(temporaryFolder()).href;
    const archive = { turnMs: HOUR_MS, ownMs: HOUR_MS, othersMs: HOUR_MS, othersYoungestMs: HOUR_MS };
    const shop = await startPeer();
    const office = await startPeer({ peers: [shop.url], archive: { url }, ...withDelays({ archive }) });
    await settle(office, shop);
    await Promise.all([put(office, "own"), put(shop, "theirs")]);
    await settle(office, shop);
    for (const name of ["own", "theirs"]) expect(await showArchived(url, name)).toMatchObject({ state: "alive" });
  });

  it("does not wait for the deliveries of an isolated copy", async () => {
    const peer = await startPeer({ apart: true });
    await peer.consume("index", () => {});
    await put(peer, "a");
    await settle(peer);
    expect(peer.status().consumers).toMatchObject([{ delivered: 0 }]);
  });
});

it("ends when its signal aborts or a peer closes", async () => {
  const peer = await startPeer({ name: "office", authors: true });
  schedulerOf(peer).hold("authors");
  await put(peer, "a");
  const stop = new AbortController();
  const waiting = Promise.allSettled([settled(peer, { signal: stop.signal }), settle(peer)]);
  stop.abort("enough");
  await peer.close();
  const closed = { code: "YARROW_PEER_CLOSED", message: "peers[0] (office) is closed" };
  expect(await waiting).toMatchObject([{ reason: "enough" }, { reason: closed }]);
  await expect(settled([peer])).rejects.toMatchObject(closed);
});

it("refuses arguments with which it would wait for less than the caller expects", async () => {
  const peer = await startPeer();
  for (const given of [[peer, peer], [[peer, {}]], [Promise.resolve(peer)], [], [peer, { timeoutMs: -1 }]])
    await expect(settled(...given)).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
});

it("a test can advance a peer's deadlines", async () => {
  const peer = await startPeer();
  await peer.consume("index", () => {}, { debounceMs: HOUR_MS, maxWaitMs: HOUR_MS });
  await put(peer, "a");
  await until(() => peer.status().consumers[0].waiting === 1);
  schedulerOf(peer).advance(HOUR_MS);
  await expect.poll(() => peer.status().consumers).toMatchObject([{ waiting: 0, delivered: 1 }]);
});
