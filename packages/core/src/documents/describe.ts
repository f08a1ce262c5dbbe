/** Computes the wanted aspects of a stored document. All but `update` need a whole Y.Doc, which they share. */
import { digestDoc, encodeCopy, loadVisible, rootKinds, rootsOf } from "@yarrow/replica/content";
import type * as Y from "yjs";
import type { Aspect, Aspects, StoredContent, Wanted } from "../engine/aspects.ts";
import { packRoots } from "./packed-roots.ts";
import { recordJson } from "./record-json.ts";

/** What the API shows of a present or past document. */
export const DETAIL = ["contentDigest", "roots", "update"] as const;

/** Throws the error of Yjs if the content cannot be read. */
export function describe<Some extends Aspect>(content: StoredContent, wanted: Wanted<Some>): Pick<Aspects, Some> {
  const { parts, deleteSet, keepDeleted } = content;
  let loaded: Y.Doc | undefined;
  const doc = (): Y.Doc => (loaded ??= loadVisible(parts, deleteSet));
  const compute: { readonly [One in Aspect]: () => Aspects[One] } = {
    contentDigest: () => digestOf(doc()),
    roots: () => packRoots(rootsOf(doc(), wanted.as, wanted.formatting)),
    kinds: () => Object.fromEntries([...rootKinds(doc())].sort(([left], [right]) => (left < right ? -1 : 1))),
    record: () => recordJson(doc()),
    update: () => {
      // Callers name it last, so that it can use the memory of the Y.Doc.
      loaded = undefined;
      return encodeCopy(parts, deleteSet, keepDeleted);
    },
  };
  return Object.fromEntries(wanted.aspects.map((aspect) => [aspect, compute[aspect]()])) as Pick<Aspects, Some>;
}

/** Content that has no digest is still shown. */
function digestOf(doc: Y.Doc): string {
  try {
    return digestDoc(doc);
  } catch {
    return "";
  }
}
