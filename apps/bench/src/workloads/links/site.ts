/** What the links benchmark needs of a replicating system, and the records that it stores there. */
import { createHash } from "node:crypto";
import { pause } from "../../waiting.ts";
import type { Host } from "./namespaces.ts";

export type Records = Readonly<Record<string, object>>;

export interface Place {
  readonly folder: string;
  /** Without a host, the site listens on loopback. */
  readonly host?: Host;
  readonly ip?: string;
}

export interface Site extends AsyncDisposable {
  readonly port: number;
  put(records: Records): Promise<void>;
  /** Sets one field of a record. */
  change(name: string, status: string): Promise<void>;
  count(): Promise<number>;
  /** Starts replicating with the site at `HOST:PORT`. A follower only receives. */
  link(address: string, role?: "writer" | "follower"): Promise<void>;
  /** Closes the connections of {@link link} and opens new ones, with a call of `between` while there are none. */
  reconnect(between: () => Promise<void>): Promise<void>;
}

export type StartSite = (place: Place) => Promise<Site>;

/** Asking costs CPU time, so the interval grows with the time waited. */
const POLL = { msMin: 100, share: 0.02 };

let lastTurn = Promise.resolve();

/** Runs that mostly wait go side by side, but take turns to start and fill their servers. Disposal ends the turn. */
export async function takeTurn(): Promise<Disposable> {
  const previous = lastTurn;
  let end: () => void;
  lastTurn = new Promise((resolve) => (end = resolve));
  await previous;
  return { [Symbol.dispose]: () => end() };
}

/** Waits until a site has this many records. Returns false at the time limit. */
export async function receives(site: Site, count: number, limitMs: number): Promise<boolean> {
  const startedMs = performance.now();
  for (let waitedMs = 0; waitedMs < limitMs; waitedMs = performance.now() - startedMs) {
    if ((await site.count()) >= count) return true;
    await pause(Math.max(POLL.msMin, POLL.share * waitedMs));
  }
  return false;
}

/** Text that is the same in every run, and that compresses to no less than three quarters. */
export function noise(seed: string, length: number): string {
  return createHash("shake256", { outputLength: length }).update(seed).digest("base64").slice(0, length);
}

const GOODS = ["Flour 2 kg", "Engine oil", "Bandages", "Coffee 500 g", "Fishing line", "Notebook", "Water filter"];
const PEOPLE = ["Amara Okoye", "Bjorn Lund", "Chen Wei", "Dalia Haddad", "Emil Novak", "Farah Khan", "Gita Rao"];
const PORTS = ["Bergen", "Mombasa", "Valparaiso", "Cebu", "Reykjavik"];

/** Delivery notes of about 400 bytes of JSON each, with a nested object and a list. */
export function deliveries(count: number): Records {
  const make = (index: number): object => {
    const random = createHash("sha512").update(String(index)).digest();
    let at = 0;
    const below = (limit: number): number => random.readUInt16LE((at += 2)) % limit;
    const oneOf = (words: readonly string[]): string => words[below(words.length)]!;
    const item = () => ({ article: `G-${below(9_000)}`, label: oneOf(GOODS), units: below(40), price: below(9_000) });
    return {
      delivery: `DN-${500_000 + index}`,
      tracking: random.toString("hex", 54),
      status: oneOf(["ordered", "loaded", "arrived"]),
      orderedAt: new Date(1_750_000_000_000 + below(60_000) * 77_777).toISOString(),
      recipient: { name: oneOf(PEOPLE), port: oneOf(PORTS), berth: below(90), phone: `555-${below(60_000)}` },
      items: Array.from({ length: 2 + below(2) }, item),
      insured: below(2) === 0,
    };
  };
  return Object.fromEntries(Array.from({ length: count }, (_, index) => [`delivery-${index}`, make(index)]));
}
