/** Three peers without links between them. The test carries each document, over a real link of its own. */
import { isAlive, toHex } from "@yarrow/protocol";
import { compactUpdates } from "@yarrow/replica";
import { vi } from "vitest";
import * as Y from "yjs";
import { readAlive } from "../../src/documents/reader.ts";
import { fenceOf, listAll } from "../../src/companions/records.ts";
import { SqliteStore } from "../../src/store/sqlite-store.ts";
import { RawClient, helloOf } from "../raw-clients.ts";
import { Sites, waitUntil } from "./sites.ts";

export class Courier extends Sites {
  /** Each peer calls this once as it starts, which gives the test its store. */
  readonly #starts = vi.spyOn(SqliteStore.prototype, "eraseUnerased");
  #sequence = 0;

  constructor() {
    super({ options: { peers: [], durability: "normal" }, onStart: () => {} });
  }

  /** Nothing travels by itself, so `settle` waits only for each peer's own work. */
  areEqual() {
    return true;
  }

  /** The stored documents of a site by name, with the hidden ones. Those that are as in `known` are not read again. */
  #read(site, known = new Map()) {
    const store = this.#starts.mock.contexts.findLast(({ folder }) => folder === site.folder);
    const stateOf = (row) => {
      const { name, incarnation } = row;
      const digest = `${incarnation} ${toHex(row.fingerprint)} ${Buffer.from(row.fence).toString("base64")}`;
      if (known.get(name)?.digest === digest) return known.get(name);
      const alive = isAlive(incarnation) ? readAlive(store, name) : undefined;
      const update = alive && compactUpdates(alive.parts(), alive.deleteSet(), { keepDeleted: false });
      return { name, incarnation, fence: [...fenceOf(row)], update, digest };
    };
    return new Map(listAll(store, "").map((row) => [row.name, stateOf(row)]));
  }

  /** What a site has pushed since it was last read. An edit travels without the fence and the earlier content. */
  takeChanges(site) {
    const before = site.states;
    site.states = this.#read(site, before);
    return [...site.states.values()].flatMap((state) => {
      const old = before.get(state.name);
      if (old === state) return [];
      if (old?.incarnation !== state.incarnation || old.fence.length < state.fence.length) return state;
      return { ...state, fence: [], update: Y.diffUpdate(state.update, Y.encodeStateVectorFromUpdate(old.update)) };
    });
  }

  /** Resolves when the site has committed the documents, or has stopped. */
  async deliver(site, states, stop?) {
    if (states.length === 0) return;
    const link = await RawClient.link(site.peer.url);
    const processId = String(++this.#sequence).padStart(16, "0");
    link.say(helloOf(site.peer.status().clusterId, { processId }));
    const heard = (wanted) =>
      waitUntil(
        `${site.label} says ${wanted}`,
        () => site.isStopped || link.messages.some(({ type }) => type === wanted),
      );
    await heard("neighbour");
    // The peer has stored its new neighbour by now, so the documents are in the next commit.
    Object.assign(site, stop);
    const broadcasts = states.map(({ name, incarnation, fence, update }, index) => ({
      ...{ type: "broadcast", origin: processId, sequence: index + 1, ageMs: 0, ordinal: 0 },
      ...{ name, incarnation, fence, segments: update ? [{ principal: "", update }] : [] },
    }));
    while (broadcasts.length > 0) link.say(...broadcasts.splice(0, 200));
    link.say({ type: "ping", sequence: 1 });
    await heard("pong");
    link.close();
    await link.closed;
  }

  /** Each document that one site could give to another. */
  differences() {
    for (const site of this.all) site.states = this.#read(site, site.states);
    const lacks = ({ states }, { name, incarnation, digest }) =>
      states.get(name)?.digest !== digest && (states.get(name)?.incarnation ?? 0) <= incarnation;
    return this.all.flatMap((from) =>
      [...from.states.values()].flatMap((state) =>
        this.all.filter((to) => lacks(to, state)).map((to) => ({ to, ...state })),
      ),
    );
  }

  async exchange(differences, stops = new Map()) {
    await Promise.all(
      [...Map.groupBy(differences, ({ to }) => to)].map(([to, states]) => this.deliver(to, states, stops.get(to))),
    );
    await this.settle();
  }

  async heal() {
    const exchangeAll = async () => {
      const differences = this.differences();
      await this.exchange(differences);
      return differences.length === 0 && this.differences().length === 0;
    };
    do {
      await waitUntil("the sites are equal", exchangeAll);
      await this.settle({ isFinal: true });
    } while (this.differences().length > 0);
  }
}
