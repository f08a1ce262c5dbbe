/** The schema version that makes older releases, which know only version 1, refuse a protected folder. */
import { join } from "node:path";
import Database from "better-sqlite3";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { restoreBackup, restorePast } from "../../src/index.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

function schemaOf(folder) {
  const database = new Database(join(folder, "yarrow.db"));
  const schema = database.prepare("SELECT value FROM meta WHERE key = 'schema_version'").pluck().get();
  database.close();
  return schema;
}

it(
  "[STO70] a folder stays at schema 3 until it uses authentication, and then it and its restores have schema 1003",
  LONG,
  async () => {
    const [data, work] = [temporaryFolder(), temporaryFolder()];
    await (await startPeer({ data })).close();
    expect(schemaOf(data)).toBe("3");
    await (await startPeer({ data, authorize: () => undefined })).close();
    expect(schemaOf(data)).toBe("1003");
    const peer = await startPeer({ data });
    const file = join(work, "backup");
    const { takenMs, schema } = await peer.backup(file);
    await peer.close();
    expect([schemaOf(data), schema]).toEqual(["1003", 1003]);
    await restoreBackup(file, join(work, "whole"));
    await restorePast(file, join(work, "past"), { at: takenMs });
    expect([schemaOf(join(work, "whole")), schemaOf(join(work, "past"))]).toEqual(["1003", "1003"]);
  },
);
