/** What collections tell a client's files about records. It waits until those are loaded, which a page may do later. */
import type { Emitter } from "./store.ts";

export type RecordNews = { readonly name: string } &
  /** A peer has reported the end of a record that the device had. It may have been renamed. */
  (
    | { readonly kind: "ended" }
    /** The patch with this signature will not be sent. If it is `abandoned`, no peer has ever seen its draft. */
    | { readonly kind: "dropped" | "abandoned"; readonly signature: number }
    /** That patch has left the queue in any way. `writers` are those of the record on which it was sent. */
    | { readonly kind: "settled"; readonly signature: number; readonly writers: readonly number[] }
    /** A peer lacks this state, and the device is about to give it back. */
    | { readonly kind: "returning"; readonly state: Uint8Array }
    /** A peer has refused that state. */
    | { readonly kind: "refused" }
  );

interface Sharing extends Emitter {
  shared<Value>(key: string, create: () => Value): Value;
}

/** The news that waits for a listener. Beyond it, the oldest half is forgotten. */
const WAITING_MAX = 100_000;

const waitingOf = (client: Sharing): RecordNews[] => client.shared("record news", () => []);

export function tellRecordNews(client: Sharing, news: RecordNews): void {
  const waiting = waitingOf(client);
  if (waiting.push(news) > WAITING_MAX) waiting.splice(0, WAITING_MAX / 2);
  client.emit("record news");
}

/** A client has one listener, which first gets the news that has waited. */
export function followRecordNews(client: Sharing, listener: (news: RecordNews) => void): void {
  const take = (): void => waitingOf(client).splice(0).forEach(listener);
  client.on("record news", take);
  take();
}
