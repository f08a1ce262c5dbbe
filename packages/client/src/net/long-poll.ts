/**
 * Limits the long polls of a browser. Over HTTP/1.1 it opens six connections per host for all tabs together, and queues
 * further requests. Polls that took them all would hold up edits, and the application's own requests too.
 *
 * Invariants
 *
 * 1. A peer holds a poll only while that has a slot. Under HTTP/2 or 3, there are many more slots.
 * 2. A busy list keeps its slot between polls. If none is free, it takes that of an idle list of its page.
 * 3. The page's documents can take a slot that a list is only keeping, or is using for a response that stays open.
 * 4. Such a response keeps its slot. The last slots to be taken therefore have one only while their list is busy.
 */
import { tryLock } from "../storage/tabs.ts";
import { BUSY_LIST_MS, HELD_POLLS_MAX, HIDDEN_HELD_POLLS_MAX, TRANSFER_SLOTS } from "../wire/limits.ts";
import { HIDDEN_MULTIPLEXED_POLLS_MAX, MULTIPLEXED_POLLS_MAX, ROTATING_POLLS } from "../wire/limits.ts";
import { isMultiplexed } from "./http-version.ts";
import { nativeHost } from "./native-host.ts";
import { isReactNative } from "./react-native.ts";

/** If the peer may not hold the request, the caller must poll at intervals. */
type Poll<Result> = (mayHold: boolean) => Promise<Result>;

interface Slot {
  readonly host: string;
  readonly number: number;
  readonly release: () => void;
}

/** The names of the slots that this page holds, and those of them that polls have. */
const taken = new Set<string>();
const slots = new Map<Poller, Slot>();

/** One series of polls. */
export class Poller {
  readonly #interrupt: (() => void) | undefined;
  readonly #isOpen: (() => boolean) | undefined;
  #busyUntil = 0;
  #isPolling = false;

  /**
   * A list gives `interrupt`, which ends the poll that its peer is holding. The polls of documents have none. `isOpen`
   * tells whether the list has a response that stays open.
   */
  constructor(interrupt?: () => void, isOpen?: () => boolean) {
    this.#interrupt = interrupt;
    this.#isOpen = isOpen;
  }

  /** Invariant 4. Whether the response of the running poll may stay open, if the peer may hold it. */
  get mayStay(): boolean {
    return !isReactNative() && (this.#isBusy || (slots.get(this)?.number ?? Infinity) > ROTATING_POLLS);
  }

  /** Runs `poll` for the peer at `url`. In React Native, a list may first wait for its turn. */
  async run<Result>(url: string, poll: Poll<Result>): Promise<Result> {
    if (isReactNative()) return nativeHost(url).poll(poll, !this.#interrupt);
    if (!globalThis.location) return poll(true);
    this.#isPolling = true;
    try {
      await this.#findSlot(url);
      return await poll(slots.has(this));
    } catch (error) {
      this.#release();
      throw error;
    } finally {
      this.#isPolling = false;
      if (!this.#isBusy && !this.#isOpen?.()) this.#release();
    }
  }

  /** The running poll of a list has brought a change. */
  noteChange(): void {
    this.#busyUntil = performance.now() + BUSY_LIST_MS;
  }

  close(): void {
    this.#busyUntil = 0;
    this.#release();
  }

  get #isBusy(): boolean {
    return performance.now() < this.#busyUntil;
  }

  async #findSlot(url: string): Promise<void> {
    const { host } = new URL(url);
    const isHidden = globalThis.document?.hidden;
    const numbers = slotNumbers(host, isHidden);
    const fits = (slot: Slot | undefined): boolean => slot?.host === host && numbers.includes(slot.number);
    if (fits(slots.get(this))) return;
    this.#release();
    for (const number of numbers) {
      // Without locks, a tab assumes that no other one is visible.
      const release = await takeSlot(url, number, (name) => tryLock(name, !isHidden));
      if (release) return void slots.set(this, { host, number, release });
    }
    for (const [other, slot] of slots) {
      if (!fits(slot) || !this.#outranks(other)) continue;
      slots.delete(other);
      slots.set(this, slot);
      return other.#interrupt!();
    }
  }

  /** Invariants 2 and 3. */
  #outranks(other: Poller): boolean {
    if (!other.#interrupt) return false;
    return this.#interrupt ? this.#isBusy && !other.#isBusy : !other.#isPolling || !!other.#isOpen?.();
  }

  #release(): void {
    slots.get(this)?.release();
    slots.delete(this);
  }
}

/** Reserves one of the connections to a host, with a function like {@link tryLock}. */
export async function takeSlot(
  url: string,
  slot: number,
  lock: (name: string) => ReturnType<typeof tryLock>,
): Promise<(() => void) | undefined> {
  const name = `yarrow/poll/${new URL(url).host}/${slot}`;
  if (taken.has(name)) return undefined;
  taken.add(name);
  const unlock = await lock(name);
  if (unlock) return () => void (unlock(), taken.delete(name));
  taken.delete(name);
  return undefined;
}

/** Counting down leaves the slots that hidden tabs may use until last. Multiplexed polls share none with transfers. */
function slotNumbers(host: string, isHidden: boolean): number[] {
  const countDown = (length: number, above: number): number[] => Array.from({ length }, (_, at) => above + length - at);
  return isMultiplexed(host)
    ? countDown(isHidden ? HIDDEN_MULTIPLEXED_POLLS_MAX : MULTIPLEXED_POLLS_MAX, Math.max(...TRANSFER_SLOTS))
    : countDown(isHidden ? HIDDEN_HELD_POLLS_MAX : HELD_POLLS_MAX, 0);
}
