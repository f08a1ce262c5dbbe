/**
 * Reloads the settings on SIGHUP and, for a peer with spaces, whenever the configuration file changes. Only the log
 * level and the list of spaces change while the peer runs; other changed settings are logged as needing a restart. The
 * trust file is watched separately and needs no signal.
 */
import type { Peer, Problem } from "@yarrow/core";
import { followFiles, messageOf } from "@yarrow/core/command";
import type { Logger } from "pino";
import { CONFIG_KEYS } from "../config/config-schema.ts";
import type { ServeConfig } from "../config/config-schema.ts";
import { configFileOf, loadConfig } from "../config/load-config.ts";
import type { ConfigSources } from "../config/load-config.ts";
import { assertSameKeys, invitedKeys } from "./invited-keys-of-spaces.ts";

/** The signal that asked for the reload, or the file that changed. */
type Cause = { readonly signal: NodeJS.Signals } | { readonly file: string };

export class SettingsReloader {
  readonly #sources: ConfigSources;
  readonly #started: ServeConfig;
  readonly #log: Logger;
  /** The keys from invitations that the peer started with. Undefined if `--auth` decides, or there are no spaces. */
  readonly #invitedKeys: readonly string[] | undefined;
  #peer: Peer | undefined;
  #problem: Problem | undefined;
  readonly #stopWatching: (() => void) | undefined;
  /** Counts reloads, so that a slow one does not overwrite the outcome of a later one. */
  #reloads = 0;
  /** A reload that came before the peer had started. It is repeated then. */
  #early: Cause | undefined;

  /** `started` is the configuration that the peer starts with. */
  constructor(sources: ConfigSources, started: ServeConfig, log: Logger) {
    this.#sources = sources;
    this.#started = started;
    this.#log = log;
    const isInvited = started.auth === undefined && started["authorize-url"] === undefined;
    if (started.spaces !== undefined && isInvited) this.#invitedKeys = invitedKeys(started);
    const file = configFileOf(sources);
    if (started.spaces === undefined || file === undefined) return;
    // This polls the path, so it also notices a Kubernetes ConfigMap, which is replaced by swapping a symbolic link.
    this.#stopWatching = followFiles({ files: [file], reload: () => void this.reload({ file }), failed: () => {} });
  }

  /** Set while the peer runs with an earlier list of spaces because the current settings are invalid. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  /** Call when the peer has started. */
  follow(peer: Peer): void {
    this.#peer = peer;
    if (this.#early !== undefined) void this.reload(this.#early);
  }

  /** Never rejects. */
  async reload(cause: Cause): Promise<void> {
    const reload = ++this.#reloads;
    try {
      const { config } = loadConfig(this.#sources);
      this.#log.level = config["log-level"];
      if (this.#started.spaces !== undefined) await this.#applySpaces(config, cause);
      if (reload === this.#reloads) this.#problem = undefined;
      this.#logChanges(config, cause);
    } catch (error) {
      const detail = messageOf(error);
      this.#log.error(
        { ...cause, detail },
        "reload failed because the settings are invalid; the peer keeps its current settings",
      );
      if (this.#started.spaces === undefined || reload !== this.#reloads) return;
      this.#problem = { part: "settings", detail, sinceMs: this.#problem?.sinceMs ?? Date.now() };
    }
  }

  close(): void {
    this.#stopWatching?.();
  }

  async #applySpaces({ spaces }: ServeConfig, cause: Cause): Promise<void> {
    // An editor may have emptied the file before writing it, and that must not stop every space.
    if (spaces === undefined)
      throw new Error("the spaces setting is missing; write `spaces: {}` to stop all spaces, or restart the peer");
    if (this.#invitedKeys !== undefined) assertSameKeys({ ...this.#started, spaces }, this.#invitedKeys);
    if (this.#peer === undefined) this.#early = cause;
    else await this.#peer.setSpaces(spaces);
  }

  #logChanges(config: ServeConfig, cause: Cause): void {
    const live = this.#started.spaces === undefined ? ["log-level"] : ["log-level", "spaces"];
    const settings = CONFIG_KEYS.filter(
      (key) => !live.includes(key) && JSON.stringify(config[key]) !== JSON.stringify(this.#started[key]),
    );
    if (settings.length === 0) this.#log.info(cause, "reloaded the settings");
    else this.#log.warn({ ...cause, settings }, "these changed settings take effect after a restart");
  }
}
