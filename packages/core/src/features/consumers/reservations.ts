/**
 * Best-effort mutual exclusion between the peers of a consumer group, so that an event is usually delivered once.
 *
 * Before delivering a batch, a peer publishes it as a numbered round in its awareness state, under a reserved document
 * name. Every other member answers with one verdict per event. This is the Ricart-Agrawala algorithm, with a hash to
 * break ties and a timeout in place of reliable members. Members also publish their latest receipts at once, so that a
 * crash in the middle of a batch repeats only the requests that were in flight. An answer also says how long ago each
 * delivered event was sent, because its order matters; see `receipts.ts`.
 *
 * Invariants
 * 1. Nothing here is stored. Losing a message or a member causes duplicates, never a missed event.
 * 2. Of two members that can hear each other, at most one is granted a document at a time.
 */
import type { DocumentKey } from "@yarrow/protocol";
import { RESERVED_PREFIX } from "@yarrow/replica";
import * as Y from "yjs";
import { z } from "zod";
import { clearImmediate, setImmediate } from "../../base/time/background.ts";
import { Cache } from "../../base/caches/cache.ts";
import { HandleAwareness } from "../../documents/handle-awareness.ts";
import type { AwarenessHost } from "../../documents/handle-awareness.ts";
import {
  CONSUMER_ANSWER_MS,
  CONSUMER_LAST_RECEIPTS_AGE_MS,
  CONSUMER_LAST_RECEIPTS_MAX,
  CONSUMER_RESERVATIONS_MAX,
  CONSUMER_TAKE_OVER_ANSWER_MS,
} from "./consumer-limits.ts";
import { shortHash } from "./event.ts";
import { UNKNOWN_MS } from "./receipts.ts";

/** The verdicts and their letters in an answer. When members disagree, the earlier one wins. */
const LETTERS = { delivered: "d", reserved: "c", old: "o", free: "f" } as const;
const VERDICTS = Object.keys(LETTERS) as Verdict[];
const RECEIPTS_PUBLISHED = 64;
/** An age in ms is sent as two digits in base 36, which are its logarithm to this base, rounded up. */
const AGE_STEP = 1.02;
const NO_AGE = "--";
/** Members answer only a round that has a reservation. This one is for no event. */
const PLACEHOLDER: Reservation = ["0000000000000000" as DocumentKey, ""];

type Verdict = keyof typeof LETTERS;

export interface Judgement {
  readonly verdict: Verdict;
  /** The earliest time at which the delivery can have begun, in ms since 1970 on this peer's clock. */
  readonly beganMs?: number;
  /** A member knows that the state comes from the `load` hook. */
  readonly isLoaded?: boolean;
}

/** A document's key and the id of its event. */
export type Reservation = readonly [key: DocumentKey, id: string];

export interface ReservationsOptions {
  readonly host: AwarenessHost;
  readonly scope: string;
  /** Whether this peer has or expects links, and so may have started without its group. */
  readonly hasLinks: boolean;
  /** Whether this peer only wants the answers, and will deliver none of the events. */
  readonly isOnlyAsking?: () => boolean;
  /** This peer's verdict on another member's reservation. */
  readonly judge: (reservation: Reservation) => Judgement;
  readonly onReceipt: (id: string, beganMs: number) => void;
  /** Another member keeps failing to repeat this event. */
  readonly onStuck: (reservation: Reservation) => void;
}

const documentKey = z
  .string()
  .regex(/^[0-9a-f]{16}$/)
  .transform((key) => key as DocumentKey);

const memberState = z.object({
  round: z.int(),
  /** The reservations. */
  claims: z.array(z.tuple([documentKey, z.string().max(64)])).max(CONSUMER_RESERVATIONS_MAX),
  /** By member: the round that is answered, and one letter per reservation. */
  answers: z.record(z.string(), z.tuple([z.int(), z.string()])),
  receipts: z.array(z.string().max(64)).max(RECEIPTS_PUBLISHED),
  /** By member: one age per reservation of its answer. */
  ages: z.record(z.string(), z.string()),
  /** The indexes of the reservations for `onStuck`. */
  stuck: z.array(z.int()).max(CONSUMER_RESERVATIONS_MAX),
  /** By member: the indexes of its reservations that are `isLoaded`. */
  loaded: z.record(z.string(), z.array(z.int()).max(CONSUMER_RESERVATIONS_MAX)),
});

type MemberState = z.infer<typeof memberState>;

interface Answer {
  readonly letters: string;
  readonly ages: string;
  readonly loaded: readonly number[];
}

interface Round {
  readonly reservations: readonly Reservation[];
  readonly stuck: readonly number[];
  readonly askedMs: number;
  readonly keys: ReadonlySet<DocumentKey>;
  /** Documents that this peer conceded to a member that asked for them at the same time. */
  readonly conceded: Set<DocumentKey>;
  readonly answers: Map<number, Answer>;
  readonly timer: NodeJS.Timeout;
  readonly done: (judgements: Judgement[]) => void;
}

