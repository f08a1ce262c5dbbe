import { createReadStream, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { verifyBackup } from "../../src/backup/offline.ts";
import { fetchBackup } from "../../src/backup/hand-over.ts";
import { askPeer } from "../ask.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

/** What a command of another unit or container says: a folder of that path, and another one. */
const WRONG_REGION = { device: "1", number: "1" };

it(
  "[BAK18] if the peer and the command see different folders, a backup is staged in the data folder and removed after download",
  LONG,
  async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    const wanted = join(temporaryFolder(), "notes.backup");
    const body = { file: wanted, seen: { path: join(wanted, ".."), ...WRONG_REGION } };
    const { offered } = (await askPeer(data, "POST", "/backup", body)).json() as { offered: string };
    expect(existsSync(wanted)).toBe(false);
    expect(peer.status().backup.last?.file).toBe(wanted);
    const { bytes } = await askPeer(data, "GET", `/backup/${offered}`);
    const given = (async function* () {
      yield bytes;
    })();
    await fetchBackup({ bytes: given, size: bytes.length, file: wanted, force: false, onProgress: undefined });
    expect((await verifyBackup(wanted)).peerId).toBe(peer.peerId);
    expect(statSync(wanted).mode & 0o777).toBe(0o600);
    await until(() => readdirSync(join(data, "hand-over")).length === 0);
    expect((await askPeer(data, "GET", `/backup/${offered}`)).status).toBe(404);
  },
);

it("[BAK18] a caller that does not identify its folder gets the backup at the requested path", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const wanted = join(temporaryFolder(), "notes.backup");
  expect((await askPeer(data, "POST", "/backup", { file: wanted })).status).toBe(200);
  expect((await verifyBackup(wanted)).peerId).toBe(peer.peerId);
});

it("[BAK18] a backup that comes only in part leaves no file", async () => {
  const file = join(temporaryFolder(), "notes.backup");
  const half = (async function* () {
    yield new Uint8Array(10);
  })();
  const fetched = fetchBackup({ bytes: half, size: 20, file, force: false, onProgress: undefined });
  await expect(fetched).rejects.toMatchObject({ code: "YARROW_BACKUP_FAILED" });
  expect(readdirSync(join(file, ".."))).toEqual([]);
});

it("[BAK330] a doubtful download is kept beside the file that it was to replace", async () => {
  const [file, unsynced] = ["notes.backup", "unsynced.backup"].map((name) => join(temporaryFolder(), name));
  await (await startPeer({ peers: ["ws://127.0.0.1:1"] })).backup(unsynced);
  writeFileSync(file, "earlier");
  const download = { bytes: createReadStream(unsynced), size: statSync(unsynced).size };
  await expect(fetchBackup({ ...download, file, force: true, onProgress: undefined })).rejects.toThrow("initial sync");
  expect(readFileSync(file, "utf8")).toBe("earlier");
  expect((await verifyBackup(`${file}.doubtful`)).filling).toBe(true);
});
