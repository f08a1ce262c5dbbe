/** `yarrow conflicts` on a peer that cannot read all of them. */
import { expect, test } from "vitest";
import { repairFolder } from "@yarrow/core/src/repair/repair-folder.ts";
import { edit, offlineUser } from "@yarrow/core/test/features/conflicts/outage.ts";
import { settle, startPeer } from "@yarrow/core/test/peers.ts";
import { pageWith, saleOf, stoppedShop } from "@yarrow/core/test/repair/shop.ts";
import { overwrite } from "@yarrow/core/test/repair/sites.ts";
import { LONG } from "@yarrow/testing/rounds";
import { run } from "../helpers/command.ts";

const setDose = (dose) => (doc) => {
  doc.getText("dose").delete(0, 1);
  doc.getText("dose").insert(0, dose);
};
const setX = (value) => (doc) => doc.getMap("data").set("x", value);

async function collide(peer, name, one, other) {
  const user = await offlineUser(peer, name);
  await edit(peer, one, { name });
  await user.send(other);
  await settle(peer);
}

test.each(["joined text", "ledger"])(
  "[CNF91] the command names a document whose %s is lost, covers the others, and fails",
  LONG,
  async (lost) => {
    const data = await stoppedShop(async (peer) => {
      const dose = `10 mg ${saleOf("dose").value.body}`;
      await edit(peer, (doc) => doc.getText("dose").insert(0, dose), { name: "joined" });
      await peer.writeRecords([saleOf("filler")]);
      await peer.writeRecords([saleOf("next")]);
      await collide(peer, "joined", setDose("2"), setDose("3"));
      for (const name of ["later", "last"]) await peer.writeRecords([saleOf(name)]);
      await edit(peer, setX(0), { name: "sound" });
      await collide(peer, "sound", setX(1), setX(2));
      expect((await peer.conflicts()).map(({ name }) => name)).toEqual(["joined", "joined", "sound"]);
    });
    overwrite(data, [pageWith(data, lost === "ledger" ? "next" : "dose")]);
    repairFolder({ kind: "repair", folder: data, keep: false });
    const peer = await startPeer({ data });
    expect(peer.quarantined().some(({ name }) => name.includes("/conflicts/"))).toBe(lost === "ledger");
    const yarrow = async (...words) => {
      const { code, stdout, stderr } = await run(["conflicts", ...words, "--json", "--data", data]);
      expect(stderr).toContain("cannot read all conflicts of joined");
      return { code, ...JSON.parse(stdout) };
    };
    expect(await yarrow("list")).toMatchObject({ code: 1, conflicts: [{ name: "sound" }], unreadable: ["joined"] });
    expect(await yarrow("dismiss", "--field", "x")).toEqual({ code: 1, dismissed: 1, unreadable: ["joined"] });
    expect((await peer.conflicts({ name: "joined" })).unreadable).toEqual(["joined"]);
    for (const { name } of peer.quarantined()) await peer.release(name);
    expect(await peer.conflicts()).not.toHaveProperty("unreadable");
  },
);
