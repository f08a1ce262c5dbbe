/**
 * A table of recently active users or documents. An entry expires a fixed time after it was last set, and the oldest
 * one is evicted when the table is full. Every use removes the expired entries, so the table needs no timer.
 */
import { performance } from "./performance.ts";

export class ExpiringMap<Value> {
  readonly #entriesMax: number;
  readonly #lifetimeMs: number;
  /** Oldest first. */
  readonly #entries = new Map<string, { readonly value: Value; readonly expiresAtMs: number }>();
  /** No entry expires before this time. */
  #nextExpiryMs = 0;

  constructor(entriesMax: number, lifetimeMs: number) {
    this.#entriesMax = entriesMax;
    this.#lifetimeMs = lifetimeMs;
  }

  get(key: string): Value | undefined {
    if (performance.now() >= this.#nextExpiryMs) this.#evict();
    return this.#entries.get(key)?.value;
  }

  set(key: string, value: Value): void {
    const nowMs = performance.now();
    this.#entries.delete(key);
    this.#entries.set(key, { value, expiresAtMs: nowMs + this.#lifetimeMs });
    if (this.#entries.size > this.#entriesMax || nowMs >= this.#nextExpiryMs) this.#evict();
  }

  delete(key: string): void {
    this.#entries.delete(key);
  }

  #evict(): void {
    const nowMs = performance.now();
    for (const [key, { expiresAtMs }] of this.#entries) {
      this.#nextExpiryMs = expiresAtMs;
      if (expiresAtMs > nowMs && this.#entries.size <= this.#entriesMax) return;
      this.#entries.delete(key);
    }
  }
}
