/**
 * Version numbers of the peer protocol. `test/version.test.ts` pins a hash of the wire format to the version, so neither
 * can change without the other.
 */

/** The newest version that this release supports. */
export const PROTOCOL_VERSION = 10;

/** The oldest version that this release supports. Lower numbers are retired, and the handshake refuses them. */
export const PROTOCOL_VERSION_MIN = 10;

/**
 * The version of the fingerprint and set tree formulas. Peers with different versions refuse to link, because every
 * document would appear to differ.
 */
export const FINGERPRINT_VERSION = 1;

// The feature bits 4 and 32 are retired. Some peers still set or read them, so they must get no other meaning.

/** The feature bit of a peer that wants only the names of file pieces at first, and then asks for them by name. */
export const FEATURE_PIECES_LAST = 8;

/** The feature bit of a peer that accepts `deflated`. */
export const FEATURE_COMPRESSION = 16;

/** The round number of anti-entropy messages that belong to no round. Rounds are numbered from 1. */
export const EXPRESS_ROUND = 0;

/** The feature bits of a peer that agrees to meter this link, and of one that asks for it. */
export const FEATURE_METERING = 64;
export const FEATURE_METERED = 128;

/** The round number of the messages that compare revocations. */
export const REVOCATIONS_ROUND = 0x3f_ff_ff_ff;

/** The feature bit of a peer whose disk goes with its process. */
export const FEATURE_EPHEMERAL = 512;

/**
 * A peer that has given up waiting for its initial sync reports `filled` in the lowest two feature bits. Its true stage
 * is in the two bits from this one.
 */
export const FEATURE_LATE_STAGE = 1_024;

/**
 * The feature bit of an ephemeral peer whose stage proves less than usual. With `filled`, it has not synced since it
 * started. With `agreed`, its addresses may omit a peer.
 */
export const FEATURE_UNPROVEN = 4_096;

/** The feature bits of a peer whose data folder has the mark of a login, and that of validation rules. */
export const FEATURE_LOGIN = 16_384;
export const FEATURE_RULES = 32_768;

/** Round numbers from this one belong to the hand-over of an ephemeral peer. */
export const HAND_OVER_ROUND_MIN = 2 ** 44;

/** Round numbers from this one belong to a demotion. */
export const DEMOTION_ROUND_MIN = 2 ** 45;

/** The WebSocket subprotocol that marks a connection as a link between peers. */
export const LINK_SUBPROTOCOL = "yarrow.peer.1";
