/** Two sites create different documents under one name during an outage. No rename may mix them. */
import * as Y from "yjs";
import { wordsIn } from "./ledger.ts";

const TEXT = { format: "text", root: "text" };
const template = new Y.Doc();
template.getText("text").insert(0, "Title ");
const TEMPLATE = Y.encodeStateAsUpdate(template);

const CREATIONS = [
  () => undefined,
  (peer, name) => peer.seed(name, TEMPLATE),
  (peer, name) => peer.importUpdate(name, TEMPLATE),
  (peer, name) => peer.importState(name, { incarnation: 1, fence: [], update: TEMPLATE }),
  (peer, name) => peer.write(name, "Tit", TEXT).then(() => peer.write(name, "Title ", { ...TEXT, overwrite: true })),
];

/** `edits` are the operations that each site performs on its document. The far site may rename it too. */
export function createAtTwoSites(...edits) {
  return async (step) => {
    const { sites, peer, random, ledger, names } = step;
    const far = sites.all.find((site) => site.isCut && site.peer !== peer)?.peer;
    if (far === undefined || [peer, far].some((one) => one.status().role !== "writer")) return undefined;
    const [name, create] = [`${step.name}/untitled-${names.size}`, random.pick(CREATIONS)];
    names.add(name);
    for (const at of [far, peer]) {
      const wordsBefore = ledger.words.size;
      await create(at, name);
      for (const edit of edits) await edit({ ...step, name })(at);
      const target = `${name}-${at === far ? "far" : "near"}`;
      names.add(target);
      ledger.confined.set(target, [...ledger.words.keys()].slice(wordsBefore));
    }
    if (random.chance(0.5)) await far.rename(name, `${name}-far`);
    return (at) => at.rename(name, `${name}-near`);
  };
}

export function mixed({ name, id, text }, ledger) {
  const own = ledger.confined.get(name);
  const foreign = own === undefined ? [] : wordsIn(text).filter((word) => !own.includes(word));
  return foreign.map((word) => `mixed: ${word} of another document is in ${name} ${id ?? ""}`);
}
