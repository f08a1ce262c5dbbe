/** An office, and sites that can only dial it, each over a line of its own. */
import { checkConvergence } from "./checkers/convergence.ts";
import { Cluster } from "./cluster.ts";
import type { Line, LineSettings } from "./line.ts";
import type { PeerSettings } from "./peer-settings.ts";
import type { SimulatedPeer } from "./peer.ts";
import type { Random } from "./random.ts";
import { violated } from "./witness.ts";

export const FAST_LINE: LineSettings = { kbit: 1_000_000, rttMs: 2 };

export class Star {
  readonly cluster: Cluster;
  readonly office: SimulatedPeer;
  readonly random: Random;

  constructor(seed: number, print?: (line: string) => void) {
    this.cluster = new Cluster({ seed, adversarial: false, replicaConfig: {}, print });
    this.random = this.cluster.random.fork();
    this.office = this.cluster.addPeer();
    this.write(this.office, "welcome", "hello");
  }

  get isEqual(): boolean {
    const root = this.office.replica?.root();
    return this.cluster.peers.every(({ replica }) => replica?.root() === root);
  }

  addSite(line: LineSettings = FAST_LINE, settings: Partial<PeerSettings> = {}): SimulatedPeer {
    const site = this.cluster.addPeer({ peers: [this.office.settings.url], dialsOnly: true, ...settings });
    this.cluster.network.addLine(site.place, this.office.place, line);
    return site;
  }

  lineOf(site: SimulatedPeer): Line {
    return this.cluster.network.line(site.place, this.office.place)!;
  }

  /** Adds one value to a document, as a new client. A number stands for that many bytes that do not compress. */
  write(peer: SimulatedPeer, name: string, value: string | number): void {
    const { cluster, random } = this;
    const handle = cluster.openHandle(name, peer);
    while (!handle.attached) cluster.run(1);
    handle.editor.array.push([typeof value === "string" ? value : new Uint8Array(value).map(() => random.word())]);
    while (!peer.idle) cluster.run(1);
    handle.close();
    cluster.handles.splice(cluster.handles.indexOf(handle), 1);
  }

  /** Runs `action` while a site has no link. The site then dials at once, over a line with these settings. */
  outage(site: SimulatedPeer, line: LineSettings, action: () => void): void {
    this.drop(site);
    site.submit({ type: "pause-links", peer: undefined, paused: true });
    this.cluster.run(5_000);
    action();
    this.cluster.run(5_000);
    Object.assign(this.lineOf(site), { settings: line, bytes: 0 });
    site.submit({ type: "pause-links", peer: undefined, paused: false });
  }

  drop(site: SimulatedPeer): void {
    this.cluster.network.dropLine(site.place, this.office.place);
  }

  /** Throws {@link Violation} unless all peers become equal in time, and hold every acknowledged edit. */
  converge(withinMs: number): void {
    const { cluster } = this;
    if (!cluster.runUntil(() => this.isEqual, withinMs)) violated("progress", `the peers differ after ${withinMs} ms`);
    checkConvergence(cluster.peers);
    cluster.ledger.check();
  }
}
