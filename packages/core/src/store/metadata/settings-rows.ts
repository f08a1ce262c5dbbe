/** The settings of the last start that a later one inherits; see `peer/stored-settings.ts`. Each is a row of `meta`. */
import type { Connection } from "../connections/connection.ts";

/** A member is undefined if its row is absent. */
export interface StoredSettings {
  readonly historyMs?: number | undefined;
  readonly authors?: boolean | undefined;
  /** Whether clients must log in. */
  readonly hasLogin?: boolean | undefined;
}

const KEYS = { historyMs: "history_ms", authors: "authors", hasLogin: "login" } as const;

export class SettingsRows {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  read(): StoredSettings {
    const historyMs = Number(this.#connection.meta.read(KEYS.historyMs));
    return {
      historyMs: historyMs >= 0 ? historyMs : undefined,
      authors: this.#flag(KEYS.authors),
      hasLogin: this.#flag(KEYS.hasLogin),
    };
  }

  /** Stores the members that are defined, with the next transaction. */
  write(settings: StoredSettings): void {
    for (const [name, key] of Object.entries(KEYS)) {
      const value = settings[name as keyof StoredSettings]?.toString();
      if (value === undefined || value === this.#connection.meta.read(key)) continue;
      this.#connection.writeWithNext(() => {
        this.#connection.meta.write(key, value);
        this.#connection.metaCopy?.outdate();
      });
    }
  }

  /** A damaged value counts as true, which neither loses nor exposes data. */
  #flag(key: string): boolean | undefined {
    const value = this.#connection.meta.read(key);
    return value === undefined ? undefined : value !== "false";
  }
}
