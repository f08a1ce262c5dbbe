import { expect, it } from "vitest";
import { startPeer } from "../peers.ts";
import { ask } from "../spaces/hosts.ts";

async function start(userLimits, more = {}) {
  const authorize = () => ({ user: "ann", access: "manage" });
  const { url } = await startPeer({ listen: "127.0.0.1:0", authorize, userLimits, ...more });
  return async (method, path, body) => (await ask(url, method, path, { body })).status;
}

it("[OPT3] dry runs and deletions use up no new documents", async () => {
  const send = await start({ documents: 1 });
  expect(await send("PUT", "/documents/a?dryRun=true", "x")).toBe(200);
  expect(await send("DELETE", "/documents/b")).toBe(200);
  expect(await send("POST", "/records", { records: [{ name: "c", delete: true }] })).toBe(200);
  expect(await send("PUT", "/documents/d", "x")).toBe(200);
  for (const query of ["", "?dryRun=true"]) expect(await send("PUT", `/documents/a${query}`, "x")).toBe(429);
});

it("[OPT3] a deletion counts on a peer with a load hook, which stores it", async () => {
  const send = await start({ documents: 1 }, { load: () => undefined });
  expect([await send("DELETE", "/documents/a"), await send("DELETE", "/documents/b")]).toEqual([200, 429]);
});

it("[OPT3] a user who is over the quota of bytes can still find records", async () => {
  const send = await start({ bytes: 1_000 });
  expect(await send("PUT", "/documents/a", "x".repeat(5_000))).toBe(200);
  expect([await send("PUT", "/documents/a", "x"), await send("POST", "/records/find", {})]).toEqual([429, 200]);
});
