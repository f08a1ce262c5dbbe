/** Counts a document's attempts to send the edits that it has taken from its record; see `edits/attempts.ts`. */
import type { OpenDocument } from "../../document/document.ts";
import type { SenderContext } from "../sender/answers.ts";

/** Returns the functions that remove its listeners. */
export function countAttempts({ queue, edits }: SenderContext, document: OpenDocument): (() => void)[] {
  const attempt = `${edits.attempts.id}/${document.doc.clientID}`;
  let socket: unknown;
  const offered = (): void => {
    const unsent = queue.of(document.name);
    // A refusal says nothing about an earlier connection.
    if (socket !== document.provider.ws)
      edits.attempts.expose(unsent.filter(({ attempts }) => attempts?.includes(attempt)));
    socket = document.provider.ws;
    void edits.attempts.begin(unsent, attempt);
  };
  const refused = (): void => {
    if (document.isRefused && socket === document.provider.ws) edits.attempts.refused(queue.of(document.name), attempt);
  };
  return [document.on("offered", offered), document.on("refused", refused)];
}
