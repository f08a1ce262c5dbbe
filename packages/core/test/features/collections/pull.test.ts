/** What a peer reads and sends for the requests of devices. */
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LongPoll } from "../../../src/documents/feed/long-poll.ts";
import { SelectionSet } from "../../../src/features/collections/pull/selection-set.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";
import { ask } from "../../spaces/hosts.ts";
import { namesOf, numbered, recordsOf } from "../records/requests.ts";

async function pull(data, body) {
  const { text } = await ask(data, "POST", "/changes?prefix=a/&waitMs=25000", { body });
  const lines = text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  return { ...lines.at(-1), records: lines.flatMap(({ records }) => records) };
}

function written(clientID, ...notes) {
  const doc = Object.assign(new Y.Doc({ gc: false }), { clientID });
  for (const note of notes) doc.getMap("data").set("note", note);
  return Y.encodeStateAsUpdate(doc);
}

it("sends no deleted or hidden value, even of a record that is one log row", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await peer.writeRecords(recordsOf({ "a/changed": { note: "secret" } }));
  await peer.writeRecords(recordsOf({ "a/changed": { note: "shown" }, "a/new": { note: "shown" } }));
  await peer.importState("a/deleted", { incarnation: 1, fence: [], update: written(1, "secret", "shown") });
  await peer.importState("a/hidden", {
    incarnation: 1,
    fence: [],
    update: Y.mergeUpdates([written(1, "secret"), written(2, "shown")]),
  });
  const { records } = await pull(data, { where: {} });
  expect(namesOf(records)).toEqual(["a/changed", "a/deleted", "a/hidden", "a/new"]);
  for (const { name, state } of records) {
    expect(atob(state), name).not.toContain("secret");
    expect(state, name).toBe(Buffer.from((await peer.show(name)).update).toString("base64"));
  }
});

it("[COL29] reads a changed record once for all waiting selections, and answers each by its own conditions", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const since = [(await pull(data, { where: {} })).cursor];
  const [polls, reads] = [vi.spyOn(SelectionSet.prototype, "add"), vi.spyOn(SqliteStore.prototype, "readLog")];
  onTestFinished(() => void vi.restoreAllMocks());
  const devices = Array.from({ length: 12 }, (_, n) => pull(data, { since, where: { n } }));
  await expect.poll(() => polls).toHaveBeenCalledTimes(devices.length);
  reads.mockClear();
  await peer.writeRecords(recordsOf({ "a/first": { n: 0 } }));
  const [matching, ...others] = await Promise.all(devices);
  expect(reads.mock.calls.length).toBeLessThan(devices.length / 2);
  expect(namesOf(matching.records)).toEqual(["a/first"]);
  for (const other of others) expect(other).toMatchObject({ records: [], outside: ["a/first"] });

  // These backlogs begin at different rows, and take several pages and turns.
  await peer.writeRecords(numbered("a/", 130));
  const where = { n: { $in: [0, 129] } };
  const late = await Promise.all([since, [matching.cursor]].map((since) => pull(data, { since, where })));
  expect(late.map(({ records, outside }) => [namesOf(records), outside.length])).toEqual([
    [["a/first", "a/0000", "a/0129"], 128],
    [["a/0000", "a/0129"], 128],
  ]);
});

it("[COL29] does not call a record outside that has entered the selection while the peer was collecting", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const since = [(await pull(data, { where: {} })).cursor];
  await peer.writeRecords(numbered("a/", 2));
  const { turn } = LongPoll.prototype;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(LongPoll.prototype, "turn").mockImplementationOnce(async function () {
    const examine = vi.spyOn(SelectionSet.prototype, "examine");
    await peer.writeRecords(recordsOf({ "a/0001": { n: 7 } }));
    await until(() => examine.mock.calls.length > 0);
    return turn.call(this);
  });
  expect(await pull(data, { since, where: { n: 7 } })).toMatchObject({
    records: [{ name: "a/0001" }],
    outside: ["a/0000"],
  });
});
