/** What the log records about the sender of a late update. */
import { BROADCAST_STATE_BYTES_MAX } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { UNSEEN_BYTES_MAX, encodeStateOf, unseenBy } from "../../src/document/edits/unseen.ts";
import { Cluster, Editor, USER, textOf } from "./cluster.ts";

const TEXT = "abcdefgh";
const UNUSED_SUBSCRIBER = 900_000;

/** Peers with an editor each. `dials` chooses among the earlier peers, and by default makes a full mesh. */
function start(count, seed = 1, { dials = (earlier) => earlier, config = {} } = {}) {
  const cluster = new Cluster(seed);
  const { peers } = cluster;
  while (peers.length < count) cluster.add({ peers: dials(peers).map(({ url }) => url), discovery: false, config });
  cluster.run(3_000);
  const editors = peers.map((peer) => new Editor(cluster, peer, "n"));
  editors[0].type(TEXT);
  cluster.run(5_000);
  for (const editor of editors) editor.take().peer.mark();
  return { cluster, peers, editors };
}

function pause(cluster, peers, paused) {
  for (const peer of peers) peer.inbox.push({ type: "pause-links", paused });
  cluster.run(1);
}

/** Replaces a letter by its capital. */
function change(doc, letter) {
  const text = doc.getText("t");
  const at = text.toJSON().indexOf(letter);
  doc.transact(() => {
    text.delete(at, 1);
    text.insert(at, letter.toUpperCase());
  });
}

function copyOf({ doc }) {
  const copy = new Y.Doc();
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(doc));
  return copy;
}

function segmentsOf({ store }) {
  const { id, incarnation } = store.readDocument("n");
  return store.readLog(id, incarnation, 0, 1_000).flatMap(({ segments }) => segments);
}

/** For each record of a peer: the text that the sender showed, and the one that this peer showed before. */
function meetingsAt(peer) {
  const doc = new Y.Doc({ gc: false });
  return segmentsOf(peer).flatMap(({ update, unseen }) => {
    const ours = doc.getText("t").toJSON();
    Y.applyUpdate(doc, update);
    if (unseen === undefined) return [];
    const { ds, sv } = Y.decodeSnapshot(unseen);
    let theirs = "";
    for (let item = doc.getText("t")._start; item !== null; item = item.right)
      for (let at = 0; at < item.length; at++) {
        const id = Y.createID(item.id.client, item.id.clock + at);
        const isKnown = id.clock < (sv.get(id.client) ?? Infinity);
        if (isKnown && (!item.deleted || Y.isDeleted(ds, id))) theirs += item.content.str[at];
      }
    return [{ ours, theirs }];
  });
}

/** The pairs of changed letters that some peer has recorded as concurrent. */
function pairsIn({ peers }) {
  const onlyIn = (text, other) => text.match(/[A-Z]/g).filter((letter) => !other.includes(letter));
  const pairs = peers
    .flatMap(meetingsAt)
    .flatMap(({ ours, theirs }) =>
      onlyIn(ours, theirs).flatMap((one) =>
        onlyIn(theirs, ours).map((other) => (one < other ? one + other : other + one)),
      ),
    );
  return [...new Set<string>(pairs)].sort();
}

let nextSubscriber = UNUSED_SUBSCRIBER;

/** A session attaches with the state of `doc`, and sends these updates. */
function comeBack(peer, doc, updates, more = { answersGaps: false }) {
  const subscriber = nextSubscriber++;
  peer.inbox.push({ type: "attach", subscriber, name: "n", stateVector: Y.encodeStateVector(doc) });
  const send = (update) =>
    peer.inbox.push({ type: "edit", subscriber, update, by: USER, principal: "", mayBeState: true, ...more });
  for (const update of updates ?? [Y.encodeStateAsUpdate(doc)]) send(update);
  return send;
}

/** Changes a letter through an API, from the state of `doc`. */
function write(peer, doc, letter) {
  const basis = { kind: "state", state: encodeStateOf([Y.encodeStateAsUpdate(doc)]) };
  doc.once("update", (update) => comeBack(peer, new Y.Doc(), [update], { basis }));
  change(doc, letter);
}

