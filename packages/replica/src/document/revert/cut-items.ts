/**
 * Splits the items of a Y.Doc at the boundaries of an edit. Yjs exports its own functions for this only since 13.6.23.
 * Iterating over a range of clocks splits items at both ends in every release, so that is used instead.
 */
import * as Y from "yjs";

/** The item that starts at `id`, split off if necessary. */
export function itemFrom(transaction: Y.Transaction, id: Y.ID): Y.Item {
  const item = Y.getItem(transaction.doc.store, id);
  const length = item.id.clock + item.length - id.clock;
  if (length === item.length) return item;
  const range = Y.createDeleteSet();
  range.clients.set(id.client, [{ clock: id.clock, len: length }]);
  Y.iterateDeletedStructs(transaction, range, () => {});
  return Y.getItem(transaction.doc.store, id);
}

/** The item that ends with `id`, split off if necessary. */
export function itemUpTo(transaction: Y.Transaction, id: Y.ID): Y.Item {
  const item = Y.getItem(transaction.doc.store, id);
  const next = id.clock + 1;
  if (next < item.id.clock + item.length) itemFrom(transaction, Y.createID(id.client, next));
  return item;
}
