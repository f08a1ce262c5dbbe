/** The reverse of the ledger's check: a peer has nothing that nobody wrote there, and nothing that was erased. */
import { copiesAt } from "./ledger.ts";

const FIRST_CONTENT = ["start", "status", "isOriginal"];

/** Returns the violations. */
export async function findStrays(peer, { changes }): Promise<string[]> {
  const violations = [];
  for (const { name } of [...peer.documents({ prefix: "notes/" }), ...peer.documents({ prefix: "orders/" })]) {
    const written = [...FIRST_CONTENT, ...changes.filter((change) => change.name === name).map(({ word }) => word)];
    for (const part of await partsOf(peer, name))
      if (!written.includes(part)) violations.push(`invented: ${name} ${part}`);
  }
  for (const change of changes.filter(({ wasErasedAtPeer }) => wasErasedAtPeer))
    if ((await copiesAt(peer, change)) > 0) violations.push(`returned: ${change.kind} ${change.name} ${change.word}`);
  return violations;
}

/** Marks the changes that the peer's next erasure of a name must remove permanently. */
export async function noteErasure(peer, { changes }, name): Promise<void> {
  for (const change of changes.filter((one) => one.name === name && one.kind !== "deletion"))
    change.wasErasedAtPeer ||= (await copiesAt(peer, change)) > 0;
}

/** The words, fields and files of a document. Typing at the start of a note leaves no space before its first content. */
async function partsOf(peer, name): Promise<string[]> {
  const { body, data } = (await peer.show(name)).roots;
  const words = body?.value.match(/start|\S+/g) ?? [];
  const files = (await peer.files(name)).map(({ filename }) => filename);
  return [...words, ...Object.keys(data?.value ?? {}), ...files];
}
