/** The list of equipment. Records that need attention come first. */
import { useState } from "react";
import type { ReactNode } from "react";
import type { Conflict } from "./conflicts.tsx";
import { CHECKS, PREFIX, TAG_LENGTH_MAX, conflictsText, linkTo, tagOf } from "./equipment.ts";
import { useEquipment, usePolling } from "./session.ts";

const ROWS_MAX = 50;

export function List({ current }: { current: string | undefined }): ReactNode {
  const { records, invalid, loaded } = useEquipment();
  const [search, setSearch] = useState("");
  const matches = (text: string): boolean => text.toLowerCase().includes(search.toLowerCase());
  const found = records.filter(({ name, value }) => matches(`${tagOf(name)} ${value.title}`));
  const rows = new Set([...found.filter(({ conflicts, refused }) => conflicts ?? refused), ...found]);
  // A deleted record can have conflicts too.
  const { conflicts } = usePolling(`/conflicts?prefix=${PREFIX}`, { conflicts: [] as Conflict[] });
  const names = new Set([...records, ...invalid].map(({ name }) => name));
  const deleted = [...Map.groupBy(conflicts, ({ name }) => name)].filter(([name]) => loaded && !names.has(name));
  const row = (name: string, title: string, badge: ReactNode): ReactNode =>
    matches(`${tagOf(name)} ${title}`) && (
      <a key={name} href={linkTo(name)} aria-current={name === current && "page"}>
        <span>
          <b>{tagOf(name)}</b> <small>{title}</small>
        </span>
        {badge}
      </a>
    );
  return (
    <aside>
      <input
        type="search"
        aria-label="Search"
        placeholder="Find a tag or title"
        maxLength={TAG_LENGTH_MAX}
        onChange={({ target }) => setSearch(target.value.trim())}
      />
      <small>{loaded ? `Showing ${Math.min(found.length, ROWS_MAX)} of ${found.length}` : "Loading…"}</small>
      <nav aria-label="Equipment">
        {deleted.map(([name, { length }]) => row(name, "Deleted", <mark>{conflictsText(length)}</mark>))}
        {invalid.map(({ name }) => row(name, "This version cannot show it", undefined))}
        {[...rows].slice(0, ROWS_MAX).map(({ name, value, conflicts: count, refused }) => {
          const results = Object.values(value.checks);
          return row(
            name,
            value.title,
            <>
              {refused && <mark className="error">Not saved</mark>}
              {count && <mark>{conflictsText(count)}</mark>}
              {results.includes("failed") ? (
                <mark className="error">Failed</mark>
              ) : (
                <small>
                  {results.length}/{CHECKS.length}
                </small>
              )}
            </>,
          );
        })}
        {loaded && search && found.length === 0 && <a href={linkTo(PREFIX + search)}>Add “{search}”</a>}
      </nav>
    </aside>
  );
}
