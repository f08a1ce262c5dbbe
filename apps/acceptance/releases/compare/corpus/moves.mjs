/** A move between spaces while another site changes the source, and the forwarding of its late changes. */
import { exportStates } from "@yarrow/core";
import { attempt, inOrder, observe, pick, see } from "./observe.mjs";
import { duringOutage, site } from "./sites.mjs";

const asBob = { principal: "bob" };
const LATE_CHANGES = {
  edit: (shop, name) => shop.writeRecords([{ name, value: { count: 2 } }], asBob),
  refused: (shop, name) => shop.writeRecords([{ name, value: { count: -1 } }], asBob),
  removal: (shop, name) => shop.writeRecords([{ name, value: { note: null } }], asBob),
  file: (shop, name) => shop.addFile(name, Buffer.from("late"), { id: "late", ...asBob }),
};

export async function all() {
  const spaces = { north: {}, south: {} };
  const validate = { "south/": ({ after }) => (after?.data.count < 0 ? "negative" : undefined) };
  const office = await site("office", { spaces, validate });
  const shop = await site("shop", { spaces, peers: [office.url] });
  for (const key of Object.keys(LATE_CHANGES)) {
    await office.writeRecords([{ name: `north/${key}`, value: { count: 1, note: "old" } }]);
    await office.addFile(`north/${key}`, Buffer.from("scan"), { id: "scan" });
  }
  await see(() => office.delete("north/edit", { moved: { files: [] } }));
  await duringOutage(office, shop, async () => {
    for (const [key, change] of Object.entries(LATE_CHANGES)) {
      await change(shop, `north/${key}`);
      await move(office, `north/${key}`, `south/${key}`);
    }
  });
  for (const key of Object.keys(LATE_CHANGES)) await forward(office, `north/${key}`, `south/${key}`);
}

async function move(peer, from, to) {
  const { fingerprint } = await peer.show(from);
  const files = await peer.files(from);
  for (const { state } of exportStates("office", from, { move: true })) await peer.importState(to, state);
  await see(() => peer.delete(from, { expects: fingerprint, moved: { files } }));
  await see(() => peer.files(to));
}

async function forward(peer, from, to) {
  const conflicts = await peer.conflicts({ name: from });
  observe(`the conflicts of ${from}`, inOrder(conflicts.map((conflict) => pick(conflict, "kind value"))));
  for (const { version } of conflicts.filter((conflict) => conflict.version)) {
    const { update } = await peer.openVersion(from, version);
    const state = { incarnation: 1, fence: [], update };
    for (const access of ["read", "write", "write"])
      observe(`importState into ${to} with the access ${access}`, {
        result: await attempt(() => peer.importState(to, state, { as: { user: "bob", access } })),
        value: (await peer.record(to)).value,
      });
  }
}
