/** The page's location, kept in the URL so that bookmarks and the Back button work. */

export const VIEWS = ["overview", "activity", "documents", "conflicts", "sql"] as const;

export interface PageLocation {
  readonly view: (typeof VIEWS)[number];
  /** The open document. */
  readonly name: string | undefined;
}

const LISTING_KEYS = ["folder", "search", "deleted", "sort", "fold", "after", "skipped"] as const;

/** What the table shows. `after` is the cursor of its page, and `skipped` counts the rows before. "" is the default. */
export type Listing = Readonly<Record<(typeof LISTING_KEYS)[number], string>>;

export function readListing(): Listing {
  const fields = new URLSearchParams(location.hash.slice(1));
  return Object.fromEntries(LISTING_KEYS.map((key) => [key, fields.get(key) ?? ""])) as Listing;
}

export function readLocation(): PageLocation {
  const fields = new URLSearchParams(location.hash.slice(1));
  return {
    view: VIEWS.find((view) => view === fields.get("view")) ?? "overview",
    name: fields.get("name") || undefined,
  };
}

/** The selected space. It is in the query, so that links to another fragment keep it. */
export function readSpace(): string | undefined {
  return new URLSearchParams(location.search).get("space") || undefined;
}

/** The current view in another space, without the open document. */
export function spaceHref(space: string | undefined): string {
  const query = space === undefined ? "" : `?${new URLSearchParams({ space }).toString()}`;
  return `${location.pathname}${query}#view=${readLocation().view}`;
}

/** A document beside the table of its folder. */
export function documentHref(name: string): string {
  return hrefOf({ folder: name.slice(0, name.lastIndexOf("/") + 1), name });
}

export function folderHref(folder: string): string {
  return hrefOf({ folder });
}

/** The current table and document, with some changes. */
export function changedHref(changes: Partial<Listing> & { readonly name?: string }): string {
  return hrefOf({ ...readListing(), name: readLocation().name ?? "", ...changes });
}

/** Returns the one-time code from `yarrow console`, if there is one, and replaces it with the earlier fragment. */
export function takeCode(earlier: string): string | undefined {
  const code = new URLSearchParams(location.hash.slice(1)).get("code");
  if (code !== null) history.replaceState(null, "", location.pathname + location.search + earlier);
  return code ?? undefined;
}

function hrefOf(fields: Readonly<Record<string, string>>): string {
  const given = Object.entries(fields).filter(([, value]) => value !== "");
  return `#${new URLSearchParams([["view", "documents"], ...given]).toString()}`;
}
