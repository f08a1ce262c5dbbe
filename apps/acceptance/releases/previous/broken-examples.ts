/** The examples of the previous release's manual that no longer compile, on purpose. A release empties the list. */

export interface Break {
  /** Text from the first cell, the old form, of a row in the changelog's table of breaks. */
  readonly oldForm: string;
  /** Each as `PAGE:LINE`, as `previous-manual.ts` prints it. */
  readonly examples: readonly string[];
}

export const BREAKS: readonly Break[] = [];
