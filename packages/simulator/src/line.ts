/** A line between two hosts with a limited rate and a fixed round trip. All their connections share it. */

export interface LineSettings {
  /** The rate in each direction, in kbit/s. */
  readonly kbit: number;
  readonly rttMs: number;
}

/** The headers of WebSocket, TLS, TCP and IP, and the payload that follows them. */
const HEADER_BYTES = 80;
const PACKET_BYTES = 1_400;
/** TCP, peer TLS and the WebSocket upgrade take this many round trips and bytes before the dialled peer has a link. */
const SETUP_ROUND_TRIPS = 2.5;
const SETUP_BYTES_EACH_WAY = 2_000;

export class Line {
  settings: LineSettings;
  /** Bytes sent in both directions, with headers. */
  bytes = 0;
  drops = 0;
  readonly #busyUntil = new Map<string, number>();

  constructor(settings: LineSettings) {
    this.settings = settings;
  }

  /** Queues a frame, and returns when each of its packets arrives. */
  carry(from: string, bytes: number, now: number): number[] {
    const { kbit, rttMs } = this.settings;
    const arrivals: number[] = [];
    let sentAt = Math.max(now, this.#busyUntil.get(from) ?? now);
    for (let left = Math.max(1, bytes); left > 0; left -= PACKET_BYTES) {
      const size = HEADER_BYTES + Math.min(left, PACKET_BYTES);
      this.bytes += size;
      sentAt += (8 * size) / kbit;
      arrivals.push(Math.ceil(sentAt + rttMs / 2));
    }
    this.#busyUntil.set(from, sentAt);
    return arrivals;
  }

  /** Charges the setup of a connection, and returns how long it takes. */
  connect(from: string, to: string, now: number): number {
    const [there, back] = [from, to].map((host) => this.carry(host, SETUP_BYTES_EACH_WAY, now).at(-1)! - now);
    return Math.ceil(there! + back! + (SETUP_ROUND_TRIPS - 1) * this.settings.rttMs);
  }

  /** Discards everything that is queued. */
  drop(): void {
    this.drops++;
    this.#busyUntil.clear();
  }
}
