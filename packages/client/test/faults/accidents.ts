/** What an application does to its own documents by mistake, or at a bad moment. */
import { onTestFinished, vi } from "vitest";
import { checkStored, report } from "./claims.ts";

const EVENTS = ["beforeAllTransactions", "beforeTransaction", "afterTransactionCleanup", "update", "updateV2"];
const MISTAKE = new Error("a mistake of the application");

/** Each has its chance to precede a step of a page with the current client. */
export const ACCIDENTS = [
  [0.06, throwInListener],
  [0.04, destroyDoc],
  [0.02, silenceDoc],
  [0.04, (step) => editAndClose(step)],
  [0.04, (step) => editAndClose(step, step.random.pick(["full", "fail"]))],
  [0.02, logOutUnchecked],
];

function makeMistake() {
  throw MISTAKE;
}

/** The listener throws at the page's own edit, or at whatever comes next. */
function throwInListener({ device, page, random }) {
  const [name, event] = [random.pick(device.notes), random.pick(EVENTS)];
  page.log(`has a listener of ${event} in ${name} that will throw`);
  hideMistakes();
  page.open(name).doc.once(event, makeMistake);
  if (random.chance(0.5)) page.type(name);
}

/** Another component goes on typing in the Y.Doc, or the same one mounts again. */
function destroyDoc({ device, page, random }) {
  const name = random.pick(device.notes);
  page.log(`destroys the Y.Doc of ${name}`);
  page.open(name).doc.destroy();
  if (random.chance(0.5)) page.closeNotes();
  page.type(name);
}

/** The edit before the silence is still owed. */
function silenceDoc({ device, page, random }) {
  const name = random.pick(device.notes);
  page.type(name);
  page.log(`makes the Y.Doc of ${name} silent`);
  const { doc } = page.open(name);
  doc.getMap("scratch").set("key", 1);
  doc.gcFilter = makeMistake;
  try {
    doc.getMap("scratch").delete("key");
  } catch (error) {
    if (error !== MISTAKE) throw error;
  }
  page.closeNotes();
}

/** The document may not have loaded yet. With a `fault`, storage fails from the edit on. */
async function editAndClose({ device, page, random }, fault?: string) {
  // These faults lie between the page and the store, so its `idle()` could not wait for them.
  if (device.stall || page.storage.hasHung || !page.storage.isQuiet) return;
  const name = random.pick(device.notes);
  page.storage.strike(fault, 0, fault ? 1_000 : 0);
  const note = page.open(name);
  const hadFailed = note.state.storage === "failed";
  page.type(name);
  const change = device.ledger.changes.at(-1);
  page.log(`closes its client in the same tick, with the fault ${fault}`);
  page.isEnded = true;
  page.client.close();

  const { idle } = page.storage.backEnd;
  const outcome = await device.outcome("the last writes", page, idle?.() ?? untilQuiet(page));
  const isWarned = idle ? outcome.status === "rejected" : note.state.storage === "failed";
  if (!isWarned && !hadFailed) await checkStored(device, change);
  if (isWarned && !fault && !hadFailed) report(device, "a failure is reported without a fault", change);
  page.kill();
}

/** Whatever its outcome, stored changes are still owed. If it resolves, so is all that its page had in memory. */
async function logOutUnchecked({ device, page }) {
  const pages = device.pages.filter(({ user }) => user === page.user);
  page.log("logs out without looking at the outbox");
  for (const one of pages) one.isEnded = true;
  const outcome = await device.outcome("the logout", page, page.client.logout());
  if (outcome?.status === "fulfilled")
    for (const change of device.ledger.changes) if (change.maker === page) device.ledger.promise(change);
  for (const one of pages) one.kill();
}

/** A browser has no `idle()`. One call to storage leads to the next within a turn of the event loop. */
async function untilQuiet({ storage }): Promise<void> {
  do await new Promise((resolve) => setImmediate(resolve));
  while (storage.isBusy);
}

function hideMistakes(): void {
  if (vi.isMockFunction(console.error)) return;
  const { error } = console;
  const spy = vi.spyOn(console, "error").mockImplementation((...values) => values[0] === MISTAKE || error(...values));
  onTestFinished(() => spy.mockRestore());
}
