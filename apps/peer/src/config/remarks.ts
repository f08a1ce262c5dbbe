/** Start-up warnings for settings that are valid but probably unintended. */
import type { ConfigKey, Settings } from "./config-schema.ts";
import { unwrapped } from "./plain-text.ts";

/** Returns the warning for a setting, or undefined if it looks fine. */
export function remarkOn(key: ConfigKey, settings: Settings): string | undefined {
  switch (key) {
    case "cluster": {
      const name = settings.cluster ?? "";
      const plain = unwrapped(name).normalize("NFC");
      if (plain === name) return undefined;
      return `the name ${JSON.stringify(name)} is used exactly as written; peers that are given ${plain} belong to another cluster`;
    }
    case "data":
    case "backup-dir":
    case "trust":
    case "key":
    case "editor-schema":
    case "validate":
    case "tls-cert":
    case "tls-key":
    case "tls-passphrase-file":
    case "tls-ca": {
      const path = settings[key] ?? "";
      if (!path.startsWith("~") && unwrapped(path) === path) return undefined;
      return `${JSON.stringify(path)} exists under exactly this name and is used as written; rename it if that is a mistake`;
    }
    case "peer": {
      const bare = settings.peer?.find((url) => /^ws:\/\/(?:\[[^\]]*\]|[^/:]*)(?:\/|$)/.test(url));
      return bare === undefined
        ? undefined
        : `${bare} has no port and means port 80; yarrow listens on 4321 by default`;
    }
    default:
      return undefined;
  }
}
