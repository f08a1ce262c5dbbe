/** The table of operations, row by row: each is checked by the rules, or is listed as exempt. */
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { ROUTES } from "../../src/http/route-list.ts";
import { OPERATIONS, OTHER_OPERATIONS } from "../../src/scopes/operations.ts";
import { settle } from "../peers.ts";
import { PATHS, preparePath, startShop } from "./paths.ts";

/** Rows of the table, with their routes, and single routes. */
const EXEMPT = {
  "change no document":
    `show read renamedTo history versions openVersion files readFile authors broadcastStateless waitFor
    documents changes search record records conflicts consume query cursor at openPast conflictsOfName`.split(/\s+/),
  "read a collection": ["POST /changes"],
  "write only reserved names":
    `saveVersion removeVersion addFile removeFile resumeUpload dismissConflict dismissConflicts
    revoke exportKeys`.split(/\s+/),
  "must always be possible": ["erase"],
  "write only what the application itself has stored": ["flush", "reset"],
  "operate the peer": `release verify compact setRole pauseLinks waitUntilFresh rebuildProjection quarantined backup
    limitLink forgetPeer skipInitialSync status ready metrics recheck space setSpaces on close links members monitor`.split(
    /\s+/,
  ),
  "pass on requests and sessions": ["handleUpgrade", "handleRequest", "fetch"],
};

describe("rules and the table of operations", () => {
  it("[RULE1] checks every method and route that is not listed as exempt", () => {
    const rows = { ...OPERATIONS, ...OTHER_OPERATIONS };
    const exempt = Object.values(EXEMPT)
      .flat()
      .flatMap((key) => [key, ...(rows[key]?.routes ?? [])]);
    const checked = [...Object.keys(OPERATIONS), ...Object.keys(ROUTES)].filter((key) => !exempt.includes(key));
    expect(new Set(PATHS.map(({ operation }) => operation))).toEqual(new Set(checked));
  });

  it("[RULE1] [RULE2] tells the rule the user of each, and stores nothing until the rule agrees", LONG, async () => {
    let [forbidden, asked] = ["", []];
    const shop = await startShop(({ name, user, access, before, after }) => {
      if (!forbidden || !JSON.stringify(after ?? before).includes(forbidden)) return undefined;
      asked.push({ name, user, access, deletes: after === undefined });
      return `no ${forbidden}`;
    });
    const { peer } = shop;
    for (const [index, path] of PATHS.entries()) {
      const [name, item, title] = [`orders/${index}x`, `item${index}`, `${path.operation}: ${path.variant}`];
      const write = await preparePath(shop, path, name, item);
      await settle(peer);
      // The root covers reserved documents too, and so authors, conflicts and the records of renames.
      const { root } = peer.status();
      [forbidden, asked] = [item, []];
      const error = await write().catch((thrown) => thrown);
      expect(error, title).toMatchObject({ code: "YARROW_WRITE_REFUSED", reason: `no ${item}` });
      expect(error.message, title).toContain(`no ${item}`);
      if (path.operation.endsWith("{name}")) expect(error.status, title).toBe(422);
      const access = path.operation in OPERATIONS ? "manage" : (path.access ?? "write");
      const user = path.isNameless ? undefined : "ann";
      expect(asked, title).toEqual([{ name, user, access, deletes: path.deletes === true }]);
      await settle(peer);
      expect(peer.status().root, title).toBe(root);

      forbidden = "";
      await write();
      const isShown = JSON.stringify((await peer.show(name))?.roots ?? {}).includes(item);
      expect(isShown, title).toBe(!path.deletes && !path.isTrial);
    }
  });
});
