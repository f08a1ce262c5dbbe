/** The rows of the table of lines for records, lists, files and `createFetch`. Every client has short tokens. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { StaleEdits } from "@yarrow/core/src/features/lineage/stale-edits.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { collection } from "../../src/collection.ts";
import { StoredDocuments } from "../../src/ended/documents.ts";
import { createFetch } from "../../src/extras.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { startClient } from "../clients.ts";
import { BODY_PART_BYTES } from "../../src/wire/collection-limits.ts";
import { LINES, SLOW, TOKEN_MS, noise, startRow, tokenFor, watchDrops } from "./table.ts";

const realSetTimeout = setTimeout;
const REAL_WAIT_MS_MAX = 1_000;
const RECORD_BYTES = 3_600;
/** Records travel in Base64. */
const ENCODED_BYTES = (RECORD_BYTES * 4) / 3;

const textOf = (bytes: number) => Buffer.from(noise(bytes)).toString("base64").slice(0, bytes);
const namesOf = (count: number) => Array.from({ length: count }, (_, index) => `pumps/${index}`);

const create = (peer, name: string) => peer.writeRecords([{ name, value: {} }]);

/** Also stops the clock while the peer works on a request, because its disk and its threads take real time. */
async function startPatientRow() {
  const row = await startRow();
  const exchanges = [];
  const add = (exchange) => exchanges.push(exchange);
  subscribe("http.server.request.start", add);
  onTestFinished(() => void unsubscribe("http.server.request.start", add));
  const until = (condition, limitMs?: number) =>
    row.until(async () => {
      await untilInRealTime(() => !exchanges.some(isWorking));
      return condition();
    }, limitMs);
  async function finish(pending) {
    let hasEnded = false;
    pending.finally(() => (hasEnded = true)).catch(() => {});
    await until(() => hasEnded);
    return pending;
  }
  return { ...row, until, finish };
}

function isWorking({ request, response }): boolean {
  if (response.writableEnded || response.destroyed || response.writableNeedDrain) return false;
  // A body that the peer has not read yet waits for its disk, and not for the line.
  if (!request.complete) return request.readableLength > 0;
  const isHeldPoll = /waitMs=[1-9]/.test(request.url);
  return !isHeldPoll;
}

/** It gives up after a while, because the peer may be waiting for a timer of the fake clock. */
async function untilInRealTime(condition): Promise<void> {
  for (let ms = 0; ms < REAL_WAIT_MS_MAX && !condition(); ms++)
    await new Promise((resolve) => realSetTimeout(resolve, 1));
}

async function startLoaded(options) {
  const row = await startPatientRow();
  const { line, client } = await row.device(options);
  const pumps = collection(client, "pumps/");
  await row.until(() => pumps.state.connection === "connected");
  const write = (names) => names.forEach((name) => void pumps.patch(name, { text: textOf(RECORD_BYTES) }));
  return { ...row, line, pumps, write };
}

async function startWithNote(options) {
  const row = await startPatientRow();
  await create(row.peer, "note");
  return { ...row, ...(await row.device(options)) };
}

/** The built-in timeout does not follow the fake clock. */
function fakeTimeoutSignals(): void {
  vi.spyOn(AbortSignal, "timeout").mockImplementation((delayMs) => {
    const abort = new AbortController();
    setTimeout(() => abort.abort(), delayMs);
    return abort.signal;
  });
}

