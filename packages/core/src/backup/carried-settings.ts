/** The settings that a copy of a database keeps when it becomes another peer, by a restore or a transfer. */
import { PROTECTION_NAMES, PROTECTIONS } from "@yarrow/protocol";
import type { StoredSettings } from "../store/metadata/settings-rows.ts";

/** Writing the result removes the other rows. `none` has spoken only for the original folder. */
export function carriedSettings(stored: StoredSettings): StoredSettings {
  const rows = PROTECTION_NAMES.map((name) => {
    const row = "isCarried" in PROTECTIONS[name] ? stored[name] : undefined;
    return [name, row === "none" ? "false" : row];
  });
  return { ...(Object.fromEntries(rows) as StoredSettings), keyless: undefined };
}
