/** Runs one scenario of `sqlite/full-disk.e2e.test.ts` in a folder that is a small file system of its own. */
import assert from "node:assert/strict";
import { globSync, readFileSync, rmSync, statSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { FileStore } from "../src/files/store.ts";
import { sqliteStorage } from "../src/sqlite.ts";
import { Forgotten } from "../src/storage/forgotten.ts";
import { UserStorage } from "../src/storage/user-storage.ts";

const [folder, scenario] = process.argv.slice(2);
const file = join(folder, "yarrow.db");
const PHOTO_BYTES = 600_000;

const filesOnDisk = () => globSync(`${file}*`).map((path) => [path, readFileSync(path)]);
const isOnDisk = (word) => filesOnDisk().some(([, bytes]) => bytes.includes(word));
const photoOf = (word, bytes = PHOTO_BYTES) => new Blob([Buffer.alloc(bytes, word)]);

function leaveFree(bytes) {
  rmSync(join(folder, "other"), { force: true });
  const { bavail, bsize } = statfsSync(folder);
  writeFileSync(join(folder, "other"), Buffer.alloc(bavail * bsize - bytes));
}

function start(afterStatement = () => {}) {
  const database = new DatabaseSync(file);
  const backend = sqliteStorage((sql, parameters) => {
    const rows = database.prepare(sql).all(...parameters);
    afterStatement(sql);
    return rows;
  });
  const logIn = (user) => {
    const storage = new UserStorage(backend, user);
    const files = new FileStore(storage, new Forgotten(storage), () => {});
    return {
      storage,
      keep: (id, blob) => files.keep(`${id} job`, "job", { blob, etag: id }),
      add: (id, blob) => files.addUnsent({ id }, blob),
      has: async (id, blob) => (await (await files.read(id))?.blob.text()) === (await blob.text()),
    };
  };
  return { database, logIn, pragma: (name) => Object.values(database.prepare(`PRAGMA ${name}`).get())[0] };
}

/** Each photo is larger than the free space, and Bob's must move if the file is to shrink. */
async function sharePhone({ logIn }) {
  const ann = logIn("ann");
  await ann.keep("1", photoOf("private"));
  await logIn("bob").add("2", photoOf("bob's"));
  leaveFree(150_000);
  return ann;
}

async function assertOnlyBob({ logIn, pragma }, autoVacuum) {
  assert.deepEqual(await logIn("ann").storage.list("yarrow/ann/"), []);
  assert.equal(isOnDisk("private"), false);
  assert.ok(await logIn("bob").has("2", photoOf("bob's")));
  assert.deepEqual(["integrity_check", "auto_vacuum", "secure_delete"].map(pragma), ["ok", autoVacuum, 1]);
  if (autoVacuum) assert.ok(statSync(file).size < 1.2 * PHOTO_BYTES);
}

const SCENARIOS = {
  async logout(phone, autoVacuum) {
    await (await sharePhone(phone)).storage.logout();
    assert.equal(isOnDisk("private"), false);
    await assertOnlyBob(phone, autoVacuum);
  },

  async kill(phone, autoVacuum) {
    await sharePhone(phone);
    phone.database.close();
    const moments = [];
    const watched = start(
      (sql) => (moments.length || sql.startsWith("ALTER")) && moments.push(sql === "COMMIT" && filesOnDisk()),
    );
    await watched.logIn("ann").storage.logout();
    watched.database.close();
    assert.ok(moments.filter(Boolean).length > 4);
    for (const files of moments.filter(Boolean)) {
      for (const [path, bytes] of files) writeFileSync(path, bytes);
      const next = start();
      await assertOnlyBob(next, autoVacuum);
      next.database.close();
    }
  },

  async evict({ logIn }) {
    const ann = logIn("ann");
    await ann.keep("video", photoOf("copy", 5 * PHOTO_BYTES));
    await ann.add("0", photoOf("first"));
    leaveFree(1_200_000);
    for (const id of ["1", "2", "3"]) await ann.add(id, photoOf(id));
    assert.ok(await ann.has("0", photoOf("first")));
    assert.equal(isOnDisk("copycopy"), false);
  },

  async fill({ logIn }) {
    for (const free of [900_000, 2_000_000, 2_300_000, 5_000_000]) {
      const ann = logIn("ann");
      leaveFree(free);
      const addAll = async () => {
        for (let id = 0; id < 100; id++) await ann.add(`${id}`, photoOf("private"));
      };
      await assert.rejects(addAll, { name: "QuotaExceededError" });
      await logIn("bob").storage.visit("yarrow/bob/note", { rows: {} }, ({ rows }) => rows.put("text", free));
      await ann.storage.logout();
      assert.equal(isOnDisk("private"), false);
    }
  },
};

// A file that has a table of the application does not shrink.
for (const autoVacuum of [1, 0]) {
  for (const path of globSync(join(folder, "*"))) rmSync(path);
  const phone = start();
  if (!autoVacuum) phone.database.exec("CREATE TABLE settings (name)");
  await SCENARIOS[scenario](phone, autoVacuum);
  if (phone.database.isOpen) phone.database.close();
}
