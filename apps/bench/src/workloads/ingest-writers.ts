/** The writers in an ingest run: one lightweight client per document, each with a window of updates in flight. */
import { answerQuestions } from "../clients/crowd.ts";
import { openLoadClient } from "../clients/load-client.ts";

export type WritersQuestion =
  | { readonly kind: "open"; readonly url: string; readonly documents: number; readonly windowUpdates: number }
  | { readonly kind: "start" }
  | { readonly kind: "count" };

export interface WritersAnswer {
  /** Updates echoed so far. */
  readonly echoed: number;
}

let echoed = 0;
const starts: (() => void)[] = [];

answerQuestions(async (question: WritersQuestion): Promise<WritersAnswer> => {
  if (question.kind === "open") {
    for (let at = 0; at < question.documents; at++)
      await openWriter(question.url, `ingest-${at}`, question.windowUpdates);
  }
  if (question.kind === "start") {
    for (const start of starts) start();
  }
  return { echoed };
});

async function openWriter(url: string, name: string, windowUpdates: number): Promise<void> {
  const client = await openLoadClient(url, name, ({ length }) => {
    echoed += length;
    client.strike(length);
  });
  starts.push(() => client.strike(windowUpdates));
}
