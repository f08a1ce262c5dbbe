/** Clients that each type into a space of their own, as fast as they are acknowledged. */
import { type LoadClient, openLoadClient } from "../../clients/load-client.ts";
import { pause, waitUntil } from "../../waiting.ts";

export class Writers implements Disposable {
  readonly #clients: LoadClient[] = [];
  #sent = 0;
  #echoed = 0;
  #repliesUntilMs = 0;

  static async open(spaces: readonly string[], url: string): Promise<Writers> {
    const writers = new Writers();
    for (const [index, space] of spaces.entries()) {
      const received = (stampsMs: readonly number[]): void => writers.#received(index, stampsMs);
      writers.#clients.push(await openLoadClient(url, `${space}/note-${index}`, received));
    }
    return writers;
  }

  /** Each writer sends one update, and for this long another whenever the last one is acknowledged. */
  async saturate(seconds: number): Promise<void> {
    this.#repliesUntilMs = performance.now() + seconds * 1_000;
    for (const index of this.#clients.keys()) this.#strike(index);
    await pause(seconds * 1_000);
    await this.#drain();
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
