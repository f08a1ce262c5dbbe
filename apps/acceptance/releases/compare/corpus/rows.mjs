/** A peer with the `store` hook, while it and its application change the same pages. */
import { attempt, observe, pick, see } from "./observe.mjs";
import { requestTo } from "./requests.mjs";
import { settle, site } from "./sites.mjs";
import { hooksOf } from "./table.mjs";

const MARKDOWN = { format: "markdown" };
const CHANGES = {
  edit: (peer, name) => peer.write(name, "Again", MARKDOWN),
  rewrite: (peer, name, rows) => rows.set(name, { revision: 100, markdown: "Rewritten" }),
  blank: (peer, name, rows) => rows.set(name, { revision: 100 }),
  deletion: (peer, name) => peer.delete(name),
  erasure: (peer, name) => peer.erase(name),
  async rename(peer, name, rows) {
    rows.set(`${name}-2`, { revision: 1 });
    await peer.rename(name, `${name}-2`);
    await peer.flush(`${name}-2`);
  },
};

/** These calls settle the row before they return. */
const ENDINGS = ["deletion", "erasure", "rename"];

export async function all() {
  const rows = new Map();
  const peer = await site("office", { ...hooksOf(rows), admin: "127.0.0.1:0" });
  for (const [name, change] of Object.entries(CHANGES)) {
    rows.set(name, { revision: 1, markdown: "First" });
    await peer.write(name, "Edited", MARKDOWN);
    await settle(peer);
    await change(peer, name, rows);
    if (ENDINGS.includes(name)) observe(`the row when the ${name} has returned`, rows.get(name)?.markdown ?? null);
    observe(`peer.flush after the change "${name}"`, {
      result: await attempt(() => peer.flush(name)),
      rows: [name, `${name}-2`].map((key) => rows.get(key)?.markdown ?? null),
      content: await attempt(async () => (await peer.read(name, MARKDOWN))?.content),
    });
  }
  await settle(peer);
  rows.set("edit", { revision: 200, markdown: "Reset" });
  await see(() => peer.reset("edit"));
  await see(() => peer.reset("edit"));
  await see(() => peer.reset("absent"));
  for (const route of ["POST /flush/{name}", "POST /reset/{name}"]) {
    for (const as of [undefined, "ann", "ann:write", "ann:read"]) {
      const answer = await requestTo(peer, route, { name: "edit" }, { as });
      observe(`${route} as ${as ?? "the operator"}`, pick(answer, "status body"));
    }
  }
  await see(() => peer.metrics(), metricTypes);
}

/** An object, because a new key is no difference. */
function metricTypes(text) {
  return Object.fromEntries(Array.from(text.matchAll(/^# TYPE (yarrow_\w+) (\w+)$/gm), (match) => match.slice(1)));
}
