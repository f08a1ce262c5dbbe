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
    const historyMs = Number(this.#value(KEYS.historyMs));
    return {
      historyMs: historyMs >= 0 ? historyMs : undefined,
      authors: this.#flag(KEYS.authors),
      hasLogin: this.#flag(KEYS.hasLogin),
    };
  }

  /** Stores the members that are defined, with the next transaction. */
  write(settings: StoredSettings): void {
    const write = this.#connection.command(
      "INSERT INTO meta (key, value) VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value",
    );
    for (const [name, key] of Object.entries(KEYS)) {
      const value = settings[name as keyof StoredSettings]?.toString();
      if (value === undefined || value === this.#value(key)) continue;
      this.#connection.writeWithNext(() => {
        write.run(key, value);
        this.#connection.metaCopy?.outdate();
      });
    }
  }

  /** A damaged value counts as true, which neither loses nor exposes data. */
  #flag(key: string): boolean | undefined {
    const value = this.#value(key);
    return value === undefined ? undefined : value !== "false";
  }

  #value(key: string): string | undefined {
    return this.#connection.query<[string]>("SELECT value FROM meta WHERE key = ?").get(key)?.[0];
  }
}
