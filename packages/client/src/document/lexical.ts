/**
 * Shows a document's content in a Lexical editor that was mounted after the content had arrived.
 *
 * Lexical's collaboration plugin reads nothing from the Y.Doc. It observes its root, calls `provider.connect()`, and
 * expects all content to arrive as changes after that. Here the content may be older: the document connects when it is
 * opened, has an offline copy, and outlives editors. The editor would stay empty, and typing in it would put text in
 * the wrong places.
 */
import type { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

/** Lexical keeps its own node on each shared type that it has read. */
interface Bound extends Y.XmlText {
  _collabNode?: { getType?(): string; isEmpty(): boolean } | undefined;
}

/** Gives each empty Lexical editor the events that it has missed. Does nothing in a document without one. */
export function catchUpLexical(provider: WebsocketProvider): void {
  const { doc } = provider;
  const nested = [...doc.store.clients.values()]
    .flat()
    .flatMap((struct) => (struct as { content?: Partial<Y.ContentType> }).content?.type ?? []);
  const types = [...doc.share.values(), ...nested] as Bound[];
  for (const root of types) {
    const node = root._collabNode;
    const observer = root._dEH.l.at(-1);
    if (node?.getType?.() !== "root" || !node.isEmpty() || !observer) continue;
    if (root.length) {
      // The nodes of an earlier editor would be reused together with their children.
      for (const type of types) if (Y.isParentOf(root, type._item)) type._collabNode = undefined;
      const transaction = new Y.Transaction(doc, provider, false);
      const event = new Y.YTextEvent(root, transaction, new Set([null, ...Object.keys(root.getAttributes())]));
      // Lexical may queue the event, and connect again before it has handled it.
      Object.defineProperty(event, "delta", { get: (): unknown => (node.isEmpty() ? root.toDelta() : []) });
      observer([event], transaction);
    }
    // With `shouldBootstrap`, Lexical writes its initial content at this event.
    else if (provider.synced) provider.emit("sync", [true]);
  }
}
