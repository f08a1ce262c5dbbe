/** What the user and the network do to a tablet in a random run. */
import { setTimeout as sleep } from "node:timers/promises";
import { HANGS } from "@yarrow/client/test/clients.ts";
import { Random } from "../random.ts";
import { NOTES } from "./tablet.ts";

const STEPS = 50;
/** The user's longest pause between two steps. It lets faults strike at any point of a transfer. */
const PAUSE_MS_MAX = 150;

const ACTIONS = [
  ({ tablet, tab, random }) => tablet.work(tab, "document", random.pick([...NOTES, "notes/new"])),
  ({ tablet, tab, random }) => tablet.work(tab, "record", random.pick(tablet.jobs)),
  ({ tablet, tab, random }) => {
    if (random.chance(0.5) && tablet.obsolete.length > 0) return tablet.work(tab, "deletion", tablet.obsolete.pop());
    tablet.jobs.push(`jobs/${tablet.jobs.length}`);
    return tablet.work(tab, "record", tablet.jobs.at(-1));
  },
  ({ tablet, tab, random }) =>
    tablet.work(tab, "file", random.pick([...NOTES, ...tablet.jobs]), random.pick([100, 70_000])),
  ({ tablet, tab, random }) =>
    tablet.load(tab, random.chance(0.5) ? "current" : tablet.tabs[tab].release, random.between(0, 1)),
  ({ tablet, tab }) => {
    tablet.trace.push(`tab ${tab} closes everything and calls saved()`);
    return tablet.call(tab, "closeAll").then(() => void tablet.askSaved(tab));
  },
];

const FAULTS = {
  "go down": ({ wires }) => wires.forEach((wire) => wire.cut()),
  "fall silent": ({ wires }) => wires.forEach((wire) => (wire.mode = "frozen")),
  hang: ({ wires, random }) => wires.forEach((wire) => wire.hang(random.pick(HANGS))),
  "drop again and again": ({ wires, random }) => {
    for (const wire of wires) wire.allow = (bytes) => (random.chance(0.15) ? random.between(0, bytes) : bytes);
  },
  "lose every answer": ({ wires }) => {
    for (const wire of wires) wire.allow = (bytes, toPeer) => (toPeer ? bytes : 0);
  },
};

const EVENTS = {
  "the token expires": (tablet) => expire(tablet, true),
  "the login expires": (tablet) => expire(tablet, false),
  "the peers lose each other": ({ peers }) => peers[1].pauseLinks(true),
};

export async function runSteps(tablet, seed) {
  const choices = new Random(seed);
  for (let step = 0; step < STEPS; step++) {
    const random = choices.fork();
    const roll = choices.next();
    if (roll < 0.7) await choices.pick(ACTIONS)({ tablet, random, tab: choices.between(0, 1) });
    else if (roll < 0.84) {
      const [lines, [what, fault]] = [choices.pick([[0], [1], [0, 1], [0, 1]]), choices.pick(Object.entries(FAULTS))];
      tablet.trace.push(`the lines to the peers [${lines.join()}] ${what}`);
      fault({ wires: lines.map((line) => tablet.wires[line]), random });
    } else if (roll < 0.91) {
      const [what, event] = choices.pick(Object.entries(EVENTS));
      tablet.trace.push(what);
      await event(tablet);
    } else await tablet.heal();
    await sleep(choices.between(0, PAUSE_MS_MAX));
  }
  await tablet.heal();
}

function expire({ tokens, peers }, isRenewed) {
  tokens.valid++;
  if (isRenewed) tokens.issued = tokens.valid;
  return Promise.all(peers.map((peer) => peer.recheck()));
}
