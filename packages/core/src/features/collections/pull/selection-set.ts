/**
 * The waiting selections of one prefix. It finds those that a change may concern without testing the conditions of the
 * others: by the value that an equality asks for, and by each device's filter of names.
 */
import { probesOf } from "@yarrow/client/wire";
import { fieldOf, keysOf, readingsOf } from "@yarrow/content/where";
import type { RecordValue } from "./record-values.ts";
import type { Selection } from "./selection.ts";

interface FieldIndex {
  readonly keys: readonly string[];
  readonly byOperand: Map<unknown, Set<Selection>>;
}

export class SelectionSet {
  readonly #all = new Set<Selection>();
  /** By the path of each selection's first equality. */
  readonly #byField = new Map<string, FieldIndex>();
  readonly #withoutEquality = new Set<Selection>();

  add(selection: Selection): void {
    this.#all.add(selection);
    const equality = equalityOf(selection);
    if (equality === undefined) return void this.#withoutEquality.add(selection);
    const { path, operand } = equality;
    const index = this.#byField.get(path) ?? { keys: keysOf(path), byOperand: new Map<unknown, Set<Selection>>() };
    this.#byField.set(path, index);
    index.byOperand.set(operand, (index.byOperand.get(operand) ?? new Set<Selection>()).add(selection));
  }

  /** The selection must be in the set. */
  delete(selection: Selection): void {
    this.#all.delete(selection);
    const equality = equalityOf(selection);
    if (equality === undefined) return void this.#withoutEquality.delete(selection);
    const { byOperand } = this.#byField.get(equality.path)!;
    const equal = byOperand.get(equality.operand)!;
    equal.delete(selection);
    if (equal.size === 0) byOperand.delete(equality.operand);
    if (byOperand.size === 0) this.#byField.delete(equality.path);
  }

  /** The selections that the record may match, that may have held it, or that want to hear of its end. */
  candidatesFor(name: string, { incarnation, value }: RecordValue): Set<Selection> {
    const found = new Set(this.#withoutEquality);
    for (const { keys, byOperand } of this.#byField.values())
      for (const selection of byOperand.get(fieldOf(value, keys)) ?? []) found.add(selection);
    const probes = probesOf(name);
    const hasEnded = incarnation > 1;
    for (const selection of this.#all) {
      const { filter, matching, hearsEnds } = selection;
      const mayHold = filter.passes(probes) || (matching.size > 0 && matching.has(name));
      if (mayHold || (hasEnded && hearsEnds)) found.add(selection);
    }
    return found;
  }
}

/** A condition that only one value of one field meets. */
function equalityOf({ conditions }: Selection): { readonly path: string; readonly operand: unknown } | undefined {
  return conditions.find(
    ({ operator, path }) => operator === "$eq" || (operator === "=" && readingsOf(path).length === 1),
  );
}
