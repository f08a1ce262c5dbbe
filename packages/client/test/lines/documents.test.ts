/** The documents' rows of the table of lines. Every client has short tokens. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { Channel } from "@yarrow/core/src/sessions/channel.ts";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { TRANSPORTS, startClient, textOf } from "../clients.ts";
import { loadPrevious } from "../previous-release.ts";
import { Line } from "./line.ts";
import { LINES_AND_TRANSPORTS, SLOW, TOKEN_MS, noise, startRow, storePicture, tokenFor, watchDrops } from "./table.ts";

const HOUR_MS = 3_600_000;

const paste = (note, bytes: number) => note.doc.getMap().set("picture", noise(bytes));
const isConnected = ({ state }) => state.connection === "connected";

async function startConnected(lineOptions, options = {}) {
  const row = await startRow();
  const { line, client } = await row.device(lineOptions, options);
  const note = client.open("note");
  await row.until(() => isConnected(note));
  return { ...row, line, client, note, drops: watchDrops(note) };
}

describe.each(sweep(LINES_AND_TRANSPORTS))("on a $name line, over $transport", (options) => {
  /** The line needs longer for this than a token lasts. */
  const bytes = (options.kbits / 8) * 1.25 * TOKEN_MS;

  it("[LINE340] [AUT340] a large document opens, and crosses once", async () => {
    const { peer, device, until } = await startRow();
    await storePicture(peer, "note", bytes);
    const { line, client } = await device(options);
    const note = client.open("note");
    await until(() => note.state.loaded);
    expect(note.doc.getMap().get("picture")).toHaveLength(bytes);
    expect(note.state.transport).toBe(options.transport);
    expect(line.down.bytes).toBeLessThan(1.2 * bytes);
  });

  it("[LINE340] [AUT340] a paste after a pause is saved, and crosses once", LONG, async () => {
    const { peer, line, note, drops, pass, until } = await startConnected(options);
    await pass(7_000);
    paste(note, bytes);
    await until(() => peer.show("note"));
    expect(line.up.bytes).toBeLessThan(1.2 * bytes);
    await until(() => note.state.saved);
    expect(drops).toEqual([]);
  });

  it("[LINE340] twenty documents open together, and cross once", LONG, async () => {
    const { peer, device, until } = await startRow();
    const names = Array.from({ length: 20 }, (_, index) => `note-${index}`);
    for (const name of names) await storePicture(peer, name, bytes / names.length);
    const { line, client } = await device(options);
    const notes = names.map((name) => client.open(name));
    await until(() => notes.every(({ state }) => state.loaded));
    expect(line.down.bytes).toBeLessThan(1.2 * bytes);
  });
});

describe.each(sweep(TRANSPORTS))("over %s", (transport) => {
  const options = { ...SLOW, transport };

  it("[WEB90] a line that dies during a paste is noticed after 3 s, and the paste is saved later", async () => {
    const { line, note, pass, until } = await startConnected(options);
    paste(note, 60_000);
    await pass(5_000);
    line.isDead = true;
    expect(await until(() => !isConnected(note))).toBeLessThanOrEqual(3_500);
    line.isDead = false;
    await until(() => note.state.saved);
  });

  it("[REL30] a document that congests its session for minutes opens", LONG, async () => {
    const { peer, device, until } = await startRow();
    await storePicture(peer, "note", 3_000_000);
    const { line, client } = await device({ ...options, kbits: 256 });
    const note = client.open("note");
    await until(() => note.state.loaded);
    expect(line.down.bytes).toBeLessThan(1.2 * 3_000_000);
  });

  it("[LINE340] the client of the previous release stays connected during a paste and its echo", LONG, async () => {
    const { peer, until } = await startRow();
    const line = await Line.to(peer, options);
    const client = loadPrevious().connect({ peers: [line.url], token: tokenFor(HOUR_MS) });
    onTestFinished(() => client.close());
    const note = client.open("note");
    await until(() => isConnected(note));
    const drops = watchDrops(note);
    paste(note, 100_000);
    await until(() => note.state.saved);
    expect(drops).toEqual([]);
  });

  it("[WEB340] a peer that needs 5 s to connect is reached by the first attempt, although the next peer is dead", async () => {
    const { peer, until } = await startRow();
    // HTTP is tried only after 1.5 s.
    const handshakeTrips = transport === "http" ? 3 : 4;
    const distant = await Line.to(peer, { kbits: 256, roundTripMs: 1_000, handshakeTrips, transport });
    const dead = await Line.to(peer, options);
    dead.isDead = true;
    const note = startClient({ peers: [distant.url, dead.url], token: () => tokenFor() }).open("note");
    expect(await until(() => dead.connections > 0)).toBeLessThanOrEqual(4_000);
    await until(() => isConnected(note));
    const attempts = distant.requests.filter((request) => (transport === "http" ? /receive=0$/ : /^GET/).test(request));
    expect([note.state.peer, attempts.length]).toEqual([distant.url, 1]);
  });
});

describe("a token with fewer rights", () => {
  /** The token is asked for a third of its life before its end, and the paste begins a little earlier. */
  async function pasteBeforeRenewal(bytes: number) {
    let issued = 0;
    const token = () => (issued++ === 0 ? tokenFor(30_000) : tokenFor(HOUR_MS, "read"));
    const { peer, note, drops, pass, until } = await startConnected(SLOW, { token });
    await pass(18_000);
    paste(note, bytes);
    await until(() => note.state.readOnly);
    await pass(bytes / 4);
    return { note, drops, isStored: (await peer.show("note")) !== undefined };
  }

  it("[AUT340] waits for the edits before it, if they arrive within the grant", async () => {
    const { note, drops, isStored } = await pasteBeforeRenewal(60_000);
    expect({ drops, isStored, saved: note.state.saved }).toEqual({ drops: [], isStored: true, saved: true });
  });

  it("[AUT340] overtakes edits that do not, which stay on the device", LONG, async () => {
    const { note, drops, isStored } = await pasteBeforeRenewal(150_000);
    expect({ drops, isStored, saved: note.state.saved }).toEqual({ drops: [], isStored: false, saved: false });
    expect(note.doc.getMap().get("picture")).toHaveLength(150_000);
  });
});

it("[LINE341] a document that hangs is noticed after about 30 s while another one is transferred", LONG, async () => {
  const { write } = Channel.prototype;
  vi.spyOn(Channel.prototype, "write").mockImplementation(function (frame) {
    if (this.path !== "hangs") write.call(this, frame);
  });
  const { client, note, drops, until } = await startConnected(SLOW, { token: tokenFor(HOUR_MS) });
  paste(note, 500_000);
  const hanging = client.open("hangs");
  await until(() => hanging.state.error, 33_000);
  expect([hanging.state.error.message, drops]).toEqual([expect.stringContaining("timeout"), []]);
});

it("[LINE341] a document that is closed right after a paste still sends it", async () => {
  const { peer, client, note, until } = await startConnected(SLOW);
  textOf(note).insert(0, "a".repeat(50_000));
  client.close();
  await until(() => peer.show("note"));
  expect((await peer.show("note")).roots.body.value).toHaveLength(50_000);
});

it("[WEB340] a connection that is slow to open is given up with its document", async () => {
  const { device, pass, until } = await startRow();
  const { line, client } = await device(SLOW);
  line.isDead = true;
  const note = client.open("note");
  await until(() => note.state.error);
  client.close();
  const requests = [...line.requests];
  await pass(20_000);
  expect(line.requests).toEqual(requests);
});
