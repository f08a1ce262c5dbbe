/** Moves by export and import. Both names lie in one space here, so that the faults of a site reach every step. */
import { exportStates } from "../../src/backup/export-documents.ts";
import { addFile } from "./files.ts";
import { textAt, wordsIn } from "./ledger.ts";

/** Every writer types into a new document, which then moves there and back. A retry continues an interrupted move. */
export function moveAndReturn(type, saveVersion) {
  return async (step) => {
    const { sites, peer, name, names, ledger } = step;
    const site = sites.all.find((one) => one.peer === peer);
    const [home, away] = ["home", "away"].map((place) => `${name}/${place}-${ledger.words.size}`);
    names.add(home).add(away);
    for (const prepare of [type, saveVersion, addFile]) await prepare({ ...step, name: home })(peer);
    const [file] = await peer.files(home);
    ledger.files.get(file.id).mayBeTwice = true;
    for (const other of sites.all) if (other.peer.role === "writer") await type({ ...step, name: home })(other.peer);
    await sites.settle();
    const words = wordsIn(await textAt(peer, home));
    const route = [home, away, home];
    return async (at) => {
      if (at !== site.peer) return;
      for (; route.length > 1; route.shift()) await move(site, route[0], route[1]);
      const returned = await textAt(at, home);
      if (!words.every((word) => returned.includes(word))) throw new Error(`${home} has returned as "${returned}"`);
      if (!(await at.files(home))[0]?.complete) throw new Error(`${home} has returned without its file`);
    };
  };
}

async function move({ peer, folder }, from, to) {
  const source = await peer.show(from);
  if (source.state === "deleted") return;
  for (const { state } of exportStates(folder, from, { move: true })) await peer.importState(to, state);
  await peer.delete(from, { expects: source.fingerprint });
}
