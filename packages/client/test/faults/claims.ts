/** Checks a page's claims about its typing at the moment when it makes them. */
import { namespaceOf } from "../../src/storage/user-storage.ts";
import { copiesAt } from "./ledger.ts";

const COPY_SCHEMA = { updates: { autoIncrement: true }, custom: {} };

/** Call it in the tick of the edit. A peer must have the word whenever the document or the outbox first says `saved`. */
export function checkSaved(device, page, note, change): void {
  const check = async (claim) => {
    if (page.status === "killed" || (await hasArrived(device, change))) return;
    report(device, `${claim} is wrong`, change);
  };
  note.saved().then(
    () => check("the document's saved()"),
    () => {},
  );
  for (const [owner, source] of Object.entries({ document: note, outbox: page.box })) {
    if (source.state.saved) report(device, `the ${owner} is saved in the tick of an edit`, change);
    const unsubscribe = source.subscribe(({ saved }) => {
      if (!saved) return;
      unsubscribe();
      void check(`the ${owner}'s saved`);
    });
  }
}

/** The page has closed, and has reported no failure. The store or a peer must have the word, which is then owed. */
export async function checkStored(device, change): Promise<void> {
  device.ledger.promise(change);
  // Another page may save the word and remove its copy, so the peers are asked last.
  if (!(await isInStore(device, change)) && !(await hasArrived(device, change))) report(device, "not stored", change);
}

export function report(device, what, { name, word, isExcused }): void {
  if (isExcused) return;
  device.violations.push(`${what}: document ${name} ${word}`);
  device.log(device.violations.at(-1));
}

async function hasArrived({ peers }, change): Promise<boolean> {
  return (await Promise.all(peers.map((peer) => copiesAt(peer, change).catch(() => 0)))).some(Boolean);
}

async function isInStore({ backEnd }, { user, name, word }): Promise<boolean> {
  const copy = namespaceOf(user) + name;
  if (!(await backEnd.list()).includes(copy)) return false;
  const database = await backEnd.open(
    copy,
    COPY_SCHEMA,
    () => {},
    () => false,
  );
  const rows = await database.transact(["updates"], "readonly", ({ updates }) => updates.getAll());
  database.close();
  return rows.some((row) => Buffer.from(row).includes(word));
}
