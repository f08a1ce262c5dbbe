/** Removes a forgotten prefix from an engine's memory, and closes the lists within it. Edits stay. */
import type { Engine } from "./engine.ts";

export function forgetInMemory(engine: Engine, prefix: string): void {
  engine.step(() => {
    dropRows(engine, prefix);
    for (const observer of [...engine.observers]) observer.forget?.(prefix);
  });
}

function dropRows({ rows, feeds, offline }: Engine, prefix: string): void {
  const isUnder = (name: string): boolean => name.startsWith(prefix);
  feeds.forget(prefix);
  for (const { name } of rows.under(prefix)) rows.remove(name);
  for (const name of rows.aside.byName.keys()) if (isUnder(name)) rows.aside.byName.delete(name);
  rows.setConflicts([], isUnder);
  offline?.rows.noteForgotten(prefix);
}
