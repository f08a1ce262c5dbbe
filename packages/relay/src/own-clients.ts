/**
 * The message with which Yarrow's client declares the Yjs client ids under which the tabs of its offline copy have
 * written. Every page has a new id, so awareness cannot tell whose edits arrive after a reload.
 *
 * The ids name the user of new insertions, and the creator of a new document. They are not the session's own id: a tab
 * has not seen live what another page wrote, so conflicts and rules must treat that content like any other that the tab
 * passes on.
 */
import { unlessInvalid } from "@yarrow/protocol";
import { FrameReader } from "./frame-reader.ts";

/** Followed by a state vector; see `wire/codes.ts` of the client. */
const MESSAGE_OWN_CLIENTS = 119;
/** The ids of one message that count. Text under further ones gets no author. */
const OWN_CLIENTS_MAX = 256;

/** The ids that a frame declares, which replace the session's earlier ones. Undefined for any other or malformed frame. */
export function declaredClients(frame: Uint8Array): number[] | undefined {
  if (frame[0] !== MESSAGE_OWN_CLIENTS || frame.length === 1) return undefined;
  const reader = new FrameReader(frame.subarray(1));
  const clients: number[] = [];
  return unlessInvalid(() => {
    const count = Math.min(reader.varUint(), OWN_CLIENTS_MAX);
    while (clients.length < count) {
      clients.push(reader.varUint());
      // The clock does not matter, because the replica knows which insertions are new.
      reader.varUint();
    }
    return clients;
  });
}
