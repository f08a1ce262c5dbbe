import { once } from "node:events";
import { request } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { performance } from "../../src/base/time/performance.ts";
import { UPLOAD_STALL_MS, UPLOAD_WAIT_MS, UploadBudget, uploads } from "../../src/base/memory/upload-budget.ts";
import { Multiplexer } from "@yarrow/client/src/wire/multiplexer.ts";
import { Channel } from "../../src/sessions/channel.ts";
import { Probes } from "../../src/sessions/probes.ts";
import { write } from "../archive/archived.ts";
import { startPeer, until } from "../peers.ts";
import { slowDisk } from "../store/slow-disk.ts";

const KIB = 1024;
const MIB = 1024 * KIB;

function scene() {
  const clock = { now: 0 };
  const budget = new UploadBudget(64 * MIB, () => clock.now);
  /** An upload that sends 64 KiB at a time for as long as it is read. */
  const start = (user, size) => {
    const sender = { bytes: 0, state: "sending" };
    const upload = budget.begin(user, {
      resume: () => (sender.state = "sending"),
      refuse: (why) => (sender.state = why),
    });
    const send = (bytes = size) => {
      while (sender.state === "sending" && sender.bytes < bytes)
        if (!upload.grow((sender.bytes += 64 * KIB))) sender.state = "waiting";
    };
    const finish = () => {
      sender.state = "done";
      upload.complete();
      upload.release();
    };
    return Object.assign(sender, { size, send, finish, upload });
  };
  const after = (ms) => {
    clock.now += ms;
    budget.expire();
  };
  return { budget, start, after };
}

describe("the upload budget", () => {
  it("[FAIR90] limits one user to a share, and lets other users and small uploads pass", () => {
    const { budget, start } = scene();
    const greedy = Array.from({ length: 100 }, () => start("will", 8 * MIB));
    for (const upload of greedy) upload.send();
    expect(budget.bytes).toBeLessThan(24 * MIB + 100 * 128 * KIB);
    expect(greedy.filter(({ state }) => state === "waiting").length).toBeGreaterThan(95);
    const others = [start("ann", 30 * MIB), start("will", 64 * KIB)];
    for (const upload of others) upload.send();
    expect(others.map(({ state, bytes }) => [state, bytes])).toEqual(others.map(({ size }) => ["sending", size]));
  });

  it("[FAIR90] finishes interleaved uploads of many users within the budget and one upload", () => {
    const { budget, start } = scene();
    const all = Array.from({ length: 40 }, (_, index) => start(`user ${index % 10}`, (1 + (index % 30)) * MIB));
    let most = 0;
    for (let turn = 0; turn < 20_000; turn++) {
      for (const upload of all) {
        if (upload.state === "sending" && upload.bytes === upload.size) upload.finish();
        upload.send(upload.bytes + 1);
        most = Math.max(most, budget.bytes);
      }
    }
    expect(new Set(all.map(({ state }) => state))).toEqual(new Set(["done"]));
    expect(most).toBeLessThan((64 + 30) * MIB);
    expect(budget.bytes).toBe(0);
  });

  it("[FAIR5] refuses a stalled upload only when another one waits for its memory", () => {
    const { start, after } = scene();
    const [first, second, third, other] = ["will", "will", "will", "ann"].map((user) => start(user, 20 * MIB));
    first.send(MIB);
    other.send(MIB);
    after(10 * UPLOAD_STALL_MS);
    expect(first.state).toBe("sending");
    second.send();
    third.send();
    expect([second.state, third.state]).toEqual(["waiting", "waiting"]);
    after(1);
    expect([first, second, third, other].map(({ state }) => state)).toEqual([
      "stalled",
      "sending",
      "sending",
      "sending",
    ]);
  });

  it("[FAIR5] refuses a waiting upload when no other one finishes", () => {
    const { start, after } = scene();
    const [slow, waiting, quick] = ["will", "will", "ann"].map((user) => start(user, 20 * MIB));
    slow.send();
    slow.upload.complete();
    waiting.send();
    after(UPLOAD_WAIT_MS - 1);
    quick.send();
    quick.finish();
    after(UPLOAD_WAIT_MS - 1);
    expect(waiting.state).toBe("waiting");
    after(1);
    expect(waiting.state).toBe("waited");
  });
});

