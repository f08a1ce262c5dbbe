/** Clients that each type into a document of their own, either at a fixed rate or as fast as they are acknowledged. */
import { type LoadClient, openLoadClient } from "../load-client.ts";
import { pause, waitUntil } from "../waiting.ts";

export class Writers implements Disposable {
  readonly #clients: LoadClient[] = [];
  #sent = 0;
  #echoed = 0;
  #repliesUntilMs = 0;

  /** Spreads `count` writers evenly over the spaces. */
  static async open(count: number, spaces: readonly string[], url: string): Promise<Writers> {
    const writers = new Writers();
    for (let index = 0; index < count; index++) {
      const space = spaces[index % spaces.length]!;
      const received = (stampsMs: readonly number[]): void => writers.#received(index, stampsMs);
      writers.#clients.push(await openLoadClient(url, `${space}/note-${index}`, received));
    }
    return writers;
  }

  /** The writers take turns to send `rate` updates per second in total. Resolves when all are acknowledged. */
  async typeSteadily(rate: number, seconds: number): Promise<void> {
    const [startedMs, total] = [performance.now(), Math.ceil(rate * seconds)];
    for (let sent = 0; sent < total; await pause(1)) {
      const due = Math.min(total, ((performance.now() - startedMs) * rate) / 1_000);
      for (; sent < due; sent++) this.#strike(this.#sent % this.#clients.length);
    }
    await this.#drain();
  }

  /** Each writer sends its next update when the last one is acknowledged. Returns the updates per second. */
  async saturate(seconds: number): Promise<number> {
    const [startedMs, before] = [performance.now(), this.#echoed];
    this.#repliesUntilMs = startedMs + seconds * 1_000;
    for (const index of this.#clients.keys()) this.#strike(index);
    await pause(seconds * 1_000);
    const perSecond = (1_000 * (this.#echoed - before)) / (performance.now() - startedMs);
    await this.#drain();
    return perSecond;
  }

  [Symbol.dispose](): void {
    for (const client of this.#clients.splice(0)) client.close();
  }

  #strike(index: number): void {
    this.#sent++;
    this.#clients[index]!.strike(1);
  }

  #received(index: number, stampsMs: readonly number[]): void {
    this.#echoed += stampsMs.length;
    if (performance.now() < this.#repliesUntilMs) this.#strike(index);
  }

  async #drain(): Promise<void> {
    const describe = (): string => `${this.#sent - this.#echoed} acknowledgements`;
    await waitUntil(() => this.#echoed >= this.#sent, { describe });
  }
}
