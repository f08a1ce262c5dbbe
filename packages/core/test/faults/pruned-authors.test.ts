/** A fault scenario of its own, because the ledgers of a random run stay too small to be pruned. */
import { expect, it, onTestFinished } from "vitest";
import { sweep } from "@yarrow/testing/rounds";
import { ANN, BOB, editEachMinute, movableDate, recordsOf } from "../features/authors/long-use.ts";
import { append, edit } from "../features/versions/helpers.ts";
import { Sites } from "./sites.ts";

const MINUTES = 40;
/** The links must survive the leaps of the clock. */
const limits = { redialMinMs: 20, redialMaxMs: 200, digestSettleMs: 20, linkSilentMs: 86_400_000 };

it.each(sweep([2, 1, 3]))(
  "[FLT1] [WHO20] a version of a disconnected site keeps its authors if another site prunes them and stops after commit %i",
  { timeout: 120_000 },
  async (commits) => {
    const nextMinute = movableDate();
    const sites = new Sites({
      hasSpaces: false,
      hasArchive: false,
      options: { limits, log: () => {} },
      onStart: () => {},
    });
    onTestFinished(() => sites.close());
    await sites.start();
    const [office, other, ship] = sites.all;
    const runsAt = async ({ peer }, version?) =>
      (await peer.authors("a", { version })).runs.map(({ by, text, at }) => [by, text, at]);
    {
      await using note = await office.peer.open("a", { principal: ANN });
      await editEachMinute(note, MINUTES, nextMinute, (doc, minute) => doc.getText("body").insert(minute, "x"));
    }
    await sites.settle({ isFinal: true });
    await sites.cut(ship);
    const { id } = await ship.peer.saveVersion("a", { label: "at sea" });
    await edit(office.peer, "a", (body) => body.delete(1, MINUTES - 1), ANN);
    const [first] = await runsAt(office);

    // A process examines a ledger when it first writes to it.
    await sites.restart(office);
    await sites.settle({ isFinal: true });
    await append(office.peer, "a", "1", BOB);
    office.commitsLeft = commits;
    await sites.settle({ isFinal: true });
    await sites.recover();
    await append(other.peer, "a", "2", BOB);
    await sites.settle({ isFinal: true });
    await sites.heal();

    for (const site of sites.all) {
      expect(recordsOf(site.folder, "a").length).toBeLessThan(10);
      expect((await runsAt(site))[0]).toEqual(first);
      expect((await runsAt(site, id)).map(([by, text]) => [by, text])).toEqual([[ANN, "x".repeat(MINUTES)]]);
    }
  },
);
