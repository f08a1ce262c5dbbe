/** What a merge adds to a write's own edit. All ids are those of the document with the write. */
import type { DisputedWord } from "@yarrow/protocol";
import type * as Y from "yjs";
import type { IdRange, SharedType } from "../model/items.ts";
import type { Formats } from "../model/units.ts";
import { CarriedItems } from "./carried-items.ts";
import type { States } from "./concurrent-edits.ts";

export class MergePlan {
  readonly items: CarriedItems;
  /** The client ids of the write's own text. */
  readonly writers: Set<number>;
  /** Current entries, and the item of the type to set each one in. */
  readonly entries: (readonly [Y.Item, Y.ID])[] = [];
  /** Characters, and the formatting to apply to each. */
  readonly formats: (readonly [Y.ID, Formats])[] = [];
  /** Elements and texts that may be left empty because a user deleted the block that they came from. */
  readonly emptied: Y.ID[] = [];
  /** The concurrent content that is copied, and where each copy begins. */
  readonly copied: (readonly [IdRange, Y.ID])[] = [];
  /** The spaces that keep such a copy apart from other words, each with a character of the original. */
  readonly spaces: (readonly [typed: Y.ID, space: Y.ID])[] = [];
  /** The write's own content that is deleted because a user has deleted the block that it was added to. */
  readonly dropped: IdRange[] = [];
  /** Types of the base, and the item of a type that receives their content under other rules. */
  readonly received: (readonly [SharedType, Y.ID])[] = [];
  /** What must hold in the merged document, each with the reason to refuse the write otherwise. */
  readonly checks: (readonly [problem: string, holdsIn: (merged: Y.Doc) => boolean])[] = [];
  /** Each finds the lines that the merged document has torn. */
  readonly disputes: ((merged: Y.Doc) => DisputedWord[])[] = [];

  constructor({ writer, base }: States) {
    this.items = new CarriedItems(writer, base.sv);
    this.writers = new Set([writer]);
  }
}
