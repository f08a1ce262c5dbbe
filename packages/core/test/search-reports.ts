/** Lets a test wait until a follower has heard how far its writers have searched, and run peers as an earlier release. */
import { Replica } from "@yarrow/replica";
import { SearchReports } from "@yarrow/replica/src/searches/search-reports.ts";

/** A changed report is sent with one of the next four beats, and then passes a chain of two links. */
const BEATS_PER_REPORT = 16;

export class ReportWatch {
  /** The ids of the peers that neither send nor take reports from their next start. */
  readonly earlier = new Set<string>();
  readonly #beats = new Map<string, number>();
  readonly #restore;

  constructor() {
    const [beats, earlier] = [this.#beats, this.earlier];
    const forBeat = Reflect.get(SearchReports.prototype, "forBeat");
    const reportSearches = Reflect.get(Replica.prototype, "reportSearches");
    SearchReports.prototype.forBeat = function (link, now) {
      beats.set(link.peerId, (beats.get(link.peerId) ?? 0) + 1);
      return forBeat.call(this, link, now);
    };
    Replica.prototype.reportSearches = function (searches) {
      if (!earlier.has(this.peerId)) reportSearches.call(this, searches);
    };
    this.#restore = () => {
      Object.assign(SearchReports.prototype, { forBeat });
      Object.assign(Replica.prototype, { reportSearches });
    };
  }

  /** A condition that holds once the follower has been sent a report of the present state on each of its links. */
  reported({ peerId }, links = 1) {
    const end = (this.#beats.get(peerId) ?? 0) + links * BEATS_PER_REPORT;
    return () => (this.#beats.get(peerId) ?? 0) >= end;
  }

  close() {
    this.#restore();
  }
}