describe("a tab that returns", () => {
  it("[REL80] is recorded with the insertions and deletions that it lacked, and its keystrokes are not", () => {
    const { cluster, peers, editors } = start(1);
    const tab = copyOf(editors[0]);
    change(editors[0].doc, "a");
    change(tab, "c");
    const send = comeBack(peers[0], tab, undefined, { answersGaps: true });
    tab.on("update", send);
    change(tab, "e");
    cluster.run(1);
    expect(textOf(peers[0], "n", cluster.now)).toBe("AbCdEfgh");
    expect(meetingsAt(peers[0])).toEqual([{ ours: "Abcdefgh", theirs: "abCdefgh" }]);
  });

  it("[REL80] is not recorded if it lacked nothing", () => {
    const { cluster, peers, editors } = start(1);
    change(editors[0].doc, "a");
    const tab = copyOf(editors[0]);
    change(tab, "c");
    comeBack(peers[0], tab);
    cluster.run(1);
    expect(textOf(peers[0], "n", cluster.now)).toBe("AbCdefgh");
    expect(meetingsAt(peers[0])).toEqual([]);
  });

  it("[REL80] is searched although it brings only one plain insertion", () => {
    const { cluster, peers, editors } = start(1);
    const tab = copyOf(editors[0]);
    editors[0].type("X", 1);
    cluster.run(1);
    peers[0].mark();
    tab.getText("t").insert(1, "Y");
    comeBack(peers[0], tab, [Y.encodeStateAsUpdate(tab, editors[0].stateVector())]);
    cluster.run(1);
    expect(peers[0].facts("merged")).toMatchObject([{ mayHide: true }]);
  });

  it("[REL80] may repeat the state of an earlier connection before its present one", () => {
    const { cluster, peers, editors } = start(1);
    const tab = copyOf(editors[0]);
    change(editors[0].doc, "a");
    change(tab, "c");
    const earlier = Y.encodeStateAsUpdate(tab);
    change(tab, "e");
    comeBack(peers[0], tab, [earlier, Y.encodeStateAsUpdate(tab)], { answersGaps: true });
    cluster.run(1);
    expect(pairsIn(cluster)).toEqual(["AC", "AE"]);
  });

  it("[CNF401] meets a tab that returns to another peer at the same moment", () => {
    const { cluster, peers, editors } = start(2);
    cluster.latencyMs = 20;
    for (const [at, letter] of ["a", "c"].entries()) {
      const tab = copyOf(editors[at]);
      change(tab, letter);
      comeBack(peers[at], tab);
    }
    cluster.run(100);
    expect(peers.map(meetingsAt)).toEqual([
      [{ ours: "Abcdefgh", theirs: "abCdefgh" }],
      [{ ours: "abCdefgh", theirs: "Abcdefgh" }],
    ]);
  });
});

it("[REL80] a record beyond the limit is not made", () => {
  const nothing = { clocks: new Map(), deletes: new Map() };
  const withWriters = (length) => ({
    ...nothing,
    clocks: new Map(Array.from({ length }, (_, at) => [2 ** 30 + at, 1])),
  });
  expect(unseenBy(nothing, nothing, withWriters(40_000)).length).toBeLessThanOrEqual(UNSEEN_BYTES_MAX);
  expect(unseenBy(nothing, nothing, withWriters(50_000))).toBeUndefined();
});

