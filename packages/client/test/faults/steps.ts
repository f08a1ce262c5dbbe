/** What the users, the storage and the network do to a device in a random run. */
import { Random } from "@yarrow/core/test/faults/random.ts";
import { HANGS } from "../clients.ts";
import { ACCIDENTS } from "./accidents.ts";
import { SHELVES, USERS } from "./device.ts";
import { FAULTS } from "./faulty-storage.ts";

const STEPS = 80;
const PAGES_MAX = 3;
const AGING_SEED_OFFSET = 1_000_000;
const ACCIDENT_SEED_OFFSET = 2_000_000;
const DAY_MS = 86_400_000;
/** Ticks and their length. Without a pause, the next step meets calls that are under way. The last outlasts a deadline. */
const PAUSES = [[0], [0], [1, 10], [2, 10], [4, 50], [8, 50], [4, 250], [8, 250], [12, 1_000]];
const STATUSES = ["open", "paid"];

/** Each step has a weight. `page` is a running page whose user is logged in. */
const STEP_KINDS = [
  [12, ({ device, page, random }) => page.type(random.pick(device.notes))],
  [14, ({ device, page, random }) => page.patch(random.pick(device.orders), { status: random.pick(STATUSES) })],
  [4, ({ device, page }) => page.patch(newName(device, device.orders), { status: "open" })],
  [2, ({ device, page }) => device.obsolete.length > 0 && page.delete(device.obsolete.pop())],
  [4, photograph],
  [5, ({ device, page, random }) => page.addFile(random.pick(device.albums), random.pick([1, 1, 8_000]))],
  [6, ({ page, random }) => page.select(anyCondition(random))],
  [2, ({ device, page, random }) => (page.log("opens a document"), page.open(random.pick(device.notes)))],
  [2, ({ page }) => page.closeNotes()],
  [3, ({ device, page }) => (page.log("calls saved()"), device.askSaved(page))],
  [7, reload],
  [3, openPage],
  [2, restart],
  [2, leaveOrReturn],
  [1, discard],
  [2, erase],
  [1.5, logOut],
  [9, strikeStorage],
  [2, closeConnections],
  [1, stallStorage],
  [2, ({ device }) => (device.log("the store is cleared"), device.clear())],
  [3, ({ device }) => (device.log("storage works again"), device.healStorage())],
  [5, cutLines],
  [1, ({ device }) => (device.log("the peers lose each other"), device.peers[1].pauseLinks(true))],
  [2, ({ device }) => (device.log("the network works again"), device.healNetwork())],
  [0.5, ({ device }) => (device.log("a day passes"), device.tick(DAY_MS))],
];
const TOTAL_WEIGHT = STEP_KINDS.reduce((sum, [weight]) => sum + weight, 0);

/** These let the stored lists age, beside the other steps. Each has its chance to precede one of those. */
const AGING_KINDS = [
  [0.15, ({ page, random }) => page.browse(random.chance(0.1) ? undefined : { shelf: random.pick(SHELVES) })],
  [0.03, ({ page, random }) => page.forget(random.pick(["stock/", "stock/a/", "stock/a/"]))],
  [0.02, ({ device }) => (device.log("a month passes"), device.tick(31 * DAY_MS))],
];

export async function runSteps(device, seed) {
  const choices = new Random(seed);
  const aging = new Random(seed + AGING_SEED_OFFSET);
  const accidents = new Random(seed + ACCIDENT_SEED_OFFSET);
  for (let step = 0; step < STEPS; step++) {
    // What a step draws may depend on timing, and must not affect the later ones.
    const random = choices.fork();
    let roll = choices.next() * TOTAL_WEIGHT;
    const [, perform] = STEP_KINDS.find(([weight]) => (roll -= weight) < 0);
    device.release = aging.chance(0.3) ? "previous" : "current";
    const page = random.pick(activePages(device)) ?? openPage({ device, random });
    for (const [chance, age] of AGING_KINDS) {
      const own = aging.fork();
      if (own.chance(chance) && page.status === "running") await age({ device, page, random: own });
    }
    for (const [chance, happen] of ACCIDENTS) {
      const own = accidents.fork();
      if (own.chance(chance) && page.status === "running" && page.release === "current")
        await happen({ device, page, random: own });
    }
    if (page.status === "running") await perform({ device, page, random });
    const [ticks, ms] = choices.pick(PAUSES);
    for (let tick = 0; tick < ticks; tick++) await device.tick(ms);
    await device.checkLogouts();
  }
}

