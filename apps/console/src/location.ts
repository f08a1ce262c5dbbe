/**
 * The page's location, kept in the URL so that bookmarks and the Back button work. The browser changes its URL before
 * the page can ask about unsaved changes, so the views read the last accepted URL from here, and never `location`.
 */

export const VIEWS = ["overview", "activity", "documents", "conflicts", "sql"] as const;

export interface PageLocation {
  readonly view: (typeof VIEWS)[number];
  /** The open document. */
  readonly name: string | undefined;
  /** It is in the query, so that links to another fragment keep it. */
  readonly space: string | undefined;
}

/** The browser has moved to another entry of its history. Both methods do nothing once it has moved on. */
export interface Move {
  readonly target: PageLocation;
  /** The one-time code from `yarrow console`, which is already removed from the URL. */
  readonly code: string | undefined;
  readonly accept: () => void;
  /** Returns to the shown entry, and leaves the history as it is. */
  readonly undo: () => void;
}

/** An entry of the history. Its state is its index, because Back and Forward do not say how far they go. */
interface Entry {
  readonly url: URL;
  readonly index: number;
}

const LISTING_KEYS = ["folder", "search", "deleted", "sort", "fold", "after", "skipped"] as const;

/** What the table shows. `after` is the cursor of its page, and `skipped` counts the rows before. "" is the default. */
export type Listing = Readonly<Record<(typeof LISTING_KEYS)[number], string>>;

/** What the list of conflicts shows. "" is the default. */
export type ConflictSelection = Readonly<Record<"search" | "kind" | "skipped", string>>;

let shown: Entry = { url: new URL(location.href), index: 0 };
let reached = shown;

/** Calls the listener for the first location, and after each link, {@link goTo}, Back and Forward. */
export function followMoves(listener: (move: Move) => void): void {
  addEventListener("popstate", () => listener(readMove()));
  listener(readMove());
}

/** Follows a link without loading the page again, which would sign the user out. */
export function goTo(href: string): void {
  if (new URL(href, location.href).href === location.href) return;
  history.pushState(null, "", href);
  dispatchEvent(new PopStateEvent("popstate"));
}

/** Changes the shown entry, so that typing does not fill the history. */
export function replaceLocation(href: string): void {
  shown = { url: new URL(href, shown.url), index: shown.index };
  reached = shown;
  history.replaceState(shown.index, "", shown.url);
}

export function readListing(): Listing {
  const fields = fieldsOf(shown.url);
  return Object.fromEntries(LISTING_KEYS.map((key) => [key, fields.get(key) ?? ""])) as Listing;
}

export function readConflictSelection(): ConflictSelection {
  const { search, skipped } = readListing();
  return { search, kind: fieldsOf(shown.url).get("kind") ?? "", skipped };
}

export function readLocation(): PageLocation {
  return locationOf(shown.url);
}

export function readSpace(): string | undefined {
  return readLocation().space;
}

/** A view of another space, without the open document. */
export function spaceHref(space: string | undefined, view = readLocation().view): string {
  const query = space === undefined ? "" : `?${new URLSearchParams({ space }).toString()}`;
  return `${location.pathname}${query}#view=${view}`;
}

export function conflictsHref(selection: Partial<ConflictSelection>): string {
  return hrefOf(selection, "conflicts");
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

function readMove(): Move {
  const url = new URL(location.href);
  // A link adds an entry without a state, unless it leads to the same URL.
  const added = url.href === reached.url.href ? reached.index : reached.index + 1;
  const index = typeof history.state === "number" ? history.state : added;
  const code = fieldsOf(url).get("code") ?? undefined;
  if (code !== undefined) url.hash = fieldsOf(shown.url).has("code") ? "" : shown.url.hash;
  history.replaceState(index, "", url);
  const entry = { url, index };
  reached = entry;
  return {
    target: locationOf(url),
    code,
    accept: () => {
      if (reached === entry) shown = entry;
    },
    undo: () => {
      if (reached !== entry) return;
      // Going zero steps would load the page again.
      if (index === shown.index) replaceLocation(shown.url.href);
      else history.go(shown.index - index);
    },
  };
}

function locationOf(url: URL): PageLocation {
  const fields = fieldsOf(url);
  return {
    view: VIEWS.find((view) => view === fields.get("view")) ?? "overview",
    name: fields.get("name") || undefined,
    space: url.searchParams.get("space") || undefined,
  };
}

function fieldsOf({ hash }: URL): URLSearchParams {
  return new URLSearchParams(hash.slice(1));
}

function hrefOf(fields: Readonly<Record<string, string>>, view: PageLocation["view"] = "documents"): string {
  const given = Object.entries(fields).filter(([, value]) => value !== "");
  return `#${new URLSearchParams([["view", view], ...given]).toString()}`;
}