describe("API writes", () => {
  it("[CNF401] that cross are recorded, also several in a row", () => {
    const { cluster, peers, editors } = start(2);
    const docs = editors.map(copyOf);
    cluster.stalls = () => true;
    for (const letters of ["ac", "eg"]) {
      for (const [at, doc] of docs.entries()) write(peers[at], doc, letters[at]);
      cluster.run(1);
    }
    cluster.flow();
    cluster.run(100);
    expect(pairsIn(cluster)).toEqual(["AC", "AG", "CE", "EG"]);
  });

  it("[CNF401] are recorded if one arrives while the other is being computed", () => {
    const { cluster, peers, editors } = start(2);
    const docs = editors.map(copyOf);
    write(peers[0], docs[0], "a");
    cluster.run(100);
    write(peers[1], docs[1], "c");
    cluster.run(100);
    expect(peers.map(meetingsAt)).toEqual([[], [{ ours: "Abcdefgh", theirs: "abCdefgh" }]]);
  });

  it("[CNF401] are broadcast without a state that is too large, and a malformed state is ignored", () => {
    const { cluster, peers, editors } = start(2);
    cluster.records = true;
    const states = () => cluster.sent.flatMap(({ message }) => message.segments ?? []).map(({ state }) => state);
    cluster.alters = (message) =>
      message.type === "broadcast"
        ? { ...message, segments: message.segments.map((one) => ({ ...one, state: one.state && Uint8Array.of(9) })) }
        : message;
    write(peers[0], copyOf(editors[0]), "a");
    cluster.run(100);
    const text = editors[0].take().doc.getText("t");
    text.insert(TEXT.length, "xy".repeat(BROADCAST_STATE_BYTES_MAX));
    editors[0].doc.transact(() => {
      for (let count = BROADCAST_STATE_BYTES_MAX; count > 0; count--) text.delete(TEXT.length + 2 * count - 1, 1);
    });
    cluster.run(100);
    write(peers[0], copyOf(editors[0]), "c");
    cluster.run(100);
    expect(states().filter(Boolean)).toEqual([Uint8Array.of(9)]);
    expect(textOf(peers[1], "n", cluster.now).slice(0, 3)).toBe("AbC");
  });
});