describe("a peer whose upload budget is full", () => {
  /** Starts a peer, and takes the whole budget until `free` is called. */
  async function fullPeer() {
    const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }) });
    const hog = uploads.begin("hog", { resume: () => undefined, refuse: () => undefined });
    hog.grow(1_024 * MIB);
    hog.complete();
    onTestFinished(() => hog.release());
    const doc = new Y.Doc();
    doc.getText("t").insert(0, "x".repeat(2 * MIB));
    const update = Y.encodeStateAsUpdate(doc);
    const isPaused = () => until(() => uploads.bytes > 1_024 * MIB);
    const timeOut = () => {
      const now = vi.spyOn(performance, "now").mockReturnValue(performance.now() + UPLOAD_WAIT_MS);
      uploads.expire();
      now.mockRestore();
    };
    return { peer, update, isPaused, timeOut, free: () => hog.release() };
  }

  async function post(peer, body) {
    const headers = { "content-type": "application/octet-stream", authorization: "Bearer ann" };
    const sent = request(`${peer.url.replace("ws", "http")}/documents/large`, {
      method: "POST",
      headers,
      agent: false,
    });
    const [response] = await once(sent.on("error", () => undefined).end(body), "response");
    return response.resume();
  }

  /** Sends the update in fragments, as browsers do. */
  async function send(peer, update) {
    const client = new WebSocket(`${peer.url}/large?token=ann`).on("error", () => undefined);
    onTestFinished(() => client.terminate());
    await once(client, "open");
    client.send(Uint8Array.of(0, 0, 1, 0));
    const { length } = update;
    const header = [0, 2, 128 | length, 128 | (length >> 7), 128 | (length >> 14), length >> 21];
    client.send(Uint8Array.from(header), { fin: false });
    for (let at = 0; at < length; at += 128 * KIB)
      client.send(update.subarray(at, at + 128 * KIB), { fin: at + 128 * KIB >= length });
    return client;
  }

  it.each([
    ["HTTP", post],
    ["WebSocket", send],
  ])("[FAIR4] stops reading a large %s upload, and stores it once there is memory", async (_, upload) => {
    const { peer, update, isPaused, free } = await fullPeer();
    const sending = upload(peer, update);
    await isPaused();
    expect((await post(peer, Uint8Array.of(0, 0))).statusCode).toBe(200);
    expect(uploads.bytes).toBeLessThan(1_025 * MIB);
    free();
    await sending;
    await until(() => peer.documents().some(({ name, bytes }) => name === "large" && bytes > 2 * MIB));
    await until(() => uploads.bytes === 0);
  });

  it("[FAIR4] counts a WebSocket message until the disk has stored it", async () => {
    const disk = slowDisk();
    const { peer, update, isPaused, free } = await fullPeer();
    await send(peer, update);
    await isPaused();
    // This commit shows the peer that its disk is slow, so it syncs the next one in the thread pool.
    await write(peer, "small", "x");
    disk.stall();
    free();
    await until(() => disk.stalled.length > 0);
    await nextTurn();
    await nextTurn();
    expect(uploads.bytes).toBeGreaterThan(MIB);
    disk.release();
    await until(() => uploads.bytes === 0);
  });

  it("[FAIR5] answers an HTTP upload that waited too long with 503 and Retry-After", async () => {
    const { peer, update, isPaused, timeOut } = await fullPeer();
    const response = post(peer, update);
    await isPaused();
    timeOut();
    expect(await response).toMatchObject({ statusCode: 503, headers: { "retry-after": "5" } });
    expect([uploads.bytes, peer.documents()]).toEqual([1_024 * MIB, []]);
  });

  it("[FAIR5] closes a channel of a shared connection at once, and frees its fragments", async () => {
    await fullPeer();
    const written = [];
    const channel = new Channel(
      1,
      "large",
      new Multiplexer(
        (bytes) => written.push(Buffer.from(bytes)),
        () => undefined,
      ),
      { bytesRead: 0 },
      new Probes(),
    );
    const closed = once(channel, "close");
    for (let part = 0; part < 3; part++) channel.receive(new Uint8Array(32 * KIB), false);
    await closed;
    expect(Buffer.concat(written).toString()).toContain("[1013,");
    expect(uploads.bytes).toBe(1_024 * MIB);
  });

  it("[FAIR5] closes a WebSocket whose message waited too long with 1013", async () => {
    const { peer, update, isPaused, timeOut } = await fullPeer();
    const client = await send(peer, update);
    await isPaused();
    timeOut();
    expect((await once(client, "close"))[0]).toBe(1013);
    expect(uploads.bytes).toBe(1_024 * MIB);
  });
});
