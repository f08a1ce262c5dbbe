/**
 * Cuts the connection at 1,000 random bytes of its traffic, and compares every "saved" with the peer's database. The
 * seed fixes the edits and the cuts, but not how the network interleaves them. A plain `npm test` makes 100 cuts.
 */
import { randomUUID } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as prng from "lib0/prng";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import type { Peer } from "@yarrow/core/src/api/peer.ts";
import { LONG, seeds } from "@yarrow/testing/rounds";
import type { ClientDocument } from "../../src/index.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { TRANSPORTS, Wire, startClient, storedText, textOf, useTransport } from "../clients.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";

useIndexedDb();

const SEEDS = seeds(10);
const CUTS_PER_SEED = 100;
/** One in this many cuts waits for the page to be saved, unless the edits themselves reach it. */
const PATIENT_EVERY = 4;

function edit({ doc }: ClientDocument, random: prng.PRNG): void {
  const text = doc.getText("body");
  if (text.length > 0 && prng.bool(random)) text.delete(prng.int32(random, 0, text.length - 1), 1);
  else text.insert(prng.int32(random, 0, text.length), prng.word(random, 1, 4));
}

/** Whether the peer's committed state has all insertions and deletions of a snapshot. */
async function isStored(peer: Peer, { sv, ds }: Y.Snapshot): Promise<boolean> {
  const stored = new Y.Doc();
  const detail = await peer.show("note");
  if (detail) Y.applyUpdate(stored, detail.update);
  const held = Y.snapshot(stored);
  const hasInsertions = [...sv].every(([client, clock]) => clock <= (held.sv.get(client) ?? 0));
  return hasInsertions && Y.equalDeleteSets(held.ds, Y.mergeDeleteSets([held.ds, ds]));
}

describe.each(TRANSPORTS)("over %s", (transport) => {
  useTransport(transport);

  it.each(SEEDS)("[WEB1] `saved` is never shown for an edit that the peer lacks, with seed %i", LONG, async (seed) => {
    const random = prng.create(seed);
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    const offline = randomUUID();
    /** The content at the last moment when the page showed "saved". Content only grows, so it includes earlier claims. */
    let claimed = Y.emptySnapshot;
    const look = (note: ClientDocument) => {
      if (note.state.saved) claimed = Y.snapshot(note.doc);
    };
    const load = async () => {
      const client = startClient({ peers: [wire.url], offline });
      const note = client.open("note");
      note.subscribe(() => look(note));
      note.doc.on("update", () => look(note));
      await until(() => note.state.storage === "ready");
      return { client, note };
    };
    let page = await load();
    // This tab has no peer, so its edits can only be saved through the page.
    const tab = startClient({ peers: [], offline }).open("note");
    const seen = { saved: 0, lacking: 0 };

    for (let cut = 0; cut < CUTS_PER_SEED; cut++) {
      // The handshake grows with the document, so both it and the edits after it are cut.
      let budget = prng.int32(random, 1, (transport === "http" ? 8_000 : 2_500) + 40 * cut);
      wire.allow = (bytes) => {
        const allowed = Math.min(bytes, budget);
        budget -= allowed;
        if (budget === 0) wire.mode = "down";
        return allowed;
      };
      wire.mode = "up";
      page.note.reconnect();
      const typing = prng.create(prng.uint32(random, 0, 2 ** 31));
      const edits = prng.int32(random, 0, 6);
      // With a slow disk, the filler would use up every budget before the first acknowledgement.
      const mayFill = () => page.note.provider.synced && (cut % PATIENT_EVERY > 0 || page.note.state.saved);
      for (let made = 0; wire.mode === "up";) {
        await nextTurn();
        if (prng.int32(typing, 0, 3) > 0) continue;
        if (made < edits && (page.note.provider.synced || prng.int32(typing, 0, 20) === 0)) {
          edit(prng.int32(typing, 0, 3) === 0 ? tab : page.note, typing);
          made++;
        } else if (mayFill()) page.note.provider.awareness.setLocalState({ filler: "x".repeat(100) });
      }
      // Reconnecting drops whatever the page has not read yet.
      if (prng.bool(random)) await until(() => page.note.state.connection !== "connected");
      if (prng.bool(random)) edit(prng.bool(random) ? tab : page.note, typing);
      if (prng.int32(random, 0, 9) === 0) {
        page.client.close();
        page = await load();
      }
      look(page.note);
      expect(await isStored(peer, claimed), `cut ${cut}`).toBe(true);
      if (page.note.state.saved) seen.saved++;
      else if (!(await isStored(peer, Y.snapshot(page.note.doc)))) seen.lacking++;
    }

    // Both outcomes must occur, or the comparison above proves nothing.
    expect(Math.min(seen.saved, seen.lacking), JSON.stringify(seen)).toBeGreaterThan(0);
    wire.allow = (bytes) => bytes;
    wire.mode = "up";
    page.note.reconnect();
    await until(() => textOf(tab).toJSON() === textOf(page.note).toJSON() && page.note.state.saved);
    expect(await storedText(peer)).toBe(textOf(page.note).toJSON());
  });
});
