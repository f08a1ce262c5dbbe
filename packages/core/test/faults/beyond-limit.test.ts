/** A fault scenario of its own, because random steps on a document of this size would take too long. */
import { createHash } from "node:crypto";
import { rmSync } from "node:fs";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { connectSynced } from "../stock-client.ts";
import { textAt } from "./ledger.ts";
import { Run } from "./run.ts";

const MIB = 1024 * 1024;
const digestOf = (text) => createHash("sha256").update(text).digest("hex");

function pasted(letter) {
  const doc = new Y.Doc();
  doc.getText("text").insert(0, letter.repeat(14 * MIB));
  return Y.encodeStateAsUpdate(doc);
}

it(
  "[FLT1] a document that three sites merged beyond the size limit survives a lost disk and a stop, and can be shrunk",
  // It computes for two minutes, on a core that it shares with other tests and with the checks.
  { ...LONG, timeout: 1_800_000 },
  async () => {
    const run = new Run(1);
    const { sites } = run;
    sites.settleMs = 600_000;
    const [first, second, replaced] = sites.all;
    const shown = (name) => Promise.all(sites.all.map(async ({ peer }) => digestOf(await textAt(peer, name))));
    const steps = async () => {
      for (const site of sites.all) await sites.cut(site);
      for (const site of sites.all) await site.peer.importUpdate("board", pasted(site.label));
      await run.heal();
      const merged = await textAt(first.peer, "board");
      expect(merged.length).toBe(42 * MIB);
      const everywhere = sites.all.map(() => digestOf(merged));

      run.note(`${replaced.label} loses its disk`);
      await replaced.host.close();
      rmSync(replaced.folder, { recursive: true });
      await sites.restart(replaced);
      await sites.cut(replaced);
      await run.reconnect(replaced, replaced, 4);
      await run.heal();
      expect(await shown("board")).toEqual(everywhere);

      run.note("a tab opens it, and it is renamed");
      const tab = await connectSynced(replaced.host.url, "board");
      expect(tab.doc.getText("text").length).toBe(merged.length);
      tab.provider.destroy();
      await expect(first.peer.importUpdate("board", pasted("x"))).rejects.toThrow(/would grow/);
      await first.peer.rename("board", "renamed");
      await run.heal();
      expect(await shown("renamed")).toEqual(everywhere);

      run.note("it is copied, shrunk and edited again");
      await second.peer.copy("renamed", "copy");
      await second.peer.write("renamed", "short", { format: "text", overwrite: true });
      await second.peer.importUpdate("renamed", pasted("x"));
      await run.heal();
      expect(await shown("copy")).toEqual(everywhere);
      expect((await textAt(first.peer, "renamed")).length).toBe(14 * MIB + "short".length);
    };
    await expect(run.verify(steps, "vitest run packages/core/test/faults/beyond-limit")).resolves.toBeUndefined();
  },
);
