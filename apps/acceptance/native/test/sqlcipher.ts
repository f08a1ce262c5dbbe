/** Runs the guide's code for encryption on real SQLCipher, which `buildApp` installs. */
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { onTestFinished } from "vitest";
import { sqliteStorage } from "@yarrow/client/sqlite";
import { project } from "./build-app.ts";

const guide = readFileSync(join(import.meta.dirname, "../../../../docs/guides/native.md"), "utf8");
const code = /## Encrypt the file[^]*?```js\n([^]*?)```/.exec(guide)[1].replaceAll(/^import .*/gm, "");

/** `secrets` is the phone's secure store. */
export function openEncrypted(folder, secrets = new Map()) {
  const { Database } = createRequire(join(project, "index.js"))("@signalapp/sqlcipher");
  let database;
  const all = (sql, parameters = []) => {
    const statement = database.prepare(sql);
    try {
      return statement.all(parameters);
    } finally {
      statement.close();
    }
  };
  const globals = {
    sqliteStorage,
    getRandomBytes: randomBytes,
    SecureStore: { getItem: (name) => secrets.get(name), setItem: (name, value) => secrets.set(name, value) },
    openDatabaseSync: (name) => {
      database = new Database(join(folder, name));
      return { execSync: all, getFirstSync: (sql) => all(sql)[0], getAllAsync: async (...call) => all(...call) };
    },
  };
  runInNewContext(code, globals);
  const { storage } = globals.yarrow;
  let closed;
  const close = () => (closed ??= storage.idle().then(() => database.close()));
  onTestFinished(close);
  return { storage, close };
}
