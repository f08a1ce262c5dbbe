import { printable } from "./paint.ts";

/** Prints an escaped note on stderr, so that stdout contains only the result. `more` is indented on a second line. */
export function note(text: string, more?: string): void {
  process.stderr.write(`${printable(text)}\n${more === undefined ? "" : `  ${printable(more)}\n`}`);
}