export class Reservations {
  readonly #options: ReservationsOptions;
  readonly #doc = new Y.Doc();
  readonly #presence: HandleAwareness;
  /** The other members that are expected to answer, by awareness client id. */
  readonly #members = new Set<number>();
  readonly #answers = new Map<number, Answer & { readonly round: number }>();
  /** By member: the events that this peer has lately left to it, and when. Their deliveries began after that. */
  readonly #yielded = new Map<number, Map<string, number>>();
  /** The largest number of other members so far, and when there last were that many. */
  readonly #whole: { members: number; untilMs: number };
  /** The ids of this peer's latest deliveries, oldest first. */
  readonly #recent = new Cache<string, true>({
    sizeMax: CONSUMER_LAST_RECEIPTS_MAX,
    lifetimeMs: CONSUMER_LAST_RECEIPTS_AGE_MS,
  });
  #receipts: readonly string[] = [];
  #roundNumber = 0;
  #round: Round | undefined;
  #publishing: NodeJS.Immediate | undefined;

  constructor(options: ReservationsOptions) {
    this.#options = options;
    this.#whole = { members: options.hasLinks ? 1 : 0, untilMs: 0 };
    this.#presence = new HandleAwareness(options.host, `${RESERVED_PREFIX}consumers/${options.scope}`, this.#doc);
    this.#presence.awareness.on("update", (changes: Record<"added" | "updated" | "removed", number[]>) => {
      for (const member of [...changes.added, ...changes.updated, ...changes.removed]) this.#hear(member);
      this.#finishIfAnswered();
    });
    this.#publish();
  }

  /** The number of members, including this peer. */
  get size(): number {
    return this.#members.size + 1;
  }

  /** Since when a member has been missing, in ms since 1970. Infinite if none is. */
  get apartSinceMs(): number {
    return this.#members.size < this.#whole.members ? this.#whole.untilMs : Infinity;
  }

  get isAsking(): boolean {
    return this.#round !== undefined;
  }

  /** Starts a round. `done` must take the free documents synchronously, before another member can ask for them. */
  ask(reservations: readonly Reservation[], stuck: readonly number[], done: (judgements: Judgement[]) => void): void {
    // The members would take the old receipt for that of the new attempt.
    for (const [, id] of reservations) this.#recent.delete(id);
    if (this.#members.size === 0) return done(reservations.map(() => ({ verdict: "free" })));
    const isOnlyAsking = this.#options.isOnlyAsking?.() === true;
    const answerMs = isOnlyAsking ? CONSUMER_TAKE_OVER_ANSWER_MS : CONSUMER_ANSWER_MS;
    const timer = setTimeout(() => this.#dropSilentMembers(), answerMs);
    const keys = new Set(isOnlyAsking ? [] : reservations.map(([key]) => key));
    this.#roundNumber += 1;
    this.#round = {
      reservations,
      stuck,
      askedMs: Date.now(),
      keys,
      conceded: new Set(),
      answers: new Map(),
      timer,
      done,
    };
    this.#publish();
  }

  announceReceipt(id: string): void {
    this.#recent.set(id, true);
    this.#receipts = [...this.#receipts, id].slice(-RECEIPTS_PUBLISHED);
    this.#publish();
  }

  /**
   * Publishes the latest receipts again, newest first, and waits until the members have answered each part. They miss some
   * of a burst, because an awareness state replaces the one before it, and cannot ask a peer that has left. Call it once no
   * delivery is running. It abandons the current round, and does not resolve after `close`.
   */
  async repeatReceipts(): Promise<void> {
    const left = [...this.#recent.keys()];
    while (left.length > 0) {
      clearTimeout(this.#round?.timer);
      this.#receipts = left.splice(-RECEIPTS_PUBLISHED);
      await new Promise((resolve) => this.ask([PLACEHOLDER], [], resolve));
    }
  }

  close(): void {
    clearTimeout(this.#round?.timer);
    this.#round = undefined;
    this.#presence.end();
    clearImmediate(this.#publishing);
    this.#doc.destroy();
  }

  #hear(member: number): void {
    if (member === this.#doc.clientID) return;
    const state = memberState.safeParse(this.#presence.awareness.getStates().get(member)).data;
    if (state === undefined || state.claims.length === 0) this.#answers.delete(member);
    if (state === undefined) this.#yielded.delete(member);
    if (state === undefined) return this.#drop(member);
    // A member that has just appeared may not have seen this peer either.
    if (!this.#members.has(member)) this.#publish();
    this.#members.add(member);
    this.#whole.members = Math.max(this.#whole.members, this.#members.size);
    const yielded = this.#yielded.get(member);
    for (const id of state.receipts) this.#options.onReceipt(id, yielded?.get(id) ?? UNKNOWN_MS);
    const [round, letters = ""] = state.answers[this.#doc.clientID] ?? [];
    if (round === this.#roundNumber)
      this.#round?.answers.set(member, {
        letters,
        ages: state.ages[this.#doc.clientID] ?? "",
        loaded: state.loaded[this.#doc.clientID] ?? [],
      });
    this.#answer(member, state);
  }

  #answer(member: number, { round, claims: reservations, receipts, stuck }: MemberState): void {
    if (reservations.length === 0 || this.#answers.get(member)?.round === round) return;
    const nowMs = Date.now();
    for (const reservation of stuck.flatMap((index) => reservations.slice(index, index + 1)))
      this.#options.onStuck(reservation);
    const judgements = reservations.map((reservation) => this.#judge(member, reservation));
    // A receipt that the member has already published is from an earlier delivery.
    const granted = reservations.filter(
      ([, id], index) => judgements[index]!.verdict !== "reserved" && !receipts.includes(id),
    );
    const yielded = [...(this.#yielded.get(member) ?? []), ...granted.map(([, id]) => [id, nowMs] as const)];
    this.#yielded.set(member, new Map(yielded.slice(-2 * CONSUMER_RESERVATIONS_MAX)));
    const letters = judgements.map(({ verdict }) => LETTERS[verdict]).join("");
    const ages = judgements.map(({ beganMs = UNKNOWN_MS }) => encodeAge(nowMs - beganMs)).join("");
    const loaded = judgements.flatMap(({ isLoaded }, index) => (isLoaded ? index : []));
    this.#answers.set(member, { round, letters, ages, loaded });
    this.#publish();
  }

  #judge(member: number, reservation: Reservation): Judgement {
    const [key] = reservation;
    const judgement = this.#options.judge(reservation);
    if (judgement.verdict !== "free" || this.#round?.keys.has(key) !== true) return judgement;
    if (shortHash(this.#doc.clientID, key) < shortHash(member, key)) return { verdict: "reserved" };
    this.#round.conceded.add(key);
    return judgement;
  }

  /** A silent member is not waited for again until it publishes something. */
  #dropSilentMembers(): void {
    for (const member of this.#members) if (this.#round?.answers.has(member) === false) this.#drop(member);
    this.#finishIfAnswered();
  }

  #drop(member: number): void {
    if (this.#members.size === this.#whole.members) this.#whole.untilMs = Date.now();
    this.#members.delete(member);
  }

  #finishIfAnswered(): void {
    const round = this.#round;
    if (round === undefined || [...this.#members].some((member) => !round.answers.has(member))) return;
    clearTimeout(round.timer);
    this.#round = undefined;
    this.#publish();
    const answers = [...round.answers.values()];
    const judgements = round.reservations.map(([key], index): Judgement => {
      const letters = answers.map((answer) => answer.letters[index]);
      if (round.conceded.has(key)) letters.push(LETTERS.reserved);
      const verdict = VERDICTS.find((one) => letters.includes(LETTERS[one])) ?? "free";
      if (verdict === "delivered") return { verdict, beganMs: beganMsOf(answers, index, round.askedMs) };
      return { verdict, isLoaded: answers.some(({ loaded }) => loaded.includes(index)) };
    });
    round.done(judgements);
  }

  /** Publishes at most one state per turn of the event loop. */
  #publish(): void {
    this.#publishing ??= setImmediate(() => {
      this.#publishing = undefined;
      const answers = [...this.#answers];
      this.#presence.awareness.setLocalState({
        round: this.#roundNumber,
        claims: this.#round?.reservations ?? [],
        stuck: this.#round?.stuck ?? [],
        answers: Object.fromEntries(answers.map(([member, { round, letters }]) => [member, [round, letters]])),
        ages: Object.fromEntries(answers.map(([member, { ages }]) => [member, ages])),
        loaded: Object.fromEntries(answers.map(([member, { loaded }]) => [member, loaded])),
        receipts: this.#receipts,
      });
    });
  }
}

function encodeAge(ageMs: number): string {
  const steps = Math.ceil(Math.log1p(Math.max(0, ageMs)) / Math.log(AGE_STEP));
  return steps < 36 ** 2 ? steps.toString(36).padStart(2, "0") : NO_AGE;
}

/** The earliest time that any member gives. */
function beganMsOf(answers: readonly Answer[], index: number, askedMs: number): number {
  const confirming = answers.filter(({ letters }) => letters[index] === LETTERS.delivered);
  const steps = confirming.map(({ ages }) => Number.parseInt(ages.slice(2 * index, 2 * index + 2), 36));
  const known = steps.filter((step) => step >= 0);
  return known.length > 0 ? askedMs + 1 - AGE_STEP ** Math.max(...known) : UNKNOWN_MS;
}