describe.each(sweep(LINES))("on a $name line", (options) => {
  /** The line needs longer for this than a token lasts. */
  const bytes = (options.kbits / 8) * 1.25 * TOKEN_MS;
  // More records would only cost time, so they outlast a token only at 64 kbit/s.
  const names = namesOf(75);

  it("[COL350] records are saved without an error, and cross once", LONG, async () => {
    const { peer, line, pumps, write, until } = await startLoaded(options);
    const drops = watchDrops(pumps);
    write(names);
    await until(() => pumps.state.records.length === names.length && pumps.state.saved);
    expect(peer.documents()).toHaveLength(names.length);
    // The part during which a token ends is sent again.
    expect(line.up.bytes).toBeLessThan(1.15 * names.length * ENCODED_BYTES + BODY_PART_BYTES);
    expect(drops).toEqual([]);
  });

  it("[WEB350] a collection loads", LONG, async () => {
    const { peer, device, until } = await startPatientRow();
    await peer.writeRecords(names.map((name) => ({ name, value: { text: textOf(RECORD_BYTES) } })));
    const { line, client } = await device(options);
    const pumps = collection(client, "pumps/");
    await until(() => pumps.state.loaded);
    expect(pumps.state.records).toHaveLength(names.length);
    expect(line.down.bytes).toBeLessThan(1.2 * names.length * ENCODED_BYTES);
  });

  it("[WEB351] a list loads, and follows changes with new tokens", LONG, async () => {
    const { peer, device, pass, until } = await startPatientRow();
    await peer.writeRecords(namesOf(300).map((name) => ({ name, value: {} })));
    const list = (await device(options)).client.list("pumps/");
    await until(() => list.state.documents.length === 300);
    await pass(TOKEN_MS);
    await create(peer, "pumps/new");
    await until(() => list.state.documents.length === 301);
    expect(list.state.connection).toBe("connected");
  });

  it("[WEB350] a file is uploaded, and crosses once", LONG, async () => {
    const { peer, line, client, finish } = await startWithNote(options);
    addFile(client, "note", new Blob([noise(bytes)]));
    await finish(uploads(client).saved());
    expect(await peer.files("note")).toMatchObject([{ bytes }]);
    expect(line.up.bytes).toBeLessThan(1.2 * bytes);
  });

  it("[WEB350] a file is downloaded, and crosses once", LONG, async () => {
    const { peer, line, client, finish } = await startWithNote(options);
    const near = startClient({ peers: [peer.url], token: () => tokenFor() });
    const id = addFile(near, "note", new Blob([noise(bytes)]));
    await finish(uploads(near).saved());
    const url = await finish(fileUrl(client, "note", id));
    expect((await (await fetch(url)).blob()).size).toBe(bytes);
    expect(line.down.bytes).toBeLessThan(1.2 * bytes);
  });

  it("[WEB13] createFetch is answered, also after its token has expired", async () => {
    const { client, pass, finish } = await startWithNote(options);
    fakeTimeoutSignals();
    const api = createFetch(client);
    expect((await finish(api("/documents"))).status).toBe(200);
    await pass(TOKEN_MS);
    expect((await finish(api("/documents"))).status).toBe(200);
  });
});

describe("with an offline store", () => {
  useIndexedDb();

  it("[WEB350] the copy of a deleted document is handed over, however long that takes", LONG, async () => {
    const { peer, device, until, finish } = await startPatientRow();
    await create(peer, "note");
    const offline = crypto.randomUUID();
    const earlier = startClient({ peers: [peer.url], token: () => tokenFor(), offline });
    const note = earlier.open("note");
    await until(() => note.state.loaded);
    note.provider.disconnect();
    note.doc.getMap().set("unsent", noise(60_000));
    await until(() => note.state.storage === "ready");
    earlier.close();
    await peer.delete("note");
    const { client } = await device({ ...SLOW, kbits: 12 }, { offline, token: tokenFor(3_600_000) });
    // Otherwise the client would send the copy at its start, and not the check.
    client.hasOutbox = true;
    const [copy] = await finish(new StoredDocuments(client).copies(new Map([["note", "deleted"]])));
    const take = vi.spyOn(StaleEdits.prototype, "take");
    const removed = copy.remove();
    await Promise.race([removed, until(() => take.mock.results.at(-1)?.value)]);
    await finish(removed);
    expect(await peer.conflicts()).toMatchObject([{ name: "note" }]);
  });
});

describe("on a line that dies", () => {
  it("[COL350] a write fails within its timeout, and later continues with its part", LONG, async () => {
    const { peer, line, pumps, write, until } = await startLoaded(SLOW);
    write(namesOf(40));
    await until(() => line.up.bytes > 30 * ENCODED_BYTES);
    line.isDead = true;
    await until(() => pumps.state.connection === "offline", 15_500);
    line.isDead = false;
    await until(() => pumps.state.saved);
    expect(peer.documents()).toHaveLength(40);
    expect(line.up.bytes).toBeLessThan(50 * ENCODED_BYTES);
  });

  it("[WEB350] a list notices it within a poll, and recovers", async () => {
    const { line, client, until } = await startWithNote(SLOW);
    const list = client.list("");
    await until(() => list.state.connection === "connected");
    line.isDead = true;
    await until(() => list.state.connection === "offline", 13_500);
    line.isDead = false;
    await until(() => list.state.connection === "connected");
    expect(list.state.documents).toMatchObject([{ name: "note" }]);
  });

  it("[WEB350] an upload fails within its timeout, and later resumes", LONG, async () => {
    const { peer, line, client, until, finish } = await startWithNote(SLOW);
    addFile(client, "note", new Blob([noise(300_000)]));
    await until(() => line.up.bytes > 200_000);
    line.isDead = true;
    await until(() => uploads(client).state.pending[0].error, 13_500);
    line.isDead = false;
    await finish(uploads(client).saved());
    expect(await peer.files("note")).toMatchObject([{ bytes: 300_000 }]);
    expect(line.up.bytes).toBeLessThan(1.3 * 300_000);
  });

  it("[WEB13] createFetch fails after its readiness check, and sends nothing else", async () => {
    const { line, client, until } = await startWithNote(SLOW);
    fakeTimeoutSignals();
    line.isDead = true;
    let error;
    createFetch(client)("/documents/note", { method: "DELETE" }).catch((failure) => (error = failure));
    await until(() => error, 6_500);
    expect([error.code, line.requests]).toEqual(["unavailable", ["HEAD /readyz"]]);
  });
});
