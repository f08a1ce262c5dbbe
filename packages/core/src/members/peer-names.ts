/**
 * The names of peers. A name is only a label for operators: it need not be unique, and nothing is decided by it. The
 * names of other peers are stored, because they are needed most when those peers are unreachable.
 */
import { hostname } from "node:os";
import { inspect } from "node:util";
import { APP_VERSION_BYTES_MAX, isAppVersion, isPeerName, PEER_NAME_LENGTH_MAX, YarrowError } from "@yarrow/protocol";
import type { PeerId } from "@yarrow/protocol";
import type { Fact } from "@yarrow/replica";
import type { LogLine } from "../base/monitoring/log.ts";
import type { PeerNamesRow } from "../store/metadata/peer-names-row.ts";

/** Names of other peers that are remembered. Beyond this, the one that linked longest ago is forgotten. */
const PEER_NAMES_MAX = 1_024;

/** Validates the `name` option, whose default is the host name. Errors: YARROW_CONFIG_INVALID. */
export function checkPeerName(given: string | undefined): string {
  if (given === undefined) return [hostname().slice(0, PEER_NAME_LENGTH_MAX)].find(isPeerName) ?? "localhost";
  if (isPeerName(given)) return given;
  throw new YarrowError(
    "YARROW_CONFIG_INVALID",
    `name must be text of 1 to ${PEER_NAME_LENGTH_MAX} characters without control characters, not ${inspect(given)}`,
  );
}

/** Validates the `appVersion` option, which is a label too. Errors: YARROW_CONFIG_INVALID. */
export function checkAppVersion(given: string | undefined): string | undefined {
  if (given === undefined || isAppVersion(given)) return given;
  throw new YarrowError(
    "YARROW_CONFIG_INVALID",
    `appVersion must be text of 1 to ${APP_VERSION_BYTES_MAX} bytes without control characters, not ${inspect(given)}`,
  );
}

export class PeerNames {
  readonly #row: PeerNamesRow;
  readonly #log: (line: LogLine) => void;
  /** The peer that linked longest ago is first. */
  readonly #names: Map<PeerId, string>;
  /** These are only for messages, and must not displace the names of lasting peers. */
  readonly #ephemeral = new Map<PeerId, string>();

  constructor(row: PeerNamesRow, log: (line: LogLine) => void) {
    this.#row = row;
    this.#log = log;
    this.#names = new Map(row.read().filter(([, name]) => isPeerName(name)));
  }

  /** Undefined if the peer has never told its name. */
  readonly of = (peerId: PeerId | undefined): string | undefined =>
    peerId && (this.#names.get(peerId) ?? this.#ephemeral.get(peerId));

  /** The id for a message, with the name beside it if that is known. */
  readonly label = (peerId: PeerId): string => {
    const name = this.of(peerId);
    return name === undefined ? peerId : `${peerId} ${JSON.stringify(name)}`;
  };

  observe(fact: Fact): void {
    if (fact.kind !== "peer-named" || !isPeerName(fact.peerName)) return;
    const { peerId, peerName } = fact;
    const names = fact.ephemeral ? this.#ephemeral : this.#names;
    const isKnown = names.get(peerId) === peerName;
    names.delete(peerId);
    names.set(peerId, peerName);
    if (isKnown) return;
    if (names.size > PEER_NAMES_MAX) names.delete(names.keys().next().value!);
    this.#log({ level: "info", message: "learned the name of a linked peer", fields: { peerId, peerName } });
    if (!fact.ephemeral) this.#row.write([...this.#names]);
  }
}
