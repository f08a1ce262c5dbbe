/** Read-your-writes on every route that reads, and the difference between a consistency token and a page's cursor. */
import { expect, it } from "vitest";
import { ROUTES } from "../../src/http/route-list.ts";
import { takesWaitFor } from "../../src/http/wait-for.ts";
import { settle, startPeer, temporaryFolder } from "../peers.ts";
import { ask } from "../spaces/hosts.ts";

const NAME = "2027/1";
const PATIENT = "timeoutMs=60000";
const SQL = { sql: "SELECT name FROM documents" };

/** For each read, its other parameters and its body. */
const READS = {
  "GET /documents": [],
  "GET /changes": ["&waitMs=0"],
  "GET /records": [],
  "POST /records/find": ["", { timeoutMs: 60_000 }],
  "POST /query": ["", { ...SQL, timeoutMs: 60_000 }],
  "GET /search": ["&q=lamp"],
  "GET /documents/{name}": [],
  "GET /rename/{name}": [],
  "GET /past/{name}": ["&at=-1"],
  "GET /history/{name}": [],
  "GET /versions/{name}": [],
  "GET /conflicts/{name}": [],
  "GET /conflicts": [],
  "GET /files/{name}": [],
  "GET /authors/{name}": [],
};

/** The peer in `data` lacks the write until its links are resumed. */
async function startLagging() {
  const data = temporaryFolder();
  const writer = await startPeer({ listen: "127.0.0.1:0" });
  const lagging = await startPeer({ data, peers: [writer.url] });
  await settle(writer, lagging);
  await lagging.pauseLinks(true);
  const [{ token }] = await writer.writeRecords([{ name: NAME, value: { title: "Lamp" } }]);
  return { data, lagging, token };
}

function read(data, route, parameters) {
  const [method, path] = route.replace("{name}", NAME).split(" ");
  const [more = "", body] = READS[route];
  return ask(data, method, `${path}?${parameters}${more}`, { body });
}

it("[LAG14] every read waits for the write of waitFor", async () => {
  expect(Object.keys(ROUTES).filter(takesWaitFor).toSorted()).toEqual(Object.keys(READS).toSorted());
  const { data, lagging, token } = await startLagging();
  for (const route of Object.keys(READS))
    expect.soft((await read(data, route, `waitFor=${token}&timeoutMs=1`)).json?.code, route).toBe("YARROW_TIMEOUT");
  const body = { waitFor: token, timeoutMs: 20 };
  expect((await ask(data, "POST", "/records/find", { body })).status).toBe(504);
  expect((await ask(data, "POST", "/query", { body: { ...SQL, ...body } })).status).toBe(504);

  const waiting = Object.keys(READS).map(async (route) => [
    route,
    await read(data, route, `waitFor=${token}&${PATIENT}`),
  ]);
  await lagging.pauseLinks(false);
  const answers = Object.fromEntries(await Promise.all(waiting));
  for (const route of Object.keys(READS)) expect.soft(answers[route].status, answers[route].text).toBe(200);
  for (const route of ["GET /documents", "GET /records", "POST /records/find", "POST /query", "GET /search"])
    expect.soft(answers[route].text, route).toContain(NAME);
});

it("[LAG14] query and search wait for the write of waitFor", async () => {
  const { lagging, token } = await startLagging();
  const late = { code: expect.stringMatching(/TIMEOUT$/) };
  await expect(lagging.query(SQL.sql, [], { waitFor: token, timeoutMs: 20 })).rejects.toMatchObject(late);
  await expect(lagging.search("lamp", { waitFor: token, timeoutMs: 20 })).rejects.toMatchObject(late);
});

it.each([{}, { spaces: { 2027: {} } }])(
  "[LAG14] every read of a peer with %j refuses a token as after",
  async (options) => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, ...options });
    const [{ token: after }] = await peer.writeRecords([{ name: NAME, value: {} }]);
    const refusal = { code: "YARROW_CONFIG_INVALID", hint: expect.stringContaining("waitFor") };
    const inSpace = "spaces" in options ? "space=2027&" : "";
    for (const route of Object.keys(READS))
      expect
        .soft(await read(data, route, `${inSpace}after=${after}`), route)
        .toMatchObject({ status: 400, json: refusal });
    const answers = [
      await ask(data, "GET", `/status?after=${after}`),
      await ask(data, "POST", `/query?${inSpace}`, { body: { ...SQL, after } }),
    ];
    for (const answer of answers) expect(answer).toMatchObject({ status: 400, json: refusal });
    await expect(peer.query(SQL.sql, [], { after })).rejects.toMatchObject(refusal);
    for (const method of ["search", "show", "record", "read", "history", "versions", "files", "authors"])
      await expect(peer[method](NAME, { after }), method).rejects.toMatchObject(refusal);
    for (const method of ["records", "changes"])
      expect(() => peer[method]({ after }), method).toThrow(expect.objectContaining(refusal));
  },
);

it.each([{}, { spaces: { 2027: {} } }])(
  "[OPT4] the lists of a peer with %j refuse a token as their cursor",
  async (options) => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, ...options });
    const [{ token: after }] = await peer.writeRecords([{ name: NAME, value: {} }]);
    const refusal = { code: "YARROW_CONFIG_INVALID", hint: expect.stringContaining("waitFor") };
    const answers = [
      ...["/documents", "/records", "/conflicts"].map((path) =>
        ask(data, "GET", `${path}?prefix=2027/&after=${after}`),
      ),
      ask(data, "POST", "/records/find?prefix=2027/", { body: { after } }),
    ];
    for (const answer of await Promise.all(answers)) expect(answer).toMatchObject({ status: 400, json: refusal });
    expect(() => peer.documents({ after })).toThrow(expect.objectContaining(refusal));
    await expect(peer.conflicts({ prefix: "2027/", after })).rejects.toMatchObject(refusal);
    await expect(peer.at(Date.now()).documents({ after })).rejects.toMatchObject(refusal);
  },
);

it("[OPT4] a document that is named like a token does not stop the paging", async () => {
  const peer = await startPeer();
  const [{ token: after }] = await peer.writeRecords([{ name: NAME, value: {} }]);
  await peer.writeRecords([after, "last"].map((name) => ({ name, value: {} })));
  expect(peer.documents({ after }).map(({ name }) => name)).toEqual(["last"]);
});
