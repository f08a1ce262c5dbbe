/** Lets a test wait until a follower has heard how far its writers have searched. */
import { SearchReports } from "@yarrow/replica/src/searches/search-reports.ts";

/** A changed report can miss the beats of 100 ms on each of two links, and requested beats are 15 ms apart. */
const BEATS_PER_REPORT = 16;

export class ReportWatch {
  readonly #beats = new Map<string, number>();
  readonly #restore;

  constructor() {
    const beats = this.#beats;
    const forBeat = Reflect.get(SearchReports.prototype, "forBeat");
    SearchReports.prototype.forBeat = function (link, now) {
      beats.set(link.peerId, (beats.get(link.peerId) ?? 0) + 1);
      return forBeat.call(this, link, now);
    };
    this.#restore = () => Object.assign(SearchReports.prototype, { forBeat });
  }

  /**
   * A condition that holds once the follower has been sent a report of the present state on each of its links. Each
   * call asks for a beat, because an idle link carries few.
   */
  reported(follower, links = 1) {
    const { peerId } = follower;
    const end = (this.#beats.get(peerId) ?? 0) + links * BEATS_PER_REPORT;
    return () => {
      follower.waitUntilFresh({ maxLagMs: 0, timeoutMs: 0 }).catch(() => undefined);
      return (this.#beats.get(peerId) ?? 0) >= end;
    };
  }

  close() {
    this.#restore();
  }
}
