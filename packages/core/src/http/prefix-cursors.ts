/**
 * Encrypts change feed cursors for users who may read only one prefix. A plain cursor is a position in the peer's log,
 * so two of them would show how many changes other tenants made in between.
 *
 * Every encryption has a random nonce and the same length, so cursors cannot even be compared for equality. The key is
 * derived from the peer's identity key, so cursors survive a restart.
 */
import { createCipheriv, createDecipheriv, createHash, createSecretKey, hkdfSync, randomBytes } from "node:crypto";
import type { KeyObject } from "node:crypto";
import { YarrowError } from "@yarrow/protocol";
import { Cache } from "../base/caches/cache.ts";

const MARK = "p_";
const ALGORITHM = "aes-256-gcm";
const NONCE_BYTES = 12;
/** Nonces are drawn together, because a call for random bytes costs far more than copying them. */
const NONCES_AT_ONCE = 256;
const TAG_BYTES = 16;
/** The length of the longest plain cursor. Shorter ones are padded with spaces. */
const PLAIN_BYTES = 48;
/** Ed25519 signatures are deterministic, and this one never leaves the process, so it can serve as a secret. */
const KEY_LABEL = "yarrow change feed cursor key 1";

/** A device returns with its cursor after 200 ms. One that is later, or has been displaced, is decrypted. */
const ISSUED_MAX = 4_096;
const ISSUED_LIFETIME_MS = 5_000;

/** The latest cursors of all peers in this process, because setting up a cipher is a noticeable part of a poll. */
const issued = new Cache<string, { readonly key: KeyObject; readonly plain: string }>({
  sizeMax: ISSUED_MAX,
  lifetimeMs: ISSUED_LIFETIME_MS,
});

export function isEncrypted(cursor: string): boolean {
  return cursor.startsWith(MARK);
}

export class CursorCipher {
  readonly #sign: (statement: Uint8Array) => Uint8Array;
  /** With a `Buffer` as its key, each cipher would throw and catch errors inside Node. */
  #key: KeyObject | undefined;
  #unusedNonces: Buffer = Buffer.alloc(0);

  /** `sign` signs with the peer's identity key. */
  constructor(sign: (statement: Uint8Array) => Uint8Array) {
    this.#sign = sign;
  }

  encrypt(cursor: string): string {
    const nonce = this.#takeNonce();
    const key = this.#secret();
    const cipher = createCipheriv(ALGORITHM, key, nonce);
    const parts = [nonce, cipher.update(cursor.padEnd(PLAIN_BYTES)), cipher.final(), cipher.getAuthTag()];
    const encrypted = MARK + Buffer.concat(parts).toString("base64url");
    issued.set(encrypted, { key, plain: cursor });
    return encrypted;
  }

  /** Throws YARROW_CURSOR_LOST unless this peer encrypted the cursor. */
  decrypt(cursor: string): string {
    const known = issued.peek(cursor);
    if (known !== undefined && known.key === this.#key) {
      issued.delete(cursor);
      return known.plain;
    }
    const bytes = Buffer.from(cursor.slice(MARK.length), "base64url");
    try {
      const nonce = bytes.subarray(0, NONCE_BYTES);
      const decipher = createDecipheriv(ALGORITHM, this.#secret(), nonce, { authTagLength: TAG_BYTES });
      decipher.setAuthTag(bytes.subarray(NONCE_BYTES + PLAIN_BYTES));
      const plain = decipher.update(bytes.subarray(NONCE_BYTES, NONCE_BYTES + PLAIN_BYTES));
      return Buffer.concat([plain, decipher.final()]).toString().trimEnd();
    } catch (cause) {
      throw new YarrowError("YARROW_CURSOR_LOST", "the cursor was not issued by this peer", { cause });
    }
  }

  /** A key for another purpose, which also survives a restart. */
  deriveKey(purpose: string): Uint8Array {
    return new Uint8Array(hkdfSync("sha256", this.#secret(), "", purpose, 32));
  }

  #takeNonce(): Buffer {
    if (this.#unusedNonces.length === 0) this.#unusedNonces = randomBytes(NONCES_AT_ONCE * NONCE_BYTES);
    const nonce = this.#unusedNonces.subarray(0, NONCE_BYTES);
    this.#unusedNonces = this.#unusedNonces.subarray(NONCE_BYTES);
    return nonce;
  }

  #secret(): KeyObject {
    if (this.#key === undefined) {
      const signature = this.#sign(Buffer.from(KEY_LABEL));
      this.#key = createSecretKey(createHash("sha256").update(signature).digest());
    }
    return this.#key;
  }
}
