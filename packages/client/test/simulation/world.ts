/** One run: the sites, the devices, the steps of a plan, and the checks after them. */
import { CHECK_ALL_MS } from "../../src/ended/limits.ts";
import { RECORD_WAIT_MS } from "../../src/files/limits.ts";
import { WITHHELD_RETRY_MS_MAX } from "../../src/wire/collection-limits.ts";
import { POLL_MS } from "../../src/wire/limits.ts";
import { INJECTED } from "./answer-faults.ts";
import { reseed } from "./chance.ts";
import * as checks from "./checks.ts";
import { Device } from "./device.ts";
import { renewQueue } from "./full-queue.ts";
import { knownFaultOf } from "./known-faults.ts";
import { Ledger } from "./ledger.ts";
import { NAMES } from "./plan.ts";
import { Sites } from "./sites.ts";
import { FAULT_STEPS, STEPS } from "./steps.ts";
import { LISTS, Tab } from "./tab.ts";
import { jump, now, pass, runInVirtualTime } from "./time.ts";

/** Longer than the deadline of a call to storage, and than any backoff. */
const CALM_MS = 20_000;
/** Without faults, a device catches up in this time. */
const QUIET_MS = 5_000;
/** A call that takes longer counts as stuck. */
const CALL_MS_MAX = 120_000;

/** Resolves to the transcript, the known faults that the run has met, and the first other violation if there is one. */
export async function run(plan) {
  reseed(plan.seed);
  const world = new World(plan.hasFullQueue);
  renewQueue(plan.hasFullQueue);
  const crashed = (error) => world.report("crash", "", error?.stack ?? String(error));
  process.on("unhandledRejection", crashed);
  const play = () =>
    world
      .play(plan)
      .catch(crashed)
      .finally(() => world.close());
  await runInVirtualTime(play, () => world.checkTabs()).catch(crashed);
  process.off("unhandledRejection", crashed);
  return { transcript: world.transcript, violation: world.violation, knownFaults: [...world.knownFaults] };
}

class World {
  readonly transcript: string[] = [];
  readonly ledger = new Ledger();
  readonly devices = [new Device("ann"), new Device("ben")];
  readonly sites = new Sites(
    (document, isRefused) => this.ledger.ruled(document, isRefused),
    ({ level, message, fields }) => {
      if (level === "error" && !fields.fact?.startsWith("rolled-back") && !fields.error?.includes(INJECTED))
        this.report("crash", "", `${message} ${JSON.stringify(fields)}`);
    },
  );
  readonly renameTargets = new Set();
  readonly renamedWords = new Set();
  /** See `findLastCopies`. */
  lastCopies = [];
  /** Those of them that a peer has refused for lack of the right. */
  deniedCopies = [];
  /** The marks that a discard has ended. */
  readonly discarded = [];
  /** The titles of their rows in the guarantees. */
  readonly knownFaults = new Set<string>();
  violation;
  /** Since the last calm. */
  #hasFaults = false;
  /** The time in which a device catches up without faults. */
  readonly #quietMs;

  constructor(hasFullQueue) {
    this.#quietMs = hasFullQueue ? CALM_MS : QUIET_MS;
  }

  get tabs() {
    return this.devices.flatMap(({ tabs }) => tabs);
  }

  log(line): void {
    if (!this.violation) this.transcript.push(`${(now() / 1000).toFixed(3).padStart(9)}  ${line}`);
  }

  /** A known fault does not end the run, so that it hides no other violation. */
  report(kind, name, detail, facts = {}): void {
    const fault = knownFaultOf(this, { kind, name, ...facts });
    if (!fault) return void (this.violation ??= { kind, name, detail });
    this.log(`${kind}: ${name} ${detail} († ${fault})`);
    this.knownFaults.add(fault);
  }

  /** Starts the step's tab unless it is running. The user brings a frozen one to the front. */
  tabOf({ device: index, slot, site, hasOutbox }) {
    const device = this.devices[index];
    if (device.slots[slot]?.isRunning) {
      device.slots[slot].resume();
      return device.slots[slot];
    }
    const tab = new Tab(this, device, slot, site);
    device.slots[slot] = tab;
    if (hasOutbox) tab.openOutbox();
    return tab;
  }

  setLines(device, kinds): void {
    if (device.lines.every(({ kind }, site) => kind === kinds[site])) return;
    this.log(`the lines of ${device.user} are ${kinds.join(" and ")}`);
    const wasOffline = device.lines.every(({ kind }) => kind === "down");
    for (const [site, kind] of kinds.entries()) device.lines[site].set(kind);
    if (wasOffline) for (const tab of device.tabs) tab.emit("online");
  }

  /**
   * Resolves to the status of the promise, or to nothing if its tab is killed first. If the tab's storage has hung, a call
   * that goes on after a timeout gets the time of one call for each of its `attempts`.
   */
  async outcome(tab, promise, attempts = 1) {
    const settled = Promise.allSettled([promise]).then(([{ status }]) => status);
    const startedAt = now();
    const limitMs = () => CALL_MS_MAX * (tab.storage.hasHung ? attempts : 1);
    while (tab.isRunning && now() < startedAt + limitMs()) {
      const status = await Promise.race([settled, pass(1_000)]);
      if (status) return status;
    }
    if (tab.isRunning) this.report("stuck", "", `a call of ${tab.label} does not end`);
    return undefined;
  }

