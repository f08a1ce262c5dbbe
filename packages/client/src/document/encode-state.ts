/** Encodes a whole Y.Doc, even one that has fallen silent because Yjs cannot encode a value, such as a cycle or a BigInt. */
import * as Y from "yjs";
import { isInTransaction } from "./guard.ts";

interface EncodedState {
  /** All content. A value that cannot be encoded is null, or is left out if it is a format or an embed. */
  readonly update: Uint8Array;
  /** The last transactions, in their order, whose edits must not leave the Y.Doc unless it reports them later. */
  readonly unreported: readonly Y.Transaction[];
}

export function encodeState(doc: Y.Doc, stateVector?: Uint8Array): EncodedState {
  const encode = (): Uint8Array => Y.encodeStateAsUpdate(doc, stateVector);
  if (!isInTransaction(doc)) return { update: encode(), unreported: [] };
  const transactions = doc._transactionCleanups;
  // Yjs sets `afterState` just before it calls a transaction's observers.
  const lastObserved = transactions.findLastIndex(({ afterState }) => afterState.size > 0);
  if (succeeds(encode)) return { update: encode(), unreported: transactions.slice(lastObserved + 1) };

  const broken = [...doc.store.clients.values()]
    .flat()
    .filter((struct): struct is Y.Item => struct instanceof Y.Item && !isEncodable(struct.content))
    .map((item) => ({ item, content: item.content }));
  for (const { item, content } of broken) item.content = substituteFor(content);
  try {
    return { update: encode(), unreported: transactions.slice(Math.max(lastObserved, 0)) };
  } finally {
    for (const { item, content } of broken) item.content = content;
  }
}

/** Yjs joins neighbouring values into one item, and the others may be earlier work. */
function substituteFor(content: Y.Item["content"]): Y.Item["content"] {
  if (!(content instanceof Y.ContentAny)) return new Y.ContentDeleted(content.getLength());
  return new Y.ContentAny(content.arr.map((value: unknown) => (isEncodable(new Y.ContentAny([value])) ? value : null)));
}

function isEncodable(content: Y.Item["content"]): boolean {
  return succeeds(() => content.write(new Y.UpdateEncoderV1(), 0));
}

/** A getter of the application may throw anything. */
function succeeds(encode: () => unknown): boolean {
  try {
    encode();
    return true;
  } catch {
    return false;
  }
}
