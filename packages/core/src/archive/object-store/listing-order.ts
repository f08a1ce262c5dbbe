/**
 * Notices a store that does not list in the order of its keys, such as one that encrypts them. There, a listing that starts
 * after a key starts at a random place, and hides objects.
 *
 * From then on, each folder is read whole, so that a restore finds what is there. That is too slow for a large archive, and
 * the store's order is unknown, so the store still counts as unfit.
 */
import type { Entry, Page, ReadPage } from "./list-folders.ts";

export class ListingOrder {
  #isUnordered = false;

  get isUnordered(): boolean {
    return this.#isUnordered;
  }

  /** Wraps the reads of one listing. `readPage` must return the files, and the subfolders, in the store's own order. */
  checked(readPage: ReadPage): ReadPage {
    const previousPages = new Map<string, readonly Entry[]>();
    return async (folder, start) => {
      if (!this.#isUnordered) {
        const page = await readPage(folder, start);
        if (isInOrder(previousPages.get(folder) ?? [], page.entries)) {
          previousPages.set(folder, page.entries);
          return page;
        }
        this.#isUnordered = true;
      }
      return readWholeFolder(readPage, folder);
    };
  }
}

/** A page may repeat entries of the previous one. Subfolders may sort with or without their slash (see `list-folders.ts`). */
function isInOrder(previous: readonly Entry[], page: readonly Entry[]): boolean {
  const keys = [...new Set([...previous, ...page].map(({ key }) => key))];
  const files = keys.filter((key) => !key.endsWith("/"));
  const folders = keys.filter((key) => key.endsWith("/"));
  return isAscending(files) && (isAscending(folders) || isAscending(folders.map((key) => key.slice(0, -1))));
}

function isAscending(keys: readonly string[]): boolean {
  return keys.every((key, index) => index === 0 || keys[index - 1]! < key);
}

async function readWholeFolder(readPage: ReadPage, folder: string): Promise<Page> {
  let page = await readPage(folder, undefined);
  const entries = [...page.entries];
  while (page.token !== undefined) {
    page = await readPage(folder, { token: page.token });
    entries.push(...page.entries);
  }
  return { entries, token: undefined };
}
