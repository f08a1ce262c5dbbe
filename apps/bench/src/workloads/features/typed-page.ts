/** One page with its author's tab and two readers' tabs, and the delays of its keys. */
import * as Y from "yjs";
import { type RawClient, openRawClient } from "../../clients/raw-client.ts";
import { decodeSyncFrame, encodeAwareness } from "../../clients/wire.ts";
import type { Script } from "./author.ts";

/** Times the keys that insert something, until an update has them. A deletion has no clock to look for. */
class Arrivals {
  readonly delaysMs: number[] = [];
  #awaited: { readonly client: number; readonly clock: number; readonly atMs: number }[] = [];

  get isComplete(): boolean {
    return this.#awaited.length === 0;
  }

  expect(key: Uint8Array): void {
    for (const [client, clock] of Y.parseUpdateMeta(key).to)
      this.#awaited.push({ client, clock, atMs: performance.now() });
  }

  receive(update: Uint8Array): void {
    if (this.isComplete) return;
    const clocks = Y.parseUpdateMeta(update).to;
    const arrived = this.#awaited.filter(({ client, clock }) => clock <= (clocks.get(client) ?? 0));
    for (const { atMs } of arrived) this.delaysMs.push(performance.now() - atMs);
    this.#awaited = this.#awaited.slice(arrived.length);
  }
}

export class TypedPage {
  readonly name: string;
  readonly script: Script;
  readonly atReader = new Arrivals();
  readonly inRow = new Arrivals();
  /** The author's is the first. */
  readonly #tabs: RawClient[] = [];
  #pressed = 0;

  constructor(name: string, script: Script) {
    this.name = name;
    this.script = script;
  }

  async openTab(url: string, token: string | undefined): Promise<void> {
    const isTimed = this.#tabs.length === 1;
    const path = token === undefined ? this.name : `${this.name}?token=${token}`;
    const tab = await openRawClient(url, path, (frame) => {
      const message = isTimed ? decodeSyncFrame(frame) : undefined;
      if (message?.kind === "update") this.atReader.receive(message.update);
    });
    this.#tabs.push(tab);
  }

  upload(): void {
    this.#tabs[0]!.send([this.script.page]);
  }

  /** Sends the next key with a cursor move, and returns it. */
  press(): Uint8Array {
    const tab = this.#tabs[0]!;
    const key = this.script.keys[this.#pressed]!;
    this.#pressed++;
    const position = { item: { client: tab.clientId, clock: this.#pressed }, assoc: 0 };
    const state = JSON.stringify({ user: { name: this.name }, cursor: { anchor: position, head: position } });
    tab.send([key]);
    tab.socket.send(encodeAwareness(tab.clientId, this.#pressed, state));
    return key;
  }
}
