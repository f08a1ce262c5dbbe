/** Shared writes that create the same nested object at several sites, in a document of their own. */
import { waitUntil } from "./sites.ts";

const SHARED = { format: "merge-patch", shared: true };

/** The sites may be cut off from each other. This one may then rename the document. Each also makes an equal sale. */
export async function createSameObject({ sites, peer, name, random, ledger }) {
  const own = `${name}/record-${ledger.records.size}`;
  const record = { names: [own], fields: [], sales: 0 };
  ledger.records.set(own, record);
  const add = async (at, target, field) => {
    await at.write(target, { photos: { [field]: { taken: true } } }, SHARED);
    record.fields.push(field);
    await sell(at, `${own}-bill`, field);
    record.sales++;
  };
  if (random.chance(0.5)) await peer.write(own, { status: "new" }, SHARED);
  const others = sites.all.filter((site) => site.peer !== peer && site.peer.status().role === "writer");
  for (const site of others) await add(site.peer, own, site.label);
  const renames = random.chance(0.5);
  return async (at) => {
    await add(at, own, "here");
    if (!renames) return;
    record.names.push(`${own}-renamed`);
    await at.rename(...record.names);
  };
}

async function sell(peer, name, till) {
  await peer.write(name, { [till]: true }, SHARED);
  const { value, base } = await peer.record(name);
  await peer.writeRecords([{ name, base, value: { sales: [...(value.sales ?? []), "coffee"] } }]);
}

/** Those that are visible or listed. */
async function countSales(peer, name) {
  const { content } = await peer.read(name, { format: "json" });
  return [...(content.sales ?? []), ...(await peer.conflicts({ name })).flatMap(({ value }) => value)].length;
}

/** No field may be a conflict, unless its whole document was kept because another site renamed one of that name. */
export async function checkSharedFields(sites, ledger) {
  const [{ peer }] = sites.all;
  const photosOf = async (name) => {
    const kept = (await peer.versions(name)).filter((version) => version.kept);
    const states = [await peer.show(name), ...(await Promise.all(kept.map(({ id }) => peer.openVersion(name, id))))];
    return states.flatMap((state) => Object.keys(state?.roots.data?.value.photos ?? {}));
  };
  for (const { names, fields, sales = 0 } of ledger.records.values()) {
    const bill = `${names[0]}-bill`;
    if (sales > 0) await waitUntil(`${bill} has ${sales} sales`, async () => (await countSales(peer, bill)) >= sales);
    await waitUntil(`${names[0]} has the fields ${fields.join()}`, async () => {
      const present = (await Promise.all(names.map(photosOf))).flat();
      return fields.every((field) => present.includes(field));
    });
  }
}
