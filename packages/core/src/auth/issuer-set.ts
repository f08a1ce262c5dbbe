/**
 * The current list of token issuers, kept up to date while a peer runs: key sets are refreshed and the issuer file is
 * reloaded. Whenever that may take access away, every attached peer rechecks its open sessions.
 */
import { YarrowError } from "@yarrow/protocol";
import { messageOf } from "../base/errors/error-message.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { defaultAuthorities } from "../base/network/trusted-authorities.ts";
import { followFiles } from "../base/files/watch-files.ts";
import type { AuthHost, AuthService } from "./auth-host.ts";
import type { KeySetSource } from "./fetch-key-set.ts";
import { createIssuer } from "./issuers.ts";
import type { Issuer, IssuerOptions } from "./issuers.ts";
import { RemoteKeys } from "./remote-keys.ts";
import { VerifiedTokens } from "./verified-tokens.ts";

export interface IssuerSetOptions {
  readonly issuers: readonly IssuerOptions[];
  /**
   * Reloads the issuers while a peer runs: `read` is called at its start and whenever one of `files` changes. If it throws, the previous
   * issuers stay in force and the peer reports a problem.
   */
  readonly reload?: { readonly files: readonly string[]; readonly read: () => readonly IssuerOptions[] };
  /** A folder in which providers' keys are cached, so that the peer can restart while a provider is unreachable. */
  readonly folder?: string;
  /** Receives a line when a provider's keys cannot be fetched, and on recovery. The peer's own log reports this too. */
  readonly log?: (line: LogLine) => void;
  /** Returns the time in ms since 1970. For tests. */
  readonly clock?: () => number;
}

/** How often each key set is asked whether its refresh is due. */
const TICK_MS = 1_000;

export class IssuerSet implements AuthService {
  readonly tokens = new VerifiedTokens(() => this.#issuers);
  readonly #options: IssuerSetOptions;
  readonly #hosts = new Set<AuthHost>();
  #issuers: readonly Issuer[] = [];
  #reloadFailure: string | undefined;
  #stopWatching: (() => void) | undefined;

  /** Errors: YARROW_CONFIG_INVALID. */
  constructor(options: IssuerSetOptions) {
    this.#options = options;
    this.#issuers = this.#build(options.issuers);
  }

  get issuers(): readonly Issuer[] {
    return this.#issuers;
  }

  get problems(): readonly string[] {
    const problems = this.#remotes().flatMap((keys) => {
      const { failure, source } = keys;
      return failure === undefined ? [] : `cannot fetch the keys of ${source.issuer} (${effectOf(keys)}): ${failure}`;
    });
    if (this.#reloadFailure === undefined) return problems;
    return [...problems, `cannot reload the issuers (the previous ones stay in force): ${this.#reloadFailure}`];
  }

  attach(host: AuthHost): () => void {
    this.#hosts.add(host);
    this.#stopWatching ??= this.#watch();
    return () => {
      this.#hosts.delete(host);
      if (this.#hosts.size > 0) return;
      this.#stopWatching?.();
      this.#stopWatching = undefined;
    };
  }

  #watch(): () => void {
    const refresh = (): void => this.#remotes().forEach((keys) => void keys.refresh());
    const timer = setInterval(refresh, TICK_MS).unref();
    const { files = [], read = () => this.#options.issuers } = this.#options.reload ?? {};
    const reload = (): void => this.#replace(read());
    const failed = (detail: string): void => this.#setReloadFailure(detail);
    const unfollow = followFiles({ files, reload, failed });
    // The files may have changed since they were first read, while the peer was opening its store.
    try {
      reload();
    } catch (error) {
      failed(messageOf(error));
    }
    refresh();
    return () => {
      clearInterval(timer);
      unfollow();
    };
  }

  #replace(listed: readonly IssuerOptions[]): void {
    const hasChanged = JSON.stringify(listed) !== JSON.stringify(this.#issuers.map(({ options }) => options));
    if (hasChanged) {
      this.#issuers = this.#build(listed);
      this.tokens.clear();
    }
    this.#setReloadFailure(undefined);
    if (hasChanged) this.#recheck("reloaded the token issuers", { files: this.#options.reload?.files });
  }

  #setReloadFailure(detail: string | undefined): void {
    this.#reloadFailure = detail;
    for (const host of this.#hosts) host.updateProblems();
  }

  #recheck(why: string, fields: LogLine["fields"]): void {
    for (const { parts } of this.#hosts) {
      parts.log({ level: "info", message: `${why}; rechecking open sessions`, fields });
      // It rejects only if the peer is closing, which ends the sessions anyway.
      parts.recheck().catch(() => undefined);
    }
  }

  #build(listed: readonly IssuerOptions[]): readonly Issuer[] {
    if (listed.length === 0) throw new YarrowError("YARROW_CONFIG_INVALID", "auth: the list of issuers is empty");
    // Entries for the same provider share one cache, which also survives a reload.
    const remotes = new Map(this.#remotes().map((keys) => [JSON.stringify(keys.source), keys]));
    const remoteKeys = (source: KeySetSource): RemoteKeys => {
      return remotes.getOrInsertComputed(JSON.stringify(source), () => this.#createRemote(source));
    };
    return listed.map((options) => createIssuer(options, remoteKeys));
  }

  #createRemote(source: KeySetSource): RemoteKeys {
    const { folder, clock, log } = this.#options;
    return new RemoteKeys({
      source,
      folder,
      clock,
      authorities: () => [...this.#hosts][0]?.parts.authorities ?? defaultAuthorities(),
      onChanged: () => this.tokens.clear(),
      onWithdrawn: () => this.#recheck("the identity provider withdrew a signing key", { issuer: source.issuer }),
      onHealth: (keys) => {
        log?.(describeHealth(keys));
        for (const host of this.#hosts) host.updateProblems();
      },
    });
  }

  #remotes(): readonly RemoteKeys[] {
    return [...new Set(this.#issuers.flatMap(({ remote }) => remote ?? []))];
  }
}

function effectOf({ hasKeys }: RemoteKeys): string {
  return hasKeys ? "the cached keys stay valid" : "its users cannot authenticate";
}

function describeHealth(keys: RemoteKeys): LogLine {
  const { failure: trouble, source } = keys;
  const { issuer } = source;
  if (trouble === undefined)
    return { level: "info", message: "the identity provider is reachable again", fields: { issuer } };
  const message = `cannot fetch the identity provider's keys; ${effectOf(keys)}`;
  return { level: keys.hasKeys ? "warn" : "error", message, fields: { issuer, trouble } };
}
