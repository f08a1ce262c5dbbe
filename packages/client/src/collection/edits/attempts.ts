/**
 * Counts the attempts to send an edit. A user can take back a refused change without a trace only if no peer has it.
 *
 * Invariants
 *
 * 1. Before a tab sends an edit, it adds its id to the edit's `attempts`: in memory, in other tabs and in the store. An
 *    edit that is sent at once has that id from the start, so it waits for nothing.
 * 2. Only a peer's refusal removes the id. After any other end of the attempt, the edit has `UNANSWERED` permanently.
 * 3. So has an edit that another tab has taken without announcing an attempt.
 * 4. An edit that creates a record, or that an open document has taken, has `FIXED` permanently. That is no attempt. The
 *    document's own attempts are counted like those of a tab, but only once they have begun.
 */
import type { Edit } from "../model/edit.ts";
import type { Context } from "./context.ts";
import type { Message } from "./tabs.ts";

const UNANSWERED = "?";
/** Keeps an edit from being taken back. A tab that does not know this id takes it for an open attempt. */
export const FIXED = "!";

export class Attempts {
  /** Names this tab's attempts. */
  readonly id: string;
  /** The `draft` ids of this tab's edits that cannot have left the device. */
  readonly drafts = new Set<string>();
  /** Whether another tab has been heard to send edits. */
  hasCompany = false;
  readonly #context: Context;

  constructor(context: Context) {
    this.id = context.environment.newId();
    this.#context = context;
  }

  /** This tab is about to send the edits. Returns a promise if there is anything to store. */
  begin(edits: readonly Edit[], attempt = this.id): Promise<unknown> | undefined {
    return this.#open(edits, attempt);
  }

  /** An open document may have the edits. */
  fix(edits: readonly Edit[]): void {
    void this.#open(edits, FIXED);
  }

  /** A peer may have the edits, and no refusal will prove otherwise. */
  expose(edits: readonly Edit[]): void {
    void this.#open(edits, undefined);
  }

  /** A peer has refused this tab's attempt. */
  refused(edits: readonly Edit[], attempt = this.id): void {
    void this.#announce("refused", edits, attempt);
  }

  receive(message: Message): void {
    const noted = this.#note(message);
    if (!noted.length) return;
    this.hasCompany = true;
    // A tab that announces no attempt does not store one either.
    if (!message.attempt) void this.#store(noted, message);
  }

  #open(edits: readonly Edit[], attempt: string | undefined): Promise<unknown> | undefined {
    const unnoted = edits.filter(({ attempts }) => !attempts?.some((one) => one === attempt || one === UNANSWERED));
    return this.#announce("exposed", unnoted, attempt);
  }

  #announce(kind: "exposed" | "refused", edits: readonly Edit[], attempt?: string): Promise<unknown> | undefined {
    const drafts = edits.flatMap(({ draft }) => draft ?? []);
    if (!drafts.length) return undefined;
    const news: Message = { [kind]: drafts, attempt };
    const noted = this.#note(news);
    this.#context.offline?.tabs.post(news);
    return noted.length ? this.#store(noted, news) : undefined;
  }

  /** Returns the edits that the news is about. */
  #note(news: Message): Edit[] {
    const drafts = new Set(news.exposed ?? news.refused);
    for (const draft of drafts) this.drafts.delete(draft);
    const noted = drafts.size ? [...this.#context.queue.all()].filter(({ draft }) => drafts.has(draft!)) : [];
    for (const edit of noted) applyNews(edit, news);
    return noted;
  }

  #store(edits: readonly Edit[], news: Message): Promise<unknown> | undefined {
    return this.#context.offline?.edits.amend(edits, (edit) => applyNews(edit, news));
  }
}

/** Whether an attempt to send the edit has had no refusal, or its attempts are unknown. */
export function mayBeSaved({ attempts }: Edit): boolean {
  return attempts?.some((attempt) => attempt !== FIXED) ?? true;
}

/** Whether neither a peer nor a document can have the edit. */
export function isUnsent({ attempts }: Edit): boolean {
  return attempts?.length === 0;
}

function applyNews(edit: Edit, { exposed, attempt = UNANSWERED }: Message): void {
  const others = edit.attempts?.filter((other) => other !== attempt);
  edit.attempts = others && exposed ? [...others, attempt] : others;
}
