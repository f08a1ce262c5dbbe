/** What people have from release 0.1.0, unchanged: programs, scripts, data folders and backups. The files in `release/` were made by it. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { createPeer, restoreBackup } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { CONFIG_KEYS } from "@yarrow/peer/src/config/config-schema.ts";
import { createProgram } from "@yarrow/peer/src/program.ts";
import { Workbench } from "@yarrow/peer/test/helpers/command.ts";
import { formOf } from "./form.ts";
import { useRelease } from "./program.ts";

const bench = new Workbench();
/** Reaches back to when the files were made. */
const historyMs = 1e13;

afterAll(() => bench.clean());

function read(file: string): Buffer {
  return readFileSync(join(import.meta.dirname, file));
}

function unpack(file: string, folder: string): string {
  const path = join(folder, file);
  mkdirSync(folder, { recursive: true });
  writeFileSync(path, gunzipSync(read(`${file}.gz`)));
  return path;
}

test("[API42] a program of 0.1.0 runs, and every key of its answers is there", async () => {
  const until = (condition: () => boolean): Promise<unknown> => expect.poll(condition).toBe(true);
  const answers = await useRelease(bench.folder, until);
  expect(formOf(answers)).toMatchObject(JSON.parse(read("answers.json").toString()) as object);
  expect(answers).toMatchObject({
    refused: "YARROW_FOLLOWER",
    "control refused": "YARROW_CONFIG_INVALID",
    closed: "control",
  });
});

test("[API42] every command, option and setting of 0.1.0 is there", async () => {
  const { commands, settings } = JSON.parse(read("commands.json").toString()) as {
    readonly commands: Readonly<Record<string, readonly string[]>>;
    readonly settings: readonly string[];
  };
  expect(CONFIG_KEYS).toEqual(expect.arrayContaining([...settings]));
  for (const [path, options] of Object.entries(commands)) {
    const words = path.split(" ");
    let command = await createProgram(words, () => undefined);
    for (const word of words) command = command.commands.find((one) => one.name() === word) ?? command;
    expect(command.name()).toBe(words.at(-1));
    expect(
      command.options.map(({ long }) => long),
      path,
    ).toEqual(expect.arrayContaining([...options]));
  }
});

interface Held {
  readonly root: string;
  readonly token: string;
  readonly cursor: string;
  readonly documents: readonly { readonly name: string; readonly contentDigest?: string; readonly pending?: number }[];
  readonly quarantined: readonly object[];
  readonly second: { readonly at: number; readonly body: string };
  readonly history: number;
}

async function lookInto(peer: Peer): Promise<Held["documents"]> {
  const documents = peer.documents({ deleted: true }).map(async ({ name, state, incarnation, fingerprint }) => {
    const shown = name === "spoiled" ? undefined : await peer.show(name);
    return { name, state, incarnation, fingerprint, contentDigest: shown?.contentDigest, pending: shown?.pending };
  });
  return Promise.all(documents);
}

test("[STO38] a data folder of 0.1.0 opens whole after its peer was killed, and a backup too", async () => {
  const held = JSON.parse(read("holds.json").toString()) as Held;
  const data = join(bench.folder, "killed");
  unpack("yarrow.db", data);
  unpack("yarrow.db-wal", data);
  const peer = await createPeer({ data, historyMs });
  expect(await lookInto(peer)).toEqual(held.documents);
  expect(peer.status().root).toBe(held.root);
  expect(peer.quarantined()).toMatchObject(held.quarantined);
  expect((await peer.at(held.second.at).open("story")).roots["body"]?.value).toBe(held.second.body);
  expect((await peer.history("story", { togetherMs: 0 }))?.entries).toHaveLength(held.history);
  await peer.waitFor(held.token);
  const changes = peer.changes({ since: held.cursor })[Symbol.asyncIterator]();
  await peer.delete("story");
  expect((await changes.next()).value).toMatchObject({ name: "story", kind: "delete" });
  await peer.close();

  await restoreBackup(unpack("notes.backup", bench.folder), join(bench.folder, "copy"), { acceptDamage: true });
  const restored = await createPeer({ data: join(bench.folder, "copy"), historyMs });
  expect((await lookInto(restored)).map(({ name }) => name)).toEqual(held.documents.map(({ name }) => name));
  expect((await restored.show("story"))?.roots["body"]?.value).toBe("once upon a time");
  await restored.close();
});
