/** The update that creates a document without content. */
import * as Y from "yjs";

/** An update by this client that consists of one deleted position in no root. Editors never see it. */
export function emptyDocumentUpdate(client: number): Uint8Array {
  const doc = new Y.Doc();
  doc.store.clients.set(client, [new Y.GC(Y.createID(client, 0), 1)]);
  return Y.encodeStateAsUpdate(doc);
}
