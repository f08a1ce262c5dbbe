/** Topologies for a simulated cluster: the initial links, and how a lost link is replaced. */

export interface Topology {
  /** Pairs of peers to link at the beginning. */
  readonly links: readonly (readonly [number, number])[];
  /** Chooses a new neighbour, if any, after `peer` lost a link. `linked` holds its remaining neighbours. */
  replace(peer: number, linked: ReadonlySet<number>, isAlive: (peer: number) => boolean): number | undefined;
}

/** Links every pair of peers. */
export function fullMesh(peers: number): Topology {
  const links: [number, number][] = [];
  for (let a = 0; a < peers; a++) for (let b = a + 1; b < peers; b++) links.push([a, b]);
  return { links, replace: () => undefined };
}

/** A ring for connectivity, plus random links up to `degree`. This approximates what peer discovery produces. */
export function randomGraph(peers: number, degree: number, random: () => number): Topology {
  const linked = Array.from({ length: peers }, () => new Set<number>());
  const links: [number, number][] = [];
  const any = (): number => Math.floor(random() * peers);
  const join = (a: number, b: number): void => {
    if (a === b || linked[a]?.has(b) === true) return;
    linked[a]?.add(b);
    linked[b]?.add(a);
    links.push([a, b]);
  };
  const hasRoom = (peer: number): boolean => (linked[peer]?.size ?? 0) < degree;
  for (let peer = 0; peer < peers; peer++) join(peer, (peer + 1) % peers);
  for (let tries = 0; tries < peers * degree * 50; tries++) {
    const [a, b] = [any(), any()];
    if (hasRoom(a) && hasRoom(b)) join(a, b);
  }
  return {
    links,
    replace: (peer, others, isAlive) => {
      if (others.size >= degree) return undefined;
      for (let tries = 0; tries < 100; tries++) {
        const candidate = any();
        if (candidate !== peer && !others.has(candidate) && isAlive(candidate)) return candidate;
      }
      return undefined;
    },
  };
}
