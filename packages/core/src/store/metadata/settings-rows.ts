/** What a later start inherits from earlier ones; see `peer/stored-settings.ts`. Each setting is a row of `meta`. */
import { PROTECTION_NAMES } from "@yarrow/protocol";
import type { Protection } from "@yarrow/protocol";
import type { Connection } from "../connections/connection.ts";

/** `keyless` says whether the folder has admitted links without a key. `keep-deleted` has `keep-deleted-mark.ts`. */
type Name = Protection | "keyless";

/** A member is undefined if its row is absent. */
export type StoredSettings = { readonly [name in Name]?: string | undefined };

const SPECIAL_KEYS: StoredSettings = { history: "history_ms", authors: "authors", auth: "login" };
const NAMES: readonly Name[] = [...PROTECTION_NAMES.filter((name) => name !== "keep-deleted"), "keyless"];

export const SETTING_KEYS: readonly string[] = NAMES.map(keyOf);

export class SettingsRows {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  read(): StoredSettings {
    return settingsIn({ get: (key) => this.#connection.meta.read(key) });
  }

  /** Stores the members that are present with the next transaction. One that is undefined loses its row. */
  write(settings: StoredSettings): void {
    for (const name of NAMES.filter((one) => one in settings)) {
      const key = keyOf(name);
      const value = settings[name];
      if (value === this.#connection.meta.read(key)) continue;
      this.#connection.writeWithNext(() => {
        if (value === undefined) this.#connection.meta.delete(key);
        else this.#connection.meta.write(key, value);
        this.#connection.metaCopy?.outdate();
      });
    }
  }
}

export function settingsIn(rows: Pick<ReadonlyMap<string, string>, "get">): StoredSettings {
  return Object.fromEntries(NAMES.map((name) => [name, rows.get(keyOf(name))]));
}

/** Whether a mark's row says that the setting is expected. A damaged row does, which neither loses nor exposes data. */
export function isMarked(row: string | undefined): boolean {
  return row !== undefined && row !== "false" && row !== "none";
}

function keyOf(name: Name): string {
  return SPECIAL_KEYS[name] ?? `given:${name}`;
}
