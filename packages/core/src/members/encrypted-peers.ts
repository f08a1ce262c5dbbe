/**
 * Downgrade protection: a file in the data folder lists the key of every peer that has linked over peer TLS. Such a
 * peer is not accepted unencrypted when it is dialled again. Otherwise a man in the middle could make each side believe
 * that the other lacks TLS.
 */
import fs from "node:fs";
import path from "node:path";
import { createDataFile } from "../base/files/private-file.ts";
import { isGarbled } from "./checked-lines.ts";
import { formatKey } from "./public-key.ts";

const FILE = "encrypted-peers";
/** Keys stored in the file, which equals the limit on members. Further keys are kept only in memory. */
const KEPT_MAX = 4_096;

export class EncryptedPeers {
  readonly file: string;
  readonly #keys: Set<string>;
  /** A damaged file may have listed any key. */
  readonly isDamaged: boolean;

  constructor(folder: string) {
    this.file = path.join(folder, FILE);
    const text = fs.existsSync(this.file) ? fs.readFileSync(this.file, "utf8") : "";
    this.isDamaged = isGarbled(text);
    this.#keys = new Set(text.split("\n").filter((line) => line !== ""));
  }

  has(publicKey: Uint8Array): boolean {
    return this.isDamaged || this.#keys.has(formatKey(publicKey));
  }

  add(publicKey: Uint8Array): void {
    const key = formatKey(publicKey);
    if (this.#keys.has(key)) return;
    this.#keys.add(key);
    if (this.#keys.size > KEPT_MAX) return;
    try {
      createDataFile(this.file);
      fs.appendFileSync(this.file, `${key}\n`, { flush: true });
    } catch {
      // If the disk is full, the key is kept in memory, and is written when the peer links after a restart.
    }
  }
}
