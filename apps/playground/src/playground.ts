/**
 * Connects the parts of the page. It keeps the latest report of each peer and redraws everything on each one. Reports
 * arrive at most a few times per second, so incremental rendering is unnecessary.
 */
import { AgreementBar, SETTLING_MS, moodOf } from "./agreement-bar.ts";
import { Announcer } from "./announcer.ts";
import { byId } from "@yarrow/ui/element";
import type { Pass } from "./passes.ts";
import { PeerPanel, type PanelOptions } from "./peer-panel.ts";
import { agreementOf, type PeerView } from "./peer-state.ts";
import { fetchPeers, setPaused, watchReports, type PeerAddress, type PeerReport } from "./peers-api.ts";
import { TopologyPicture } from "./topology-picture.ts";
import { FRESH_TOUR, TourView, advance, typedAt } from "./tour.ts";

/** The peers and users that the demo listed when the page opened. */
export interface Found {
  readonly peers: readonly PeerAddress[];
  readonly passes: readonly Pass[];
}

export class Playground {
  readonly #document: string;
  readonly #peers: Map<string, PeerView>;
  readonly #panels: ReadonlyMap<string, PeerPanel>;
  readonly #topology: TopologyPicture;
  readonly #tourView: TourView;
  readonly #bar = new AgreementBar(byId("agreement"));
  readonly #announcer = new Announcer(byId("announcements"));
  readonly #notice = byId("notice");
  #tour = FRESH_TOUR;
  /** The peers' fingerprints at the last change, and when that was. */
  #holdings = "";
  #changedAt = 0;

  /** Opens an editor on each of the peers, or only on the one named `only` if there is such a peer. */
  constructor(document: string, { peers: addresses, passes }: Found, only: string | undefined) {
    this.#document = document;
    this.#peers = new Map(
      addresses.map((address) => [address.name, { ...address, status: undefined, document: undefined }]),
    );
    const views = [...this.#peers.values()];
    this.#topology = new TopologyPicture(byId("topology"), views);
    this.#tourView = new TourView(byId("tour"), views);
    const single = views.length > 1 && views.some(({ name }) => name === only);
    // The style sheet hides the parts that only make sense with several editors.
    window.document.body.dataset["single"] = String(single);
    const panels = [...views.entries()]
      .filter(([, { name }]) => !single || name === only)
      .map(([place, peer]) => [peer.name, this.#makePanel(peer, { place, single, passes })] as const);
    this.#panels = new Map(panels);
    byId("editors").replaceChildren(...[...this.#panels.values()].map((panel) => panel.root));
    this.#redraw();
  }

  /** Starts rendering the peers' reports. */
  follow(): void {
    watchReports(
      this.#document,
      (report) => this.#receive(report),
      (connected) => this.#showConnected(connected),
    );
  }

  #makePanel(peer: PeerView, own: Pick<PanelOptions, "place" | "single" | "passes">): PeerPanel {
    return new PeerPanel(peer, {
      ...own,
      document: this.#document,
      onSwitch: (name, cut) => void this.#cutOrHeal(name, cut),
      onTyped: (name) => {
        this.#tour = typedAt(this.#tour, name);
      },
      onRefusal: (name, refusal) => {
        const known = this.#peers.get(name)!;
        if (known.refusal === refusal) return;
        this.#peers.set(name, { ...known, refusal });
        this.#redraw();
      },
    });
  }

  #showConnected(connected: boolean): void {
    this.#notice.textContent = connected ? "" : "The demo process is not responding. This page may be out of date.";
    // Peers may have restarted while the stream was disconnected.
    if (connected) void this.#refreshAddresses();
  }

  #receive({ peer, status, documents, conflicts }: PeerReport): void {
    const known = this.#peers.get(peer);
    if (known === undefined) return;
    const running = status !== null;
    this.#peers.set(peer, {
      ...known,
      running,
      status: status ?? undefined,
      document: documents[this.#document],
      conflicts,
    });
    if (running && !known.running) void this.#refreshAddresses();
    this.#redraw();
  }

  /** A restarted peer has a new process id, and possibly a new address. */
  async #refreshAddresses(): Promise<void> {
    const addresses = await fetchPeers().catch(() => []);
    for (const { name, url, pid, running } of addresses) {
      const known = this.#peers.get(name);
      // A different demo, with other peers, now runs at this address.
      if (known === undefined) return location.reload();
      this.#peers.set(name, { ...known, url, pid: running ? pid : null });
    }
    this.#redraw();
  }

  async #cutOrHeal(peer: string, cut: boolean): Promise<void> {
    const panel = this.#panels.get(peer);
    panel?.setBusy(true);
    try {
      await setPaused(peer, cut);
      this.#notice.textContent = "";
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.#notice.textContent = `Peer ${peer} could not be ${cut ? "cut off" : "healed"}: ${reason}`;
    } finally {
      panel?.setBusy(false);
    }
  }

  #redraw(): void {
    const views = [...this.#peers.values()];
    const agreement = agreementOf(views);
    const mood = moodOf(agreement, views, this.#stillForMs(views));
    this.#tour = advance(this.#tour, views, agreement);
    for (const peer of views) this.#panels.get(peer.name)?.show(peer, agreement, views.length);
    this.#topology.show(views);
    this.#bar.show(agreement, mood, views, this.#document);
    this.#tourView.show(this.#tour, views);
    this.#announcer.show(views, mood);
  }

  /** The time since any peer last reported a change of content. */
  #stillForMs(views: readonly PeerView[]): number {
    const now = performance.now();
    const holdings = views.map((peer) => `${peer.document?.fingerprint} ${peer.status?.root}`).join();
    if (holdings !== this.#holdings) {
      this.#holdings = holdings;
      this.#changedAt = now;
      // Redraw once the state has lasted long enough to count as a real difference.
      setTimeout(() => this.#redraw(), SETTLING_MS + 1);
    }
    return now - this.#changedAt;
  }
}