  /** Ends all faults, and gives everything time to catch up. */
  async calm(): Promise<void> {
    this.log("all faults end");
    for (const tab of this.tabs) tab.resume();
    for (const device of this.devices) this.setLines(device, ["up", "up"]);
    for (const tab of this.tabs) tab.storage.heal();
    // A request's deadline grows with each failure before it, so it can outlast any fixed wait.
    for (const { dropped } of this.devices.flatMap(({ lines }) => lines)) for (const fail of dropped.splice(0)) fail();
    this.sites.join();
    await this.sites.settle();
    const hasPhotos = this.tabs.some(({ outbox }) => outbox?.state.items.some(({ kind }) => kind === "file"));
    const calmMs = this.#hasFaults || hasPhotos ? CALM_MS : this.#quietMs;
    await pass(calmMs);
    this.#hasFaults = false;
    await this.sites.settle();
    await checks.checkGivenBack(this, this.lastCopies.splice(0), this.deniedCopies);
    // The end of a record that has left a device's selections arrives only when a poll's time is up.
    if (calmMs < CALM_MS) await pass(POLL_MS);
    await this.#noteEndedRecords();
  }

  checkTabs(): void {
    for (const tab of this.tabs) {
      if (tab.hasChanged) checks.checkShown(tab);
      tab.hasChanged = false;
    }
  }

  async play({ seed, steps }): Promise<void> {
    for (const site of [0, 1]) await this.sites.start(site);
    await this.sites.settle();
    if (steps.some(({ kind }) => kind === "restore")) for (const site of [0, 1]) this.sites.backUp(site);
    for (const step of steps) {
      reseed(step.seed);
      this.#hasFaults ||= step.kind in FAULT_STEPS;
      await STEPS[step.kind](this, step);
      if (step.pauseMs === 0) continue;
      await pass(step.pauseMs);
      await checks.checkErasedAtPeers(this);
      if (this.violation) return;
    }
    reseed(~seed);
    if (steps.every(({ kind, slot }) => slot === 0 && !(kind in FAULT_STEPS))) {
      await this.calm();
      checks.checkWrites(this);
    }
    await this.#finish();
  }

  async close(): Promise<void> {
    for (const tab of this.tabs) tab.kill();
    await this.sites.close();
  }

  async #finish(): Promise<void> {
    for (const tab of this.tabs) tab.storage.heal();
    // A call that is under way may still kill its tab.
    for (const device of this.devices) await device.diskTurn(1);
    await pass(1);
    for (const [device, { tabs }] of this.devices.entries())
      if (tabs.length === 0) this.tabOf({ device, slot: 0, site: 0 });
    for (const tab of this.tabs) tab.openOutbox();
    await this.calm();
    await this.#acceptEverything();
    await checks.checkChanges(this);
    await checks.checkPhotos(this);
    await this.#discard((tab) => tab.unsentRecords);
    if (this.tabs.some((tab) => tab.unsentFiles.some(({ error }) => !error))) {
      this.log("an hour passes");
      jump(RECORD_WAIT_MS);
      await this.calm();
      await checks.checkWaitingFiles(this);
    }
    await this.#discard((tab) => tab.outbox.state.items);
    await pass(this.#quietMs);
    // A list is `connecting` for one request when it returns to its preferred peer.
    const lists = this.tabs.flatMap((tab) => [...tab.lists.values()]);
    if (lists.some(({ state }) => state.connection === "connecting" && !state.error)) await pass(this.#quietMs);
    await checks.checkLists(this);
    await this.#allowReturns();
    if (this.ledger.erasures.length === 0 || this.violation) return;
    this.log("a day passes");
    jump(CHECK_ALL_MS);
    await this.calm();
    await checks.checkErasedEverywhere(this);
  }

  async #discard(itemsOf): Promise<void> {
    for (const tab of this.tabs) {
      for (const item of itemsOf(tab)) {
        tab.log(`discards ${item.name}, which is ${item.error?.code}`);
        await this.outcome(tab, tab.outbox.discard(item));
      }
    }
  }

  /** An error excuses no change. Each one behind it must arrive once the peers stop refusing. */
  async #acceptEverything(): Promise<void> {
    const items = () => this.tabs.flatMap((tab) => tab.unsentRecords);
    if (items().length === 0) return;
    for (const { name, error } of items())
      if (!error) this.report("stuck", name, "stays in an outbox without an error");
    this.log("the peers accept every write");
    this.sites.hasRule = false;
    for (const { user } of this.devices) await this.sites.setRights(user);
    const deadline = now() + CALL_MS_MAX;
    const isDone = (tab) => tab.unsentRecords.every((item) => checks.isFinal(this, tab, item));
    while (now() < deadline && !this.tabs.every(isDone)) await pass(1_000);
    await this.calm();
  }

  async #allowReturns(): Promise<void> {
    if (this.deniedCopies.length === 0) return;
    this.log("all users may write");
    this.sites.hasRule = false;
    for (const { user } of this.devices) await this.sites.setRights(user);
    jump(WITHHELD_RETRY_MS_MAX);
    await pass(CALM_MS);
    await this.calm();
    await checks.checkGivenBack(this, this.deniedCopies);
  }

  /** A device whose tabs all follow a prefix has now had time to learn which of its records have ended. */
  async #noteEndedRecords(): Promise<void> {
    const records = await this.sites.records(0);
    for (const name of NAMES.filter((one) => !records.some((record) => record.name === one))) {
      const follows = ({ lists }) =>
        [...lists].some(([key, { state }]) => name.startsWith(LISTS[key].prefix) && state.saved);
      for (const device of this.devices)
        if (device.tabs.length > 0 && device.tabs.every(follows))
          this.ledger.ended(device, name, this.sites.latestIncarnation(name));
    }
  }
}
