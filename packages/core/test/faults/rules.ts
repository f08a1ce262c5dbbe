/** Valid and invalid writes under a rule that the site C does not have. `checkSharedFields` looks for the valid ones. */
const FORBIDDEN = "forbidden-field";
const PATCH = { format: "merge-patch", root: "data", shared: true };

const hasRule = (site) => site.label !== "C";
const refuseForbidden = ({ after }) => (JSON.stringify(after ?? {}).includes(FORBIDDEN) ? "not that field" : undefined);
export const rulesOf = (site, prefix) => (hasRule(site) ? { [`${prefix}ruled/`]: refuseForbidden } : "none");

const WAYS = [
  (peer, name, field, principal) => peer.write(name, { photos: { [field]: { taken: true } } }, { ...PATCH, principal }),
  async (peer, name, field, principal) => {
    await using handle = await peer.open(name, { principal });
    handle.doc.getMap("data").set("last", field);
    await handle.saved();
  },
  (peer, name, field, principal) => peer.write(name, field, { format: "text", root: "note", append: true, principal }),
];

/** Each writer adds a field to one record, between two writes that its rule refuses. This one may then rename it. */
export async function writeUnderRule({ sites, peer, user, random, ledger }) {
  const name = `${sites.prefix}ruled/${ledger.records.size}`;
  const record = { names: [name], fields: [] };
  ledger.records.set(name, record);
  const violate = async (at) => {
    if (!hasRule(sites.all.find((site) => site.peer === at))) return;
    await random
      .pick(WAYS)(at, name, FORBIDDEN, user)
      .then(
        () => Promise.reject(new Error(`accepted: an invalid write to ${name}`)),
        (error) => error.reason === "not that field" || Promise.reject(error),
      );
  };
  const add = async (at, field) => {
    await violate(at);
    await WAYS[0](at, name, field, user);
    record.fields.push(field);
    await violate(at);
  };
  for (const site of sites.all) if (site.peer !== peer && site.peer.role === "writer") await add(site.peer, site.label);
  const renames = random.chance(0.5);
  return async (at) => {
    await add(at, "here");
    if (!renames) return;
    record.names.push(`${name}-renamed`);
    await at.rename(name, `${name}-renamed`);
  };
}

export async function storedRefusals(sites) {
  const violations = [];
  const prefix = `${sites.prefix}ruled/`;
  for (const { peer, label } of sites.all) {
    const documents = await Promise.all(peer.documents({ prefix }).map(({ name }) => peer.show(name)));
    const shown = [documents.map(({ roots }) => roots), await peer.conflicts({ prefix })];
    if (JSON.stringify(shown).includes(FORBIDDEN)) violations.push(`invalid: ${label} has a write that was refused`);
  }
  return violations;
}
