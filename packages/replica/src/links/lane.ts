/** One priority class of a link's send queue: a FIFO that knows its size and the documents that it holds. */

export interface Queued {
  /** Its position among all messages queued on the link. */
  readonly order: number;
  readonly bytes: Uint8Array;
  /** The document that it changes or asks about, if any. */
  readonly name: string | undefined;
  /** True if it belongs in a faster lane, and is here only to stay behind an earlier message of its document. */
  readonly follows: boolean;
}

export class Lane {
  /** Bytes that have not been sent, and how many of those belong to messages that only follow another. */
  bytes = 0;
  followingBytes = 0;
  /** Bytes of the first message that have been sent as fragments. */
  sent = 0;
  /** Bytes that other lanes have sent while this one waited for its turn. */
  passedBytes = 0;
  /** Set when the lane exceeds its budget, until it has drained. */
  isOver = false;
  #items: (Queued | undefined)[] = [];
  #first = 0;
  readonly #documents = new Map<string, number>();

  get head(): Queued | undefined {
    return this.#items[this.#first];
  }

  holds(name: string): boolean {
    return this.#documents.has(name);
  }

  push(item: Queued): void {
    this.#items.push(item);
    this.bytes += item.bytes.length;
    if (item.follows) this.followingBytes += item.bytes.length;
    if (item.name !== undefined) this.#documents.set(item.name, (this.#documents.get(item.name) ?? 0) + 1);
  }

  /** Removes and returns up to `bytesMax` bytes of the first message. */
  take(bytesMax: number): Uint8Array {
    const item = this.head!;
    const bytes = item.bytes.subarray(this.sent, this.sent + bytesMax);
    this.sent += bytes.length;
    this.bytes -= bytes.length;
    if (item.follows) this.followingBytes -= bytes.length;
    if (this.sent === item.bytes.length) this.#shift(item);
    return bytes;
  }

  #shift({ name }: Queued): void {
    this.sent = 0;
    this.#items[this.#first++] = undefined;
    if (this.#first * 2 >= this.#items.length) {
      this.#items = this.#items.slice(this.#first);
      this.#first = 0;
    }
    if (name === undefined) return;
    const left = this.#documents.get(name)! - 1;
    if (left === 0) this.#documents.delete(name);
    else this.#documents.set(name, left);
  }
}
