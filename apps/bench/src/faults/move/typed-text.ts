/** Tracks the characters typed into one document. Each is unique, so that losses and duplicates can be counted. */

/** CJK unified ideographs: each is one UTF-16 code unit, and there are more than any run types. */
const FIRST = 0x4e00;
const LAST = 0x9fff;

/** The arrival of one character at a tab that did not type it. */
export interface Arrival {
  readonly typedAt: number;
  readonly waitedMs: number;
}

export class TypedText {
  readonly name: string;
  readonly arrivals: Arrival[] = [];
  private readonly typedAt: number[] = [];

  constructor(name: string) {
    this.name = name;
  }

  get length(): number {
    return this.typedAt.length;
  }

  /** Returns the next character and records when it was typed. */
  next(): string {
    const code = FIRST + this.typedAt.length;
    if (code > LAST) throw new Error(`More was typed into ${this.name} than there are characters.`);
    this.typedAt.push(performance.now());
    return String.fromCharCode(code);
  }

  /** Records that another tab now shows these characters. */
  arrived(characters: string): void {
    const now = performance.now();
    for (let at = 0; at < characters.length; at++) {
      const typedAt = this.typedAt[characters.charCodeAt(at) - FIRST];
      if (typedAt !== undefined) this.arrivals.push({ typedAt, waitedMs: now - typedAt });
    }
  }

  /** Counts lost and duplicated characters, ignoring their order. */
  compare(text: string): { readonly lost: number; readonly doubled: number } {
    const different = new Set(text).size;
    return { lost: this.length - different, doubled: text.length - different };
  }
}
