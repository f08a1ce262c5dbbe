/** Counts cells by their column, and remembers the first of each as an example. */
export interface CellChange {
  readonly column: string;
  readonly line: number;
  /** Null for an empty cell. */
  readonly old: unknown;
  readonly new: unknown;
}

export interface ColumnChanges extends CellChange {
  readonly cells: number;
}

export class CellTally {
  readonly #columns = new Map<string, ColumnChanges>();

  get columns(): ColumnChanges[] {
    return [...this.#columns.values()];
  }

  add(change: CellChange): void {
    const known = this.#columns.get(change.column);
    // Rows are compared in the order of their names.
    const first = known !== undefined && known.line < change.line ? known : change;
    this.#columns.set(change.column, { ...first, cells: (known?.cells ?? 0) + 1 });
  }
}
