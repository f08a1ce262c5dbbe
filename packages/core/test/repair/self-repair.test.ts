/** When a starting peer repairs its file, when it refuses, and what it reports. */
import fs from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { expect, onTestFinished, test, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { runRepair } from "../../src/repair/open-repaired.ts";
import { Listener } from "../../src/server/listener.ts";
import { recordNeighbour } from "../../src/store/damage/damage-mark.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { ask } from "../spaces/hosts.ts";

const TEXT = { format: "text", root: "text" } as const;
const CORRUPT = { code: "YARROW_STORE_CORRUPT" };
const textOf = async (peer, name) => (await peer.show(name))?.roots.text.value;

async function stoppedPeer({ hasNeighbour = true, role = "writer" } = {}) {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await peer.write("note", "only here", TEXT);
  await peer.setRole(role);
  await peer.close();
  if (hasNeighbour) recordNeighbour(data);
  return { data, peerId: peer.peerId };
}

/** Zeroes the first page of a table or an index. */
function damage(data, name) {
  const file = join(data, "yarrow.db");
  const database = new Database(file);
  const size = database.pragma("page_size", { simple: true });
  const page = database.prepare("SELECT rootpage FROM sqlite_schema WHERE name = ?").pluck().get(name);
  database.close();
  fs.writeFileSync(file, fs.readFileSync(file).fill(0, (page - 1) * size, page * size));
}

test("[STO92] a peer repairs itself three times a day, reports that, and refuses a fourth", LONG, async () => {
  const { data } = await stoppedPeer();
  for (const repairs of [1, 2, 3]) {
    damage(data, "document_name");
    const peer = await startPeer({ data });
    expect(await textOf(peer, "note")).toBe("only here");
    expect(peer.status()).toMatchObject({ repairs, problems: [{ part: "repair" }] });
    await peer.close();
  }
  damage(data, "document_name");
  await expect(startPeer({ data })).rejects.toThrow("replace this disk");
  expect(fs.readdirSync(data).filter((name) => name.startsWith("yarrow.db."))).toEqual([]);
});

test("[STO92] a peer without a neighbour refuses to start until an operator repairs the file", LONG, async () => {
  const { data } = await stoppedPeer({ hasNeighbour: false });
  damage(data, "meta");
  await expect(startPeer({ data })).rejects.toMatchObject({
    ...CORRUPT,
    hint: expect.stringMatching(/backup.*yarrow repair/),
  });
  const before = fs.readFileSync(join(data, "yarrow.db"));
  const { kept } = await runRepair(data, true);
  expect(fs.readFileSync(kept).equals(before)).toBe(true);
  expect(await textOf(await startPeer({ data }), "note")).toBe("only here");
});

test.each([
  [false, "yarrow.db.retained"],
  [true, undefined],
])("[STO95] an operator's repair at a peer with a neighbour (%s) retains %s", LONG, async (hasNeighbour, file) => {
  const { data } = await stoppedPeer({ hasNeighbour });
  damage(data, "meta");
  expect((await runRepair(data, false)).kept).toBe(file && join(data, file));
});

test("[STO92] a follower keeps its id and role, and refuses to start if both copies are lost", LONG, async () => {
  const { data, peerId } = await stoppedPeer({ role: "follower" });
  damage(data, "meta");
  const peer = await startPeer({ data });
  expect(peer.status()).toMatchObject({ peerId, role: "follower" });
  await peer.close();
  damage(data, "meta");
  fs.writeFileSync(join(data, "meta-copy"), "");
  await expect(startPeer({ data })).rejects.toMatchObject(CORRUPT);
});

test("[STO92] a database behind a symbolic link is repaired where it is", LONG, async () => {
  const { data } = await stoppedPeer();
  const [link, target] = [data, temporaryFolder()].map((folder) => join(folder, "yarrow.db"));
  fs.renameSync(link, target);
  fs.symlinkSync(target, link);
  damage(data, "document");
  expect(await textOf(await startPeer({ data }), "note")).toBe("only here");
  expect(fs.readlinkSync(link)).toBe(target);
});

test("[STO92] a peer answers health checks while it repairs its file", async () => {
  const { data } = await stoppedPeer();
  damage(data, "document");
  const { listen } = Listener.prototype;
  const seen: unknown[] = [];
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(Listener.prototype, "listen").mockImplementation(async function (log) {
    await listen.call(this, log);
    for (const path of ["/healthz", "/readyz"]) seen.push((await ask(this.urlFor(false), "GET", path)).status);
    seen.push(fs.existsSync(join(data, "repair-needed")));
  });
  const peer = await startPeer({ data });
  expect(seen).toEqual([200, 503, true]);
  expect((await ask(peer.url, "GET", "/readyz")).status).toBe(200);
});
