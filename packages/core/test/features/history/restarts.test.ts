/** Random changes at two real peers, after which every recorded time must read as the peer served it then. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { createRandom, editRandomly, visibleContent } from "@yarrow/replica/test/document/random-edits.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../../peers.ts";

const NAMES = ["a", "b", "c"];
const CYCLE = ["edit", "edit", "edit", "revert", "edit", "compact", "edit", "delete", "edit", "restart"];

function summaryOf(document) {
  if (document?.state !== "alive") return document?.state ?? "absent";
  const doc = new Y.Doc();
  Y.applyUpdate(doc, document.update);
  return { digest: document.contentDigest, fingerprint: document.fingerprint, content: visibleContent(doc) };
}

/** Returns a time at which the peer served its present state, and at which nothing else can arrive any more. */
async function record(peer) {
  const arrivals = peer.documents({ deleted: true }).map(({ changedAt }) => changedAt.getTime());
  const atMs = Math.max(Date.now(), ...arrivals);
  const served = await Promise.all(NAMES.map(async (name) => summaryOf(await peer.show(name))));
  await until(() => Date.now() > atMs + 1);
  return { atMs, served };
}

it.each(seeds(4))(
  "[HIS2, HIS8] history and reverts are exact across compactions and restarts, seed %i",
  LONG,
  async (seed) => {
    const random = createRandom(seed);
    const other = await startPeer({ cluster: "test" });
    const limits = { compactTailBytes: 1_024 };
    const options = { data: temporaryFolder(), cluster: "test", peers: [other.url], limits };
    let peer = await startPeer(options);
    const records = [];
    const actions = {
      edit: async (name) => {
        await using handle = await random.pick([peer, other]).open(name);
        for (let edits = 0; edits < 5; edits++) handle.doc.transact(() => editRandomly(handle.doc, random));
        await handle.saved();
      },
      revert: async () => {
        const { atMs, served } = random.pick(records.filter((one) => one.served.some(({ content }) => content)));
        const index = served.findIndex(({ content }) => content);
        await peer.revert(NAMES[index], atMs);
        expect(summaryOf(await peer.show(NAMES[index])).content).toEqual(served[index].content);
      },
      compact: () => peer.compact(),
      delete: (name) => peer.delete(name),
      restart: async () => {
        await peer.close();
        peer = await startPeer(options);
      },
    };
    for (const action of [...CYCLE, ...CYCLE, ...CYCLE]) {
      await actions[action](random.pick(NAMES));
      await until(() => rootsEqual([peer, other]));
      records.push(await record(peer));
    }
    for (const { atMs, served } of records) {
      const past = await Promise.all(NAMES.map((name) => peer.at(atMs).open(name)));
      expect([past.map(summaryOf), past.every(({ whole }) => whole)]).toEqual([served, true]);
      const listed = (await peer.at(atMs).documents()).map(({ name }) => name);
      expect(listed).toEqual(NAMES.filter((_, index) => typeof served[index] === "object"));
    }
  },
);
