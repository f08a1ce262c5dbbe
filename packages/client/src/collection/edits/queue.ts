/** The unsent edits of all prefixes in memory. An edit that has been removed does not return. */
import { REMOVED_EDITS_MAX } from "../../wire/collection-limits.ts";
import type { Edit } from "../model/edit.ts";

const NONE: readonly Edit[] = [];

export class EditQueue {
  /** The highest `order` so far. */
  lastOrder = 0;
  readonly #byId = new Map<string, Edit>();
  readonly #byName = new Map<string, readonly Edit[]>();
  /** The ids of removed edits, oldest first. */
  readonly #removed = new Set<string>();
  readonly #touch: (name: string) => void;

  constructor(touch: (name: string) => void) {
    this.#touch = touch;
  }

  get(id: string): Edit | undefined {
    return this.#byId.get(id);
  }

  hasRemoved(id: string): boolean {
    return this.#removed.has(id);
  }

  all(): Iterable<Edit> {
    return this.#byId.values();
  }

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  /** Oldest first. The list keeps its identity until it changes. */
  of(name: string): readonly Edit[] {
    return this.#byName.get(name) ?? NONE;
  }

  names(prefix = ""): string[] {
    return [...this.#byName.keys()].filter((name) => name.startsWith(prefix));
  }

  /** Returns false if the queue has the edit, or has had it. */
  add(edit: Edit): boolean {
    if (this.#byId.has(edit.id) || this.#removed.has(edit.id)) return false;
    this.#byId.set(edit.id, edit);
    this.lastOrder = Math.max(this.lastOrder, edit.order);
    const edits = [...this.of(edit.name), edit].sort((left, right) => left.order - right.order);
    this.#byName.set(edit.name, edits);
    this.#touch(edit.name);
    return true;
  }

  remove(id: string): void {
    this.#removed.add(id);
    if (this.#removed.size > REMOVED_EDITS_MAX) this.#removed.delete(this.#removed.values().next().value!);
    const edit = this.#byId.get(id);
    if (!edit) return;
    this.#byId.delete(id);
    const others = this.of(edit.name).filter((other) => other !== edit);
    if (others.length) this.#byName.set(edit.name, others);
    else this.#byName.delete(edit.name);
    this.#touch(edit.name);
  }
}
