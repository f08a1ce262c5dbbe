/** A note's document name is the prefix followed by its title. The page's URL fragment selects the open note. */

export const PREFIX = "notes/";
/** Names may have 256 bytes, including the prefix and the suffix below. A UTF-16 code unit takes at most three. */
export const TITLE_LENGTH_MAX = 75;

export const nameOf = (title: string): string => PREFIX + title;
export const titleOf = (name: string): string => name.slice(PREFIX.length);
export const linkTo = (name: string): string => `#${new URLSearchParams({ note: titleOf(name) })}`;

export function recoveredName(name: string): string {
  const title = titleOf(name).slice(0, TITLE_LENGTH_MAX).toWellFormed();
  return nameOf(`${title} (recovered ${new Date().toTimeString().slice(0, 5)})`);
}

export function nameInUrl(): string | undefined {
  const title = new URLSearchParams(location.hash.slice(1)).get("note");
  return title ? nameOf(title) : undefined;
}

export function onUrlChange(listener: () => void): () => void {
  addEventListener("hashchange", listener);
  return () => removeEventListener("hashchange", listener);
}
