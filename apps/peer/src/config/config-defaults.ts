/** Default settings. Kept separate from the schema so that commands that need only these start faster. */
import type { Settings } from "./config-schema.ts";

/** Settings that are not listed here have no default. */
export const CONFIG_DEFAULTS = {
  data: "./yarrow-data",
  listen: "127.0.0.1:4321",
  peer: [],
  discovery: true,
  compression: true,
  history: 86_400_000,
  "backup-every": 3_600_000,
  "backup-keep": 48,
  durability: "full",
  copies: 0,
  "when-missing": "wait",
  "copies-timeout": 10_000,
  "max-sessions": 10_000,
  insecure: false,
  "log-level": "info",
} as const satisfies Settings;
