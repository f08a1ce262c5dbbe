/**
 * The waiting selections of one prefix. It finds those that a change may concern without visiting the others: by the
 * values that a condition asks for, by each device's filter of names, and by the names that have matched earlier in a poll.
 */
import { fieldOf, keysOf } from "@yarrow/content/where";
import { FilterIndex } from "./filter-index.ts";
import type { RecordValue } from "./record-values.ts";
import type { Selection } from "./selection.ts";

type Index<Key> = Map<Key, Set<Selection>>;

interface FieldIndex {
  readonly keys: readonly string[];
  readonly byValue: Index<unknown>;
}

/** A record can match only if this field, or one of its elements, has one of the values. */
interface Requirement {
  readonly path: string;
  readonly values: readonly unknown[];
}

export class SelectionSet {
  readonly #byField = new Map<string, FieldIndex>();
  readonly #requirements = new Map<Selection, Requirement>();
  readonly #withoutRequirement = new Set<Selection>();
  readonly #byFilter = new FilterIndex<Selection>();
  readonly #byMatchedName: Index<string> = new Map();
  readonly #hearingEnds = new Set<Selection>();

  add(selection: Selection): void {
    this.#byFilter.add(selection);
    for (const name of selection.matching) addTo(this.#byMatchedName, name, selection);
    if (selection.hearsEnds) this.#hearingEnds.add(selection);
    const requirement = this.#rarestRequirementOf(selection);
    if (requirement === undefined) return void this.#withoutRequirement.add(selection);
    this.#requirements.set(selection, requirement);
    const { path, values } = requirement;
    const index = this.#byField.getOrInsertComputed(path, () => ({ keys: keysOf(path), byValue: new Map() }));
    for (const value of values) addTo(index.byValue, value, selection);
  }

  /** Tells a change to one of its candidates. */
  examine(selection: Selection, name: string, record: RecordValue): void {
    selection.examine(name, record);
    if (selection.matching.has(name)) addTo(this.#byMatchedName, name, selection);
    else deleteFrom(this.#byMatchedName, name, selection);
  }

  /** The selection must be in the set. */
  delete(selection: Selection): void {
    this.#byFilter.delete(selection);
    for (const name of selection.matching) deleteFrom(this.#byMatchedName, name, selection);
    this.#hearingEnds.delete(selection);
    const requirement = this.#requirements.get(selection);
    this.#requirements.delete(selection);
    if (requirement === undefined) return void this.#withoutRequirement.delete(selection);
    const { byValue } = this.#byField.get(requirement.path)!;
    for (const value of requirement.values) deleteFrom(byValue, value, selection);
    if (byValue.size === 0) this.#byField.delete(requirement.path);
  }

  /** The selections that the record may match, that may have held it, or that want to hear of its end. */
  candidatesFor(name: string, { probes, incarnation, value }: RecordValue): Set<Selection> {
    const found = new Set(this.#withoutRequirement);
    const include = (selections: Iterable<Selection> = []): void => {
      for (const selection of selections) found.add(selection);
    };
    for (const { keys, byValue } of this.#byField.values()) {
      const field = fieldOf(value, keys);
      for (const one of Array.isArray(field) ? new Set<unknown>(field) : [field]) include(byValue.get(one));
    }
    include(this.#byFilter.passing(probes));
    include(this.#byMatchedName.get(name));
    if (incarnation > 1) include(this.#hearingEnds);
    return found;
  }

  /** A condition that all devices share, such as an open status, would rule out none of them. */
  #rarestRequirementOf(selection: Selection): Requirement | undefined {
    let rarest: Requirement | undefined;
    let fewest = Infinity;
    for (const requirement of requirementsOf(selection)) {
      const byValue = this.#byField.get(requirement.path)?.byValue;
      const sharing = requirement.values.reduce<number>((sum, value) => sum + (byValue?.get(value)?.size ?? 0), 0);
      if (sharing >= fewest) continue;
      rarest = requirement;
      fewest = sharing;
    }
    return rarest;
  }
}

function* requirementsOf({ conditions }: Selection): Generator<Requirement> {
  for (const { path, operator, operand } of conditions) {
    if (operator === "$eq" || operator === "=") yield { path, values: [operand] };
    if ((operator === "$in" || operator === "$all") && operand.length > 0) yield { path, values: operand };
  }
}

function addTo<Key>(index: Index<Key>, key: Key, selection: Selection): void {
  index.getOrInsertComputed(key, () => new Set()).add(selection);
}

function deleteFrom<Key>(index: Index<Key>, key: Key, selection: Selection): void {
  const selections = index.get(key);
  selections?.delete(selection);
  if (selections?.size === 0) index.delete(key);
}
