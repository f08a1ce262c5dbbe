/**
 * The bytes of writes, seeds, loads and reverts are a format. Their client ids are hashes of the edit, so two peers that
 * made different edits for one request would double its text if the request is repeated at both.
 *
 * `recorded-bytes.json` has a hash of the document after each step. To record steps that have no entry yet, run this file
 * with YARROW_RECORD=1.
 */
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { beforeAll, describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { startSharedPeer } from "../../peers.ts";
import { KINDS, editAsUser, sharedRecord } from "./recorded-content.ts";

const FILE = new URL("recorded-bytes.json", import.meta.url);
const RECORD = JSON.parse(readFileSync(FILE, "utf8"));
const SEEDS = [1, 2, 3, 4];

const loadable = new Map();
let peer;

async function stored(name) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, (await peer.show(name)).update);
  return doc;
}

/** Collects the outcome of each step: the hash of the document's items and deletions, or the code of a refusal. */
function recorder(name) {
  const outcomes = [];
  const step = async (what, action) => {
    const hash = async () =>
      createHash("sha256")
        .update(Y.encodeStateAsUpdate(await stored(name)))
        .digest("hex")
        .slice(0, 12);
    outcomes.push([`${name}: ${what}`, await action.then(hash, (error) => error.code ?? Promise.reject(error))]);
  };
  return { outcomes, step };
}

function recorded(outcomes) {
  if (process.env.YARROW_RECORD === "1") {
    for (const [key, outcome] of outcomes) RECORD[key] ??= outcome;
    writeFileSync(FILE, `${JSON.stringify(RECORD, undefined, 2)}\n`);
  }
  return outcomes.map(([key]) => [key, RECORD[key]]);
}

/** Each step has its own random numbers, so that a changed entry affects as few others as possible. */
const randomFor = (text) => createRandom(createHash("sha256").update(text).digest().readUInt32BE());

/** The time of a document's last change. Later changes have a later time. */
async function lastChange(name) {
  const [{ changedAt }] = peer.documents({ prefix: name });
  while (Date.now() <= changedAt.getTime() + 1) await nextTurn();
  return changedAt;
}

async function play(name, kind) {
  const { format, root, changeFormat = format } = kind;
  const { outcomes, step } = recorder(name);
  const read = () => peer.read(name, { format, root });
  const change = (what, { content }, base) => {
    const changed = kind.change(randomFor(name + what), content);
    return step(
      what,
      peer.write(name, changed, { ...kind.options, format: changeFormat, root, base, overwrite: true }),
    );
  };
  const type = async (what) => {
    const doc = await stored(name);
    const before = Y.encodeStateVector(doc);
    editAsUser(randomFor(name + what), doc, kind);
    await peer.importUpdate(name, Y.encodeStateAsUpdate(doc, before));
  };

  const random = randomFor(name);
  if (kind.template) await step("seed", peer.seed(name, kind.template(random)));
  else await step("create", peer.write(name, kind.create(random), { ...kind.options, format, root }));
  const version = await peer.saveVersion(name, { label: "first" });
  await change("write", await read());
  const time = await lastChange(name);
  let earlier = await read();
  await change("write with a base", earlier, earlier.base);
  await change("second write from that base", earlier, earlier.base);
  for (const what of ["write during edits", "write during more edits"]) {
    earlier = await read();
    await type(what);
    await change(what, earlier, earlier.base);
  }
  await step("revert", peer.revert(name, time));
  await type("before the restore");
  await step("restore", peer.restoreVersion(name, version.id));
  await peer.delete(name);
  await step("revert of a deletion", peer.revert(name, time));
  return outcomes;
}

describe("the recorded bytes", () => {
  beforeAll(async () => {
    const shared = await startSharedPeer({ load: ({ name }) => loadable.get(name) ?? "empty" });
    ({ peer } = shared);
    return shared.close;
  });

  it.each(Object.keys(KINDS))("[CNT5] are those of writes, reverts and restores of %s", LONG, async (kind) => {
    const outcomes = (await Promise.all(SEEDS.map((seed) => play(`${kind} ${seed}`, KINDS[kind])))).flat();
    expect(outcomes).toEqual(recorded(outcomes));
  });

  it.each(["Markdown", "BlockNote", "ProseMirror JSON"])(
    "[CNT5] are those of loads and seeds of %s",
    LONG,
    async (kind) => {
      const { format, root, create } = KINDS[kind];
      const outcomes = [];
      for (const seed of SEEDS) {
        const name = `loaded ${kind} ${seed}`;
        loadable.set(name, { format, root, content: create(randomFor(name)) });
        const [load, copy] = [recorder(name), recorder(`template from ${name}`)];
        await load.step("load", peer.read(name, { format, root }));
        await copy.step("seed", peer.seed(`template from ${name}`, await stored(name)));
        outcomes.push(...load.outcomes, ...copy.outcomes);
      }
      expect(outcomes).toEqual(recorded(outcomes));
    },
  );

  it("[CNT5] are those of a loaded update, and of empty content", async () => {
    loadable.set("update", { format: "update", content: Y.encodeStateAsUpdate(sharedRecord(createRandom(1))) });
    const [load, empty] = [recorder("update"), recorder("empty")];
    await load.step("load", peer.read("update", { format: "json" }));
    await empty.step("create", peer.write("empty", "", { format: "text" }));
    const outcomes = [...load.outcomes, ...empty.outcomes];
    expect(outcomes).toEqual(recorded(outcomes));
  });
});
