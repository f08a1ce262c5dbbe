/** Public types: rules that accept or refuse writes. */

// oxlint-disable-next-line typescript/no-explicit-any -- Like the result of `JSON.parse`.
type UncheckedJson = any;

/**
 * A write that this peer is about to commit. It is deeply frozen. `Value` is the type of the root `data`, for the
 * compiler only: a writer can send anything, so a rule must still check `after`.
 */
export interface ProposedWrite<Value = UncheckedJson> {
  /** The document's full name, including its space. */
  readonly name: string;
  /** The authenticated user. For the operator and the embedding program, the `principal` if there is one. */
  readonly user: string | undefined;
  /** The user's access to this document. The operator and the embedding program have `manage`. */
  readonly access: "write" | "manage";
  /** The JSON of each root, such as `data` for a record. Undefined for a new document. Empty sequences are left out. */
  readonly before: { readonly data?: Value; readonly [root: string]: UncheckedJson } | undefined;
  /** The same with the write applied. Undefined for a deletion. */
  readonly after: ProposedWrite<Value>["before"];
}

/**
 * Accepts a write by returning nothing, and refuses it by returning or throwing the reason. It must be synchronous and
 * free of side effects, and may run more than once for a write. Any other result refuses the write, and is logged.
 */
export type WriteRule = (write: ProposedWrite) => string | undefined | void;

/** Rules by the prefix of the names that they cover. A write must pass every rule that matches. */
export type WriteRules = Readonly<Record<string, WriteRule>>;
