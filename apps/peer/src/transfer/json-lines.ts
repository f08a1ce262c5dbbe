/**
 * Writes JSON Lines that are valid only once they are complete. The closing brace of each line is held back until the
 * next line or the end. An export that is stopped or killed therefore ends inside an object, which every importer
 * rejects, and a complete one needs no marker that its readers would have to know.
 */
import { printCopy } from "../stdout.ts";

const LINE_END = "}\n";
const BETWEEN_LINES = `${LINE_END}{`;

export class JsonLines {
  readonly #write: (text: string) => Promise<void>;
  #held = "";

  constructor(write: (text: string) => Promise<void>) {
    this.#write = write;
  }

  /** `objects` must not be empty. */
  add(objects: readonly object[]): Promise<void> {
    const text =
      this.#held +
      objects
        .map((object) => JSON.stringify(object))
        .join("\n")
        .slice(0, -1);
    this.#held = LINE_END;
    return this.#write(text);
  }

  finish(): Promise<void> {
    return this.#held === "" ? Promise.resolve() : this.#write(this.#held);
  }
}

/** Errors of its methods: those of {@link printCopy}. */
export function stdoutLines(): JsonLines {
  return new JsonLines(async (text) => {
    // A full pipe may take only the start of a long write, which could be just the end of a line. A short one is atomic.
    const head = text.startsWith(BETWEEN_LINES) ? BETWEEN_LINES : "";
    if (head !== "") await printCopy(head);
    await printCopy(text.slice(head.length));
  });
}
