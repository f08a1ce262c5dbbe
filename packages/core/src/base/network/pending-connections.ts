/**
 * Connections that have not identified themselves yet. When there are too many, one of them makes way, because
 * rejecting the newest would let slow strangers lock everyone else out. It is the oldest of the source that has the
 * most, so a flood from one address displaces only itself.
 */
export class PendingConnections<Connection> {
  /** In order of arrival. */
  readonly #all = new Map<Connection, { readonly source: string; readonly since: number }>();
  readonly #counts = new Map<string, number>();

  get size(): number {
    return this.#all.size;
  }

  add(connection: Connection, source = ""): void {
    this.#all.set(connection, { source, since: performance.now() });
    this.#counts.set(source, (this.#counts.get(source) ?? 0) + 1);
  }

  delete(connection: Connection): void {
    const source = this.#all.get(connection)?.source;
    if (source === undefined) return;
    this.#all.delete(connection);
    const left = this.#counts.get(source)! - 1;
    if (left === 0) this.#counts.delete(source);
    else this.#counts.set(source, left);
  }

  /** Removes and returns the connection that must make way, unless it is younger than `graceMs`. */
  evict(graceMs = 0): Connection | undefined {
    let most = 0;
    for (const count of this.#counts.values()) most = Math.max(most, count);
    for (const [connection, { source, since }] of this.#all) {
      if (this.#counts.get(source) !== most) continue;
      if (performance.now() - since < graceMs) break;
      this.delete(connection);
      return connection;
    }
    return undefined;
  }
}