describe("links", () => {
  it.each([0, 1])("[CNF400] record an outage at both peers (side %i dials again)", (side) => {
    const { cluster, peers, editors } = start(2);
    pause(cluster, [peers[side]], true);
    change(editors[side].doc, "a");
    change(editors[1 - side].doc, "c");
    cluster.run(5_000);
    pause(cluster, [peers[side]], false);
    cluster.until(() => cluster.equal, 60_000);
    expect(meetingsAt(peers[side])).toEqual([{ ours: "Abcdefgh", theirs: "abCdefgh" }]);
    expect(meetingsAt(peers[1 - side])).toEqual([{ ours: "abCdefgh", theirs: "Abcdefgh" }]);
  });

  /** Ends an outage, and holds back the reply that has the difference. Only the return will reach the other peer. */
  function stallReply() {
    const { cluster, peers, editors } = start(2);
    pause(cluster, [peers[0]], true);
    change(editors[0].doc, "a");
    change(editors[1].doc, "c");
    cluster.run(5_000);
    let at;
    cluster.loses = ({ to, messages }) =>
      void (messages().some(({ type }) => type === "documents") && (at ??= peers.indexOf(to)));
    cluster.stalls = () => at !== undefined;
    pause(cluster, [peers[0]], false);
    cluster.until(() => at !== undefined, 60_000);
    cluster.alters = (message) => (message.type === "broadcast" ? [] : message);
    return { cluster, asker: peers[at], doc: editors[at].doc, other: peers[1 - at] };
  }

  it("[CNF400] return no replacement without its deletion if it is made during the merge", () => {
    const { cluster, doc, other } = stallReply();
    // The reply and the edit are committed together.
    cluster.flow();
    change(doc, "e");
    cluster.run(1);
    expect(textOf(other, "n", cluster.now)).toBe("AbCdEfgh");
  });

  it("[CNF400] return no deletion whose commit has failed", () => {
    const { cluster, asker, doc, other } = stallReply();
    change(doc, "e");
    cluster.flow();
    asker.store.failNext("full", 1);
    cluster.run(1);
    expect(textOf(other, "n", cluster.now)).toBe("AbCdefgh");
  });

  const SCENES = [3, 4].flatMap((sites) => [0, 5, 40].flatMap((ms) => [1, 2, 3].map((seed) => [sites, ms, seed])));

  it.each(SCENES)(
    "[CNF400] record every pair of %i sites that reconnect at once (%i ms, seed %i)",
    (sites, ms, seed) => {
      const { cluster, peers, editors } = start(sites, seed);
      cluster.latencyMs = ms;
      pause(cluster, peers, true);
      cluster.run(1_000);
      const letters = ["a", "c", "e", "g"].slice(0, sites);
      for (const [at, { doc }] of editors.entries()) change(doc, letters[at]);
      cluster.run(5_000);
      pause(cluster, peers, false);
      cluster.until(() => cluster.equal, 60_000);
      const pairs = letters.flatMap((one, at) => letters.slice(at + 1).map((other) => (one + other).toUpperCase()));
      expect(pairsIn(cluster)).toEqual(pairs);
      // No peer gets the deletion of a letter without its replacement.
      for (const { ours, theirs } of peers.flatMap(meetingsAt))
        expect([ours.toLowerCase(), theirs.toLowerCase()]).toEqual([TEXT, TEXT]);
    },
  );

  it("[CNF400] record two sites that answer one request of their hub, although neither lacked anything", () => {
    const star = { dials: (earlier) => earlier.slice(0, 1), config: { repairPushBytesMax: 0 } };
    const { cluster, peers, editors } = start(3, 1, star);
    pause(cluster, [peers[0]], true);
    change(editors[1].doc, "a");
    change(editors[2].doc, "c");
    cluster.run(5_000);
    const held = new Set();
    cluster.loses = ({ from, messages }) =>
      void (messages().some(({ type }) => type === "documents") && held.add(from));
    cluster.stalls = (from) => held.has(from);
    pause(cluster, [peers[0]], false);
    cluster.until(() => held.size === 2, 60_000);
    cluster.flow();
    cluster.until(() => cluster.equal, 60_000);
    expect(pairsIn(cluster)).toEqual(["AC"]);
  });

  it("[CNF400] do not pass on a site's deletion without its replacement", () => {
    const { cluster, peers, editors } = start(3, 1, { dials: (earlier) => earlier.slice(-1) });
    const [first, middle, last] = peers;
    pause(cluster, [middle], true);
    change(editors[0].doc, "a");
    change(editors[1].doc, "c");
    cluster.run(5_000);
    // The last peer has its link, but no round yet.
    cluster.loses = ({ from, to, messages }) =>
      [from, to].includes(last) && messages().some(({ type }) => type === "nodes-ask");
    cluster.stalls = (from) => from === first;
    pause(cluster, [middle], false);
    cluster.until(() => last.facts("link-up").length > 0, 60_000);
    cluster.flow();
    cluster.until(() => textOf(middle, "n", cluster.now) === "AbCdefgh", 60_000);
    cluster.run(10);
    expect(textOf(last, "n", cluster.now)).toBe(TEXT);
    cluster.loses = () => false;
    cluster.until(() => cluster.equal, 120_000);
  });

  it("[CNF402] record nothing about connected editors, even if a round brings their keystrokes", () => {
    const { cluster, peers, editors } = start(2);
    cluster.records = true;
    cluster.alters = (message) => (message.type === "broadcast" ? [] : message);
    change(editors[0].doc, "a");
    change(editors[1].doc, "c");
    cluster.run(1);
    cluster.until(() => cluster.equal, 120_000);
    expect(peers.flatMap(segmentsOf).filter(({ source }) => source === "repair")).toHaveLength(2);
    cluster.alters = undefined;
    cluster.latencyMs = 20;
    change(editors[0].take().doc, "e");
    change(editors[1].take().doc, "g");
    cluster.run(100);
    expect(peers.map((peer) => textOf(peer, "n", cluster.now))).toEqual(["AbCdEfGh", "AbCdEfGh"]);
    expect(peers.flatMap(meetingsAt)).toEqual([]);
    expect(cluster.sent.flatMap(({ message }) => message.segments ?? []).filter(({ state }) => state)).toEqual([]);
  });
});
