/** Deletions, erasures and renames wait for copies as writes do. */
import { expect, it } from "vitest";
import { namesAt, openLinks, put, start } from "../deploys/instances.ts";
import { until } from "../peers.ts";

const MISSING = "YARROW_COPIES_MISSING";
const codeOf = (error) => error.results?.[0].code ?? error.code;

async function ask(peer, method, path, query) {
  const url = `${peer.url.replace("ws", "http")}${path}?${new URLSearchParams(query)}`;
  const response = await fetch(url, { method, headers: { authorization: "Bearer ann" } });
  const body = await response.json();
  if (!response.ok) throw body;
}

async function startPair(durability) {
  const other = await start();
  const peer = await start([other], { durability });
  await peer.ready();
  await put(peer, "order");
  await until(() => namesAt(other).length === 1);
  return { peer, other };
}

async function cut(peer, other) {
  await other.pauseLinks(true);
  await until(() => openLinks(peer) === 0);
}

const CALLS = {
  delete: (peer, options) => peer.delete("order", options),
  erase: (peer, options) => peer.erase("order", options),
  writeRecords: (peer, options) => peer.writeRecords([{ name: "order", delete: true }], options),
  "DELETE /documents": (peer, options) => ask(peer, "DELETE", "/documents/order", options),
  "POST /erase": (peer, options) => ask(peer, "POST", "/erase/order", options),
};
const CASES = Object.keys(CALLS).flatMap((call) => ["peer", "call"].map((source) => [call, source]));

it.each(CASES)(
  "[COP14] %s waits for the copies that the %s asks for, also when it is repeated",
  async (call, source) => {
    const { peer, other } = await startPair(source === "peer" ? { copies: 1 } : {});
    const run = (timeoutMs) => CALLS[call](peer, { timeoutMs, ...(source === "call" && { copies: 1 }) });
    await cut(peer, other);
    // An erasure must also be scrubbed within this time.
    const limitMs = call.includes("erase") ? 2_000 : 100;
    expect([await run(limitMs).catch(codeOf), await run(limitMs).catch(codeOf)]).toEqual([MISSING, MISSING]);
    expect([namesAt(peer), namesAt(other)]).toEqual([[], ["order"]]);
    await other.pauseLinks(false);
    await run(60_000);
    expect(namesAt(other)).toEqual([]);
  },
);

it("[COP14] a deletion needs no copies with copies: 0, or if the name was never used", async () => {
  const { peer, other } = await startPair({ copies: 1 });
  await cut(peer, other);
  expect([await peer.delete("order", { copies: 0 }), await peer.delete("unused")]).toEqual([true, false]);
});

it("[COP14] a deletion keeps waiting when the name is used again", async () => {
  const { peer, other } = await startPair({ copies: 1 });
  await cut(peer, other);
  const deleted = peer.delete("order");
  await until(() => peer.status().copies.waiting.edits === 1);
  await peer.write("order", { again: true }, { format: "json", copies: 0 });
  await other.pauseLinks(false);
  expect(await deleted).toBe(true);
});

it("[COP14, CPY5] a rename waits for the end of its source", async () => {
  const { peer, other } = await startPair({ copies: 1 });
  await cut(peer, other);
  await peer.rename("order", "target", { copies: 0 });
  expect(await peer.rename("order", "target", { timeoutMs: 100 }).catch(codeOf)).toBe(MISSING);
  await other.pauseLinks(false);
  await peer.rename("order", "target", { timeoutMs: 60_000 });
  expect(namesAt(other)).not.toContain("order");
});

it("[COP14] a device that repeats its deletion still waits for the copies", async () => {
  const { peer, other } = await startPair({ copies: 1 });
  await cut(peer, other);
  await peer.delete("order", { copies: 0 });
  const answer = fetch(`${peer.url.replace("ws", "http")}/documents?prefix=`, {
    method: "POST",
    headers: { authorization: "Bearer ann", "content-type": "application/json" },
    body: JSON.stringify({ writes: [{ name: "order", incarnation: 1, base: "AAA=", delete: true }] }),
  }).then((response) => response.json());
  const waiting = until(() => peer.status().copies.waiting.edits === 1).then(() => "waiting");
  expect(await Promise.race([answer, waiting])).toBe("waiting");
  await other.pauseLinks(false);
  expect(await answer).toMatchObject({ results: [{ outcome: "saved" }] });
  expect(namesAt(other)).toEqual([]);
});
