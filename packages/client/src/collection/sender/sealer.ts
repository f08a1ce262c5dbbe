/**
 * Turns the calls of a lane's names into writes.
 *
 * Invariants
 *
 * 1. A call without a base is sealed only after a peer has answered for its name.
 * 2. A write is sent only once the store has it, so that no other tab or later page gives its calls another form.
 * 3. A store that fails or is blocked delays that only for a while. The write then signs the record, so that its calls are
 *    recognized.
 */
import * as Y from "yjs";
import { ATTEMPT_NOTE_MS, PROMPT_ANSWER_MS } from "../../wire/collection-limits.ts";
import type { Call } from "../model/call.ts";
import { offer, refuse, skip } from "../model/pending.ts";
import type { Refusal, Sealed } from "../model/pending.ts";
import { isSuperseded, needsAnswer, refusalOf, seal, signatureOf } from "../model/seal.ts";
import type { Requests } from "../requests.ts";
import { EMPTY_UPDATE } from "../updates.ts";
import type { SenderContext } from "./lane.ts";
import { questionOf, writesOf } from "./writes.ts";
import type { Step } from "./writes.ts";

export class Sealer {
  readonly #context: SenderContext;
  readonly #prefix: string;
  readonly #requests: Requests;
  /** The names for which a peer has just answered. */
  readonly #answered = new Set<string>();
  /** The highest `order` when a request last failed. No answer is prompt for the calls up to it. */
  #delayedOrder = 0;

  constructor(context: SenderContext, prefix: string, requests: Requests) {
    this.#context = context;
    this.#prefix = prefix;
    this.#requests = requests;
  }

  /** The name's next write, or a question for its record. Undefined if there is nothing to send. */
  stepOf(name: string): Step | undefined {
    const { rows, queue, feeds, deliveries } = this.#context;
    const isAnswered = this.#answered.delete(name);
    while (queue.has(name) && !this.#mustWait(name)) {
      const { calls, sealed: earlier } = queue.get(name);
      const first = calls[0]!;
      // A call that overwrites was made before its list had heard from a peer, so another list's rows are not enough.
      const isCurrent = isAnswered || (first.mode !== "overwrite" && feeds.isCurrent(name, this.#prefix));
      if (!earlier && !isCurrent && needsAnswer(first, queue.page)) return { name, calls, writes: questionOf(name) };
      const sealed = this.#seal(name);
      if (!sealed) return undefined;
      if (sealed.update !== EMPTY_UPDATE && !(earlier && isSuperseded(sealed, rows.get(name)?.state)))
        return { name, calls, sealed, writes: writesOf(rows, name, sealed, deliveries.needsBase(name)) };
      queue.step(name, skip(sealed));
      queueMicrotask(() => this.#context.publish());
    }
    return undefined;
  }

  /** Invariants 2 and 3. Resolves to the steps that may be sent. */
  async offer(planned: readonly Step[]): Promise<Step[]> {
    const { rows, queue, offline } = this.#context;
    const names = planned.filter(({ sealed }) => sealed).map(({ name }) => name);
    // Storing a write removes the name's saved calls from the queue. A write without a base does not contain their
    // changes, so their row must be stored first.
    if (planned.some(({ name, calls }) => rows.isUnsecured(name) && !calls[0]?.base)) await offline!.rows.flush();
    for (const { name, sealed } of planned) if (sealed) queue.step(name, offer(sealed, queue.page));
    if (!offline || !names.length) return [...planned];
    await this.#untilStored(names);
    return planned.flatMap((step) => {
      const { name, sealed } = step;
      if (!sealed) return step;
      // Another tab has sealed the calls first, or the user has taken them back.
      if (queue.get(name).sealed?.id !== sealed.id) return [];
      if (offline.entries.get(name).sealed?.id === sealed.id || queue.isPrivate(name)) return step;
      return this.#mustWait(name) || isSuperseded(sealed, rows.get(name)?.state) ? [] : this.#signed(step, sealed);
    });
  }

  answered(name: string): void {
    this.#answered.add(name);
  }

  refused({ name, calls, sealed }: Step, refusal: Refusal): void {
    const { queue, deliveries } = this.#context;
    // The first write may not have had all the calls that correct it.
    const through = sealed && !queue.get(name).refused ? sealed.calls.at(-1)! : calls.at(-1)!.latest;
    queue.step(name, refuse(calls[0]!, sealed, queue.page, refusal));
    deliveries.set(name, { kind: "refused", through });
  }

  /** A request has failed. */
  failed(): void {
    this.#delayedOrder = this.#context.queue.lastOrder;
    this.#answered.clear();
  }

  /** Undefined if the record cannot take the patches. */
  #seal(name: string): Sealed | undefined {
    const { rows, queue, deliveries, environment } = this.#context;
    const pending = queue.get(name);
    // A client id must never be continued in two ways.
    const writer = deliveries.writers.get(name);
    deliveries.writers.delete(name);
    try {
      return seal(pending, {
        id: environment.newId(),
        name,
        page: queue.page,
        present: rows.get(name) ?? { incarnation: 0, cluster: rows.scopes.clusterOf(name), state: undefined },
        writer,
        isPrompt: (call) => this.#isPrompt(name, call),
        newWriter: () => environment.newWriter(),
      });
    } catch (error) {
      const refusal = refusalOf(error);
      if (!refusal) throw error;
      this.refused({ name, calls: pending.calls, writes: [] }, refusal);
      return undefined;
    }
  }

  /** An answer is also too late if it has what the user has typed since the call. */
  #isPrompt(name: string, call: Call): boolean {
    const { environment, documents } = this.#context;
    const { order, madeAt = 0 } = call;
    const isInTime = order > this.#delayedOrder && Math.abs(environment.now() - madeAt) < PROMPT_ANSWER_MS;
    return isInTime && !documents.hasLaterEdits(name, call);
  }

  /** While the store is blocked, each page sends only its own calls. Otherwise two could seal the same ones. */
  #mustWait(name: string): boolean {
    const { queue } = this.#context;
    return queue.isBlocked && queue.of(name)[0]?.page !== queue.page;
  }

  async #untilStored(names: readonly string[]): Promise<void> {
    const { queue } = this.#context;
    while (!this.#requests.isClosed && !queue.isOverdue) {
      const pause = this.#requests.sleep(ATTEMPT_NOTE_MS);
      const isStored = await Promise.race([queue.flush(), pause]);
      if (isStored || (isStored === false && names.every((name) => queue.isPrivate(name)))) return;
      await pause;
    }
  }

  #signed(step: Step, sealed: Sealed): Step {
    if (!sealed.update) return step;
    const update = Y.mergeUpdates([sealed.update, ...sealed.calls.map(signatureOf)]);
    const clients = [...new Set([...sealed.calls, ...sealed.clients])];
    return { ...step, writes: writesOf(this.#context.rows, step.name, { ...sealed, update, clients }, true) };
  }
}
