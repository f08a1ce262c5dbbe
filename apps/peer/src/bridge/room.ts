/** Names of documents: as clients of a y-websocket server know them, as they stand in addresses, and as they are here. */

/** What stands in the address for a room, as `new WebsocketProvider(url, room, doc)` makes it: a browser encodes some characters, and `%` is not one. */
export function pathOfRoom(room: string): string {
  return new URL(`ws://localhost/${room}`).pathname.slice(1);
}

/** For a document of which only the name here is known. */
export function pathOfName(name: string): string {
  return pathOfRoom(name.replaceAll(/[%?#\\\s]/g, (character) => encodeURIComponent(character)));
}

/** The name under which a peer knows what this path asks for. */
export function nameOfPath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

/**
 * Whether a path asks for this document and no other. `..`, `\` and `#` mean something in an address, here or at a proxy: who may open
 * `mine/../secret` would be given `secret`.
 */
export function leadsTo(path: string, name: string): boolean {
  return nameOfPath(pathOfRoom(path)) === name && !name.split(/[/\\]/).includes("..");
}

/** The address of a document at the other server, whose own may have a path and a query with a token. */
export function addressOf(server: string, path: string): string {
  const url = new URL(server);
  return `${url.protocol}//${url.host}${url.pathname.replace(/\/+$/, "")}/${path}${url.search}`;
}
