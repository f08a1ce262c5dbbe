/** The step in which an application forgets a prefix, and check 6. The other checks show that it loses no change. */
import { oneOf } from "./chance.ts";
import { NAMES } from "./plan.ts";
import { pass } from "./time.ts";

/** Longer than the time after which a tab writes its memory to a store that has failed. */
const WRITE_BACK_MS = 7_000;
/** `removeFromDevice` tries this many removals in turn, and each can wait for storage deadlines of its own (WEB101). */
const REMOVALS = 6;

/** A device without a network stands for one whose right has ended. Any other may load the prefix again at once. */
export async function forget(world, step): Promise<void> {
  const { prefix = oneOf(["jobs/", "jobs/a/"]), killAfterMs = oneOf([0, 0, 0, 60, 100, 200]) } = step;
  const device = world.devices[step.device];
  const lines = device.lines.map(({ kind }) => kind);
  const isCutOff = oneOf([true, true, false]);
  if (isCutOff) world.setLines(device, ["down", "down"]);
  // The guarantees name this loss: a forgotten row may have been the last copy of what a restored peer lacks.
  const stays = ({ tab, name }) => tab.device !== device || !name.startsWith(prefix);
  world.lastCopies = world.lastCopies.filter(stays);
  world.deniedCopies = world.deniedCopies.filter(stays);
  if (killAfterMs) {
    const killed = world.tabOf(step);
    killed.forget(prefix).catch(() => {});
    await pass(killAfterMs);
    killed.kill();
  }
  const tab = world.tabOf(step);
  const call = tab.forget(prefix);
  const outcome = await world.outcome(tab, call, REMOVALS);
  const box = tab.isRunning && tab.openOutbox();
  await pass(oneOf([100, WRITE_BACK_MS]));
  if (isCutOff && tab.isRunning && outcome === "fulfilled")
    checkForgotten(world, device, prefix, [...(await call).unsent, ...box.state.items]);
  for (const { lists } of device.tabs)
    for (const [key, { state }] of lists) if (state.connection === "closed") lists.delete(key);
  world.setLines(device, lines);
}

function checkForgotten(world, device, prefix, unsent): void {
  const { ledger } = world;
  const mayStay = (name) => !name.startsWith(prefix) || unsent.some((item) => item.name === name);
  // A rename takes words to other names.
  const allNames = [...NAMES, ...world.renameTargets];
  // A document that is unsent or outside the prefix keeps all that it has, also from before it followed a rename.
  for (const word of device.storedWords(allNames.filter(mayStay))) {
    const { name } = ledger.changeOf(word);
    const names = [name, ...allNames.filter((other) => ledger.known(device, other).has(word))];
    if (!names.some(mayStay)) world.report("unforgotten", name, `the store of ${device.user} still has ${word}`);
  }
}
