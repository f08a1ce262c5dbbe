import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { Activity, ACTIVITY_KEYS_MAX, ACTIVITY_WINDOW_MS } from "../../../src/base/monitoring/activity.ts";
import { askPeer } from "../../ask.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";
import { connectSynced } from "../../stock-client.ts";

afterEach(() => vi.useRealTimers());

const top = async (data, query = "") => (await askPeer(data, "GET", `/top${query}`)).json();
const httpOf = (peer) => peer.url.replace("ws:", "http:");

function countsOf(activity, dimension) {
  const sums = new Map();
  activity.addTo(sums, dimension);
  return sums;
}

it("[TOP2] a flood of names neither grows the tables nor hides a document that becomes busy later", () => {
  const activity = new Activity();
  const use = (name, messages) => activity.received({ name, user: name, address: "" }, messages, 0);
  // These fill the half of the table that survives, with more than the busy document does between two evictions.
  for (let index = 0; index < ACTIVITY_KEYS_MAX / 2; index++) use(`early-${index}`, 40);
  for (let index = 0; index < 30_000; index++) {
    use(`once-${index}`, 1);
    if (index % 10 === 0) use("busy", 1);
  }
  activity.close();
  for (const dimension of ["documents", "users"]) {
    const counts = countsOf(activity, dimension);
    expect(counts.size).toBeLessThanOrEqual(ACTIVITY_KEYS_MAX);
    expect(counts.get("busy").messages).toBeGreaterThan(2_500);
    expect(counts.get("busy").messages).toBeLessThanOrEqual(3_000);
  }
});

it("[TOP2] work leaves the window after five minutes, and an idle peer keeps no timer", () => {
  vi.useFakeTimers();
  const activity = new Activity();
  activity.committed("notes");
  vi.advanceTimersByTime(ACTIVITY_WINDOW_MS - 1);
  activity.committed("notes");
  expect(countsOf(activity, "documents").get("notes").commits).toBe(2);
  vi.advanceTimersByTime(1);
  expect(countsOf(activity, "documents").get("notes").commits).toBe(1);
  vi.advanceTimersByTime(ACTIVITY_WINDOW_MS);
  expect([countsOf(activity, "documents").size, vi.getTimerCount()]).toEqual([0, 0]);
});

it("[TOP1] counts sessions, HTTP requests and replicated changes, in all spaces or in one", async () => {
  const data = temporaryFolder();
  const options = { cluster: "top", spaces: { shop: {}, ship: {} } };
  const authorize = ({ token = "ann" }) => ({ user: token, access: "write" });
  const peer = await startPeer({ ...options, data, authorize, insecureLinks: true });
  const other = await startPeer({ ...options, peers: [peer.url] });
  const client = await connectSynced(peer.url, "shop/typed");
  client.text.insert(0, "x".repeat(1_000));
  const request = { headers: { authorization: "Bearer bob", "content-type": "text/plain" } };
  await fetch(`${httpOf(peer)}/documents/ship/log`, { ...request, method: "PUT", body: "y".repeat(200_000) });
  await (await fetch(`${httpOf(peer)}/documents/ship/log?format=text`, request)).text();
  await other.write("ship/remote", "from afar", { format: "text" });
  await until(async () => (await top(data)).documents.filter(({ commits }) => commits > 0).length === 3);

  const { documents, users } = await top(data);
  expect(documents).toMatchObject([
    { name: "ship/log", messages: 2, receivedBytes: 200_000 },
    { name: "shop/typed", opens: 1 },
    { name: "ship/remote", messages: 0 },
  ]);
  expect(users).toMatchObject([
    { user: "bob", messages: 2 },
    { user: "ann", opens: 1 },
  ]);
  expect(users[0].sentBytes).toBeGreaterThanOrEqual(200_000);
  expect(Math.min(users[1].receivedBytes, users[1].sentBytes)).toBeGreaterThan(1_000);
  expect(await top(data, "?space=shop")).toMatchObject({
    documents: [{ name: "shop/typed" }],
    users: [{ user: "ann" }],
  });
  expect((await top(data, "?limit=1")).documents).toHaveLength(1);
});

it("[TOP1] sessions without a user are listed by address, which an application's endpoint does not reveal", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await connectSynced(peer.url, "notes");
  expect((await top(data)).users).toMatchObject([{ user: null, address: "127.0.0.1" }]);
  expect((await peer.fetch(new Request("http://127.0.0.1/top"))).status).toBe(403);
});

it("[TOP1] with authentication, only the admin token and the console's token can read it", async () => {
  const data = temporaryFolder();
  const authorize = () => ({ user: "ann", access: "manage" });
  const peer = await startPeer({ data, admin: "127.0.0.1:0", spaces: { shop: {} }, authorize });
  const ask = (url, token, method) => fetch(url, { method, headers: { authorization: `Bearer ${token}` } });
  for (const path of ["/top", "/shop/top", "/top?space=shop"])
    expect((await ask(httpOf(peer) + path, "ann")).status).toBe(403);
  expect((await ask(`${peer.adminUrl}/top`, "ann")).status).toBe(401);
  const adminToken = readFileSync(join(data, "admin.token"), "utf8").trim();
  const { token } = await (await ask(`${peer.adminUrl}/console/token`, adminToken, "POST")).json();
  for (const allowed of [adminToken, token]) expect((await ask(`${peer.adminUrl}/top`, allowed)).status).toBe(200);
});
