/**
 * Lets the instances of a service find each other in a space that their configured peers do not host. Discovery works
 * within a space, so the new instances of a release that adds one would otherwise each start it alone. They are linked in
 * their other spaces, and the new space dials the addresses that those have found.
 *
 * A sibling's address grants nothing. The space admits the peer there as it would any other.
 */
import type { Fact } from "@yarrow/replica";
import { setImmediate } from "../base/time/background.ts";
import { isNotHosted } from "../links/not-hosted.ts";
import type { PeerBackend } from "../server/hosting.ts";
import type { Directory } from "./directory.ts";
import type { Space } from "./space.ts";

export class Siblings {
  readonly #directory: Directory;
  /** The spaces that a configured peer has refused because it does not host them. */
  readonly #unhosted = new WeakSet<PeerBackend>();
  #isScheduled = false;

  constructor(directory: Directory) {
    this.#directory = directory;
  }

  observe(backend: PeerBackend, fact: Fact): void {
    if (fact.kind === "no-link" && fact.configured && isNotHosted(fact)) this.#unhosted.add(backend);
    else if (fact.kind !== "link-up" && fact.kind !== "link-down") return;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => this.#update());
  }

  /** Spaces with other configured peers may belong to other tenants, whose peers must not learn of this space. */
  #update(): void {
    this.#isScheduled = false;
    const isUnhosted = ({ backend }: Space): boolean => backend !== undefined && this.#unhosted.has(backend);
    const { hosted } = this.#directory;
    if (!hosted.some(isUnhosted)) return;
    for (const group of Map.groupBy(hosted, ({ name, peers }) => hostsOf(peers, name).toSorted().join(" ")).values()) {
      const hosts = new Set(group.flatMap(({ name, backend }) => hostsOf(backend?.ephemeralWriters() ?? [], name)));
      for (const { name, backend } of group.filter(isUnhosted))
        backend?.setSiblings(Array.from(hosts, (host) => `${host}/${name}`));
    }
  }
}

/** Removes the space from the end of each address. */
function hostsOf(urls: readonly string[], space: string): string[] {
  return urls.flatMap((url) => (url.endsWith(`/${space}`) ? url.slice(0, -space.length - 1) : []));
}
