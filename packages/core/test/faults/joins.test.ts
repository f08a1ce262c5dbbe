/** Random pages whose words several sides change at once. `TEST_SEEDS="$(seq 20)"` selects the seeds. */
import { expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { connect } from "@yarrow/client";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { WAYS, create, makeChange, randomPage, type } from "./joins.ts";
import { Run } from "./run.ts";
import { waitUntil } from "./sites.ts";

const PAGES = 24;
const SEEDS = process.env.TEST_SEEDS?.trim().split(/\s+/).map(Number) ?? seeds(1);

/** A tab types while it is offline, and returns. */
async function offline({ doc, provider }, peer, page) {
  await waitUntil("the tab has the page", () => provider.synced);
  provider.disconnect();
  return async (words) => {
    type(doc, page, words);
    provider.connect();
    await waitUntil("the peer has the tab's edits", async () => {
      const stored = new Y.Doc();
      Y.applyUpdate(stored, (await peer.show(page.name)).update);
      return provider.synced && Y.equalSnapshots(Y.snapshot(stored), Y.snapshot(doc));
    });
  };
}

const TABS = {
  stock(peer, page) {
    const provider = new WebsocketProvider(peer.url, page.name, new Y.Doc(), {
      WebSocketPolyfill: WebSocket,
      disableBc: true,
    });
    onTestFinished(() => provider.destroy());
    return offline({ doc: provider.doc, provider }, peer, page);
  },
  client(peer, page) {
    const client = connect({ peers: [peer.url] });
    onTestFinished(() => client.close());
    return offline(client.open(page.name), peer, page);
  },
};

const LATE = [WAYS.write, WAYS.import, TABS.stock, TABS.client];
const SCENES = [
  { scene: "two sites reconnect", places: [0, 1], cut: [1], ways: [...LATE, WAYS.editor] },
  { scene: "three sites reconnect at once", places: [0, 1, 2], cut: [0, 1, 2], ways: [...LATE, WAYS.editor] },
  { scene: "late changes cross on working links", places: [0, 1, 2], cut: [], ways: LATE },
  { scene: "late changes meet at one peer", places: [0, 0], cut: [], ways: LATE },
  {
    scene: "the links of a site hang",
    places: [0, 1],
    cut: [],
    hangs: "both",
    ways: [WAYS.editor, WAYS.editor, ...LATE],
  },
];

it.for(SEEDS.flatMap((seed) => SCENES.map((scene) => ({ ...scene, seed }))))(
  "[FLT1] [CNF400] [CNF401] a word is one side's or is listed when $scene (seed $seed)",
  LONG,
  async ({ places, cut, hangs, ways, seed }) => {
    // Such a seed has neither spaces, an application nor an archive.
    const run = new Run(30 * seed + 1);
    const { sites, random, ledger } = run;
    // Each provider listens for the end of the process.
    const listenersMax = process.getMaxListeners();
    process.setMaxListeners(0);
    onTestFinished(() => void process.setMaxListeners(listenersMax));
    const steps = async () => {
      for (let index = 0; index < PAGES; index++) {
        const page = randomPage(`pages/${index}`, random, places.length, index % 3 > 0);
        ledger.contested.push(page);
        await create(sites.all[0].peer, page);
      }
      await sites.settle();
      for (const at of cut) await sites.cut(sites.all[at]);
      const sides = [];
      for (const page of ledger.contested) {
        const own = [];
        for (const [side, at] of random.shuffled(places).entries()) {
          const way = random.pick(ways);
          run.note(`${page.name}: side ${side} is ${way.name} at ${sites.all[at].label}`);
          own.push([page, side, await way(sites.all[at].peer, page)]);
        }
        sides.push(own);
      }
      const change = async () => {
        for (const own of sides) await Promise.all(own.map((side) => makeChange(...side)));
      };
      await (hangs ? sites.hang(sites.all[1], hangs, change) : change());
      for (const page of ledger.contested) page.isDone = true;
      await Promise.all(cut.map((at) => sites.connect(sites.all[at])));
    };
    const replay = `TEST_SEEDS=${seed} vitest run packages/core/test/faults/joins.test.ts`;
    await expect(run.verify(steps, replay)).resolves.toBeUndefined();
    expect(ledger.contested.filter(({ wasListed }) => wasListed).length).toBeGreaterThan(PAGES / 8);
  },
);

it("[FLT1] [CNF34] [CNF400] a promoted follower lists the words of two writers that have met only there", async () => {
  const run = new Run(1);
  const { sites, ledger } = run;
  const [follower, here, there] = sites.all;
  const words = ["give", "10", "daily"];
  const wanted = ["15", "20"].map((dose) => words.with(1, dose));
  const page = { name: "dose", options: { format: "text", root: "text" }, words, wanted, written: [], isDone: true };
  const steps = async () => {
    ledger.contested.push(page);
    await create(here.peer, page);
    await follower.peer.setRole("follower");
    await sites.settle();
    await sites.cut(there);
    for (const [side, { peer }] of [here, there].entries()) await makeChange(page, side, WAYS.editor(peer, page));
    const hasShown = (word) => async () => (await follower.peer.read(page.name, page.options)).content.includes(word);
    await waitUntil("the follower has one side", hasShown("15"));
    await sites.cut(here);
    await sites.connect(there);
    await waitUntil("the follower has both sides", hasShown("25"));
  };
  await expect(run.verify(steps, "vitest run packages/core/test/faults/joins.test.ts")).resolves.toBeUndefined();
  expect(page.wasListed).toBe(true);
});
