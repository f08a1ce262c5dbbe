/** Each list, as a method and as a route, with each combination of a prefix, a cursor and a limit. */
import { attempt, exact, inOrder, observe, pick, see } from "./observe.mjs";
import { requestTo } from "./requests.mjs";
import { settle, sitesWithShelves } from "./sites.mjs";

const timeoutMs = 60_000;
const PREFIXES = [{}, { prefix: "a/" }, { prefix: "a_" }, { prefix: "none" }];
const LIMITS = [{}, { limit: 1 }, { limit: 3 }];
const combine = (...lists) =>
  lists.reduce((combined, list) => combined.flatMap((one) => list.map((other) => ({ ...one, ...other }))));
const PAGES = combine(PREFIXES, LIMITS, [{}, { after: "a/1" }]);
const DOCUMENTS = combine(PAGES, [{}, { deleted: true }]);
const SEARCHES = combine(PREFIXES, LIMITS, [{ timeoutMs }, { timeoutMs, offset: 2 }]);

/** Reduces the entries of a list, or of each list in an answer, to their names. */
function namesIn(answer) {
  if (Array.isArray(answer)) return answer.map((entry) => entry.name);
  if (answer?.constructor !== Object) return answer;
  return Object.fromEntries(Object.entries(answer).map(([key, inner]) => [key, namesIn(inner)]));
}

export async function all() {
  const { office: peer, shop } = await sitesWithShelves({ admin: "127.0.0.1:0" });
  const get = (path, fixed, as) => async (query) =>
    pick(await requestTo(peer, `GET ${path}`, { ...fixed, ...query }, { as }), "status body");
  const since = peer.cursor();
  for (const name of ["a/3", "b/3", "a/4", "a/5"]) await peer.writeRecords([{ name, value: { title: "tea" } }]);
  await settle(peer, shop);
  const lists = {
    documents: [DOCUMENTS, (options) => peer.documents(options), get("/documents")],
    "past documents": [DOCUMENTS, (options) => peer.at(Date.now()).documents(options)],
    conflicts: [PAGES, (options) => peer.conflicts(options), get("/conflicts"), get("/conflicts", {}, "guest")],
    "kept edits": [PAGES, (options) => peer.keptEdits(options), get("/versions"), get("/versions", {}, "guest")],
    records: [PAGES, get("/records"), get("/records", { where: '{"cents":2}', timeoutMs })],
    "search results": [SEARCHES, (options) => peer.search("tea", options), get("/search", { q: "tea" })],
    changes: [combine(PREFIXES, LIMITS), get("/changes", { since, waitMs: 0, updates: false })],
  };
  for (const [title, [queries, ...ways]] of Object.entries(lists))
    for (const query of queries)
      observe(
        `the ${title} for ${exact(query)}`,
        await Array.fromAsync(ways, async (list) => namesIn(await attempt(() => list(query)))),
      );
  await resolutions(peer);
  await settle(peer, shop);
  await see(() => shop.conflicts(), inOrder);
  await see(() => shop.keptEdits());
  const events = [];
  await peer.consume("all", (event) => events.push({ ...event, id: typeof event.id }), {
    prefix: "a/",
    existing: true,
  });
  await settle(peer, shop);
  observe("the events for existing documents", inOrder(events));
}

/** Each way to resolve conflicts must leave the others in the list. */
async function resolutions(peer) {
  const http = async (...rest) => pick(await requestTo(peer, ...rest), "status body");
  const ways = {
    "a/1": (name, id) => peer.restoreConflict(name, id, { principal: "dora" }),
    "a/2": (name, conflict) => http("POST /conflicts/{name}", { name, conflict, principal: "dora" }),
    "a/é": (name, id) => peer.dismissConflict(name, id),
    "A/1": (name, conflict) => http("DELETE /conflicts/{name}", { name, conflict }, { as: "guest" }),
  };
  for (const [shelf, resolve] of Object.entries(ways))
    for (const name of [shelf, `${shelf}x`]) {
      const [{ id }] = inOrder(await peer.conflicts({ name }));
      observe(`resolving a conflict of ${name}`, {
        underAnotherName: await attempt(() => resolve("ended", id)),
        result: await attempt(() => resolve(name, id)),
        record: await peer.record(name),
        by: (await peer.history(name, { togetherMs: 0 })).entries[0].writers.map(({ principal }) => principal),
      });
    }
  await see(() => peer.dismissConflicts({ prefix: "a_", field: "title" }));
  await see(() => peer.dismissConflicts({ field: "note" }));
  await see(() => http("DELETE /conflicts", { field: "title" }, { as: "ann:read" }));
  await see(() => http("DELETE /conflicts", { prefix: "b/", field: "cents" }));
}
