/**
 * The release whose edit a write makes. A write's client id is a hash of its edit, so two releases that made different
 * edits for one request would apply it twice. Code that corrects an edit therefore keeps the earlier form behind
 * {@link writesAs}, and `record-edit.ts` chooses the form.
 */
import type * as Y from "yjs";

/** A draft stores its form in the `meta` of its transaction, under this class. Releases are minor version numbers. */
export class EditForm {
  readonly release: number;
  /** The releases that may make another edit for this request. */
  readonly others = new Set<number>();
  /** A lower bound on the positions that the request inserts and deletes, in whichever form. */
  fewestEdits = (): number => 0;

  constructor(release: number = Infinity) {
    this.release = release;
  }
}

/**
 * Whether a write must make the edit of the releases up to 0.`last`. Ask only where that may differ, because a write
 * that has asked is drafted in both forms if its document has changed since the base.
 */
export function writesAs(transaction: Y.Transaction | null | undefined, last: 5 | 6): boolean {
  const form = formOf(transaction);
  form?.others.add(form.release <= last ? last + 1 : last);
  return form !== undefined && form.release <= last;
}

export function formOf(transaction: Y.Transaction | null | undefined): EditForm | undefined {
  return transaction?.meta.get(EditForm) as EditForm | undefined;
}
