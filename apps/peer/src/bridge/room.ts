/** Conversion between y-websocket room names, URL paths and Yarrow document names. */
import { percentDecoded } from "@yarrow/core/command";

/** The URL path that `new WebsocketProvider(url, room, doc)` uses. Browsers encode some characters, but not `%`. */
export function pathOfRoom(room: string): string {
  return new URL(`ws://localhost/${room}`).pathname.slice(1);
}

/** The URL path for a document of which only the Yarrow name is known. */
export function pathOfName(name: string): string {
  return pathOfRoom(name.replaceAll(/[%?#\\\s]/g, (character) => encodeURIComponent(character)));
}

/**
 * Whether a path addresses exactly this document. `..`, `\` and `#` are special in URLs and to proxies, so a user who
 * may open `mine/../secret` could otherwise be given `secret`.
 */
export function leadsTo(path: string, name: string): boolean {
  return percentDecoded(pathOfRoom(path)) === name && !name.split(/[/\\]/).includes("..");
}

/** A document's URL on the other server. The server's URL may have a path prefix and a query with a token. */
export function addressOf(server: string, path: string): string {
  const url = new URL(server);
  return `${url.protocol}//${url.host}${url.pathname.replace(/\/+$/, "")}/${path}${url.search}`;
}