const activePages = (device) => device.pages.filter(({ status, isEnded }) => status === "running" && !isEnded);
const anyCondition = (random) => random.pick([undefined, ...STATUSES.map((status) => ({ status }))]);

function newName(device, names) {
  names.push(`${names[0].split("/")[0]}/${device.trace.length}`);
  return names.at(-1);
}

function openPage({ device, random }, user = random.chance(0.8) ? USERS[0] : USERS[1]) {
  if (device.pages.length >= PAGES_MAX) {
    device.pages[0].log("is closed");
    device.pages[0].kill();
  }
  const page = device.openPage(user, random.between(0, 1));
  if (random.chance(0.25)) strikeStorage({ page, random });
  page.select(anyCondition(random));
  return page;
}

function reload({ device, page, random }) {
  page.log("is killed");
  page.kill();
  if (random.chance(0.8)) openPage({ device, random }, page.user);
}

function restart({ device }) {
  device.log("the device restarts");
  for (const page of device.pages) page.kill();
  device.store.restart();
}

function leaveOrReturn({ device, page }) {
  const cached = device.pages.find(({ status }) => status === "cached");
  if (!device.store.hasPageCache) return;
  (cached ?? page).log(cached ? "returns from the back/forward cache" : "enters the back/forward cache");
  if (cached) cached.runtime.restore();
  else page.runtime.cache();
}

async function discard({ device, page, random }) {
  const item = random.pick(page.box.state.items.filter(({ name }) => name));
  if (!item) return;
  page.log(`discards ${item.kind} ${item.name} ${item.id ?? ""}`);
  const end = device.ledger.excuse(({ user, name, id }) => user === page.user && name === item.name && id === item.id);
  await device.outcome("the discard", page, page.box.discard(item));
  // The other pages hear of it.
  await device.tick();
  end();
}

/** The photo and its patch may go to a record that exists, a new one, or an erased one. */
function photograph({ device, page, random }) {
  const name = random.pick(device.orders);
  page.patch(name, { status: "open" });
  page.addFile(name, 1);
}

/** The name of an order stays in use. */
async function erase({ device, random }) {
  if (random.chance(0.7)) return device.erase(random.pick(device.orders));
  newName(device, device.notes);
  return device.erase(...device.notes.splice(1, 1));
}

/** A logout that rejects is repeated once storage works, as a user would. */
async function logOut({ device, page }) {
  const { user } = page;
  page.log("logs out");
  const pages = device.pages.filter((one) => one.user === user);
  for (const one of pages) one.isEnded = true;
  device.ledger.excuse((change) => change.user === user)();
  let outcome = await device.outcome("the logout", page, page.client.logout({ discard: true }));
  if (outcome?.status === "rejected") {
    device.healStorage();
    outcome = await device.outcome("the logout", page, page.client.logout({ discard: true }));
  }
  if (outcome?.status === "rejected") throw outcome.reason;
  await device.until("a page does not hear of the logout", () =>
    pages.every(({ status, hasLoggedOut }) => hasLoggedOut || status !== "running"),
  );
  if (outcome) device.absent.add(user);
}

function strikeStorage({ page, random }) {
  const [fault, passing, count] = [random.pick(FAULTS), random.between(0, 6), random.pick([1, 1, 3, 30])];
  page.log(`will meet "${fault}" ${count} times, after ${passing} calls`);
  page.storage.strike(fault, passing, count);
}

function closeConnections({ page, random }) {
  const hasEvent = random.chance(0.5);
  page.log(`loses its connections ${hasEvent ? "with" : "without"} an event`);
  page.storage.closeConnections(hasEvent);
}

function stallStorage({ device }) {
  device.log("storage stalls");
  device.stall ??= new Promise((resolve) => (device.endStall = resolve));
}

function cutLines({ device, random }) {
  const lines = random.pick([[0], [1], [0, 1], [0, 1], [0, 1]]);
  const [what, fault] = random.pick([
    ["go down", (wire) => wire.cut()],
    ["go down", (wire) => wire.cut()],
    ["fall silent", (wire) => (wire.mode = "frozen")],
    ...HANGS.map((way) => [`hang (${way})`, (wire) => wire.hang(way)]),
    ["lose every answer", (wire) => (wire.allow = (bytes, toPeer) => (toPeer ? bytes : 0))],
  ]);
  device.log(`the lines to the peers [${lines.join()}] ${what}`);
  for (const line of lines) fault(device.wires[line]);
}
