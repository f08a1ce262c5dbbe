/** Every setting of `yarrow serve` says whether its absence would expose or lose data. */
import { PROTECTION_NAMES } from "@yarrow/protocol";
import { expect, it } from "vitest";
import { CONFIG_KEYS, SETTINGS } from "../../src/config/config-schema.ts";
import type { ConfigKey } from "../../src/config/config-schema.ts";
import { loadConfig } from "../../src/config/load-config.ts";

/** The settings that are not in the table of protections, by the reason. */
const OTHERS = {
  "the default admits or risks less": `listen insecure insecure-links auth-grace durability ignore-conflicts archive-keep
    admin metrics tls-ca link-proxy database-transfer`,
  "a start that would expose data without it is refused": `tls-cert tls-key tls-passphrase-file behind-proxy key trust
    spaces restore-if-empty`,
  "the data folder has it already, or is another one": "data cluster join owner keep-unlisted apart authorize-url",
  "the disk that would remember it is lost": "ephemeral",
  "its events wait in the data folder": "webhook webhook-prefix webhook-group webhook-debounce",
  "it describes content, and guards none": "editor-schema store-content index folded-index query",
  "it concerns load, routes or names": `max-sessions user-sessions user-documents user-bytes backup-rate peer advertise
    discovery metered compression catch-up failover-when-full name app-version log-level`,
};

it("[STO1304] every setting is a protection, or has a reason why it is none", () => {
  const others = Object.values(OTHERS).flatMap((keys) => keys.split(/\s+/));
  expect([...PROTECTION_NAMES, ...others].toSorted()).toEqual(CONFIG_KEYS.toSorted());
});

it("[STO1304] no protection has a default that would replace the data folder's value", () => {
  expect(PROTECTION_NAMES.filter((key) => SETTINGS[key].default !== undefined)).toEqual([]);
});

it("[STO1301] none is a value of the archive, but does not satisfy the settings that need one", () => {
  const load = (flags) => loadConfig({ flags: new Map<ConfigKey, unknown>(flags), environment: {}, file: undefined });
  expect(load([["archive", "none"]]).config.archive).toBe("none");
  expect(() => load(Object.entries({ archive: "none", "restore-if-empty": true }))).toThrow("needs archive");
});
