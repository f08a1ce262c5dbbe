/**
 * The settings whose absence would expose, spoil or lose data, by their flag. An empty variable, a lost file and a script
 * on a daemon's folder all leave settings out by accident, so a data folder remembers these. The stored rows, the
 * messages, the problems and the settings reference derive from this table.
 */
import { FEATURE_LOGIN, FEATURE_RULES } from "./version.ts";

interface Setting {
  /** The option of `createPeer`. */
  readonly option: string;
  /** A restored or transferred folder keeps it. The others describe one peer's place in its cluster. */
  readonly isCarried?: true;
}

/** A value that is left out keeps its last one. */
interface Value extends Setting {
  readonly kind: "value";
}

/** Code or a credential cannot be stored. The folder has a mark instead, and reports a start without the setting. */
export interface Mark extends Setting {
  readonly kind: "mark";
  readonly problem: string;
  readonly noun: string;
  /** What happens while it is missing. */
  readonly effect: string;
  /** What `none` does. */
  readonly waiver: string;
  /** The peer is not ready while it is missing. */
  readonly refusesClients?: true;
  /** The feature bit with which peers pass the mark on to new folders. */
  readonly feature?: number;
}

export const PROTECTIONS = {
  history: { kind: "value", option: "historyMs", isCarried: true },
  "keep-deleted": { kind: "value", option: "keepDeleted", isCarried: true },
  authors: { kind: "value", option: "authors", isCarried: true },
  role: { kind: "value", option: "role" },
  copies: { kind: "value", option: "durability.copies" },
  "when-missing": { kind: "value", option: "durability.whenMissing" },
  "copies-timeout": { kind: "value", option: "durability.timeoutMs" },
  "backup-every": { kind: "value", option: "backups.everyMs" },
  "backup-keep": { kind: "value", option: "backups.keep" },
  hocuspocus: { kind: "value", option: "hocuspocus" },
  "allow-origin": { kind: "value", option: "allowOrigins" },
  auth: {
    kind: "mark",
    option: "authorize",
    problem: "login",
    noun: "login",
    effect: "clients are refused",
    waiver: "make its documents public",
    refusesClients: true,
    feature: FEATURE_LOGIN,
    isCarried: true,
  },
  validate: {
    kind: "mark",
    option: "validate",
    problem: "missing-rules",
    noun: "rule set",
    effect: "clients' writes are refused",
    waiver: "accept writes without rules",
    refusesClients: true,
    feature: FEATURE_RULES,
    isCarried: true,
  },
  "load-url": {
    kind: "mark",
    option: "load",
    problem: "missing-load",
    noun: "load hook",
    effect: "clients are refused the documents that were never loaded",
    waiver: "treat those documents as absent",
    refusesClients: true,
  },
  "store-url": {
    kind: "mark",
    option: "store",
    problem: "missing-store",
    noun: "store hook",
    effect: "changes and erasures do not reach the application's database",
    waiver: "stop storing",
  },
  archive: {
    kind: "mark",
    option: "archive",
    problem: "missing-archive",
    noun: "archive",
    effect: "changes and erasures do not reach it",
    waiver: "stop archiving",
  },
  "backup-dir": {
    kind: "mark",
    option: "backups",
    problem: "missing-backups",
    noun: "backup schedule",
    effect: "no backups are taken",
    waiver: "stop taking backups",
  },
} as const satisfies Record<string, Value | Mark>;

export type Protection = keyof typeof PROTECTIONS;
export type MarkName = { [Name in Protection]: (typeof PROTECTIONS)[Name] extends Mark ? Name : never }[Protection];
export type ValueName = Exclude<Protection, MarkName>;

export const PROTECTION_NAMES = Object.keys(PROTECTIONS) as readonly Protection[];
export const MARK_NAMES = PROTECTION_NAMES.filter((name): name is MarkName => PROTECTIONS[name].kind === "mark");

/** The detail of the problem, which a refused client gets too. */
export function describeMissing(name: MarkName): string {
  const { option, noun, effect, waiver, feature }: Mark = PROTECTIONS[name];
  const owner = feature === undefined ? "this data folder" : "this data folder or its cluster";
  const remedy = `pass --${name} (option ${option}), or --${name} none (${option}: "none") once to ${waiver}`;
  return `the peer was started without the ${noun} of ${owner}, so ${effect}; ${remedy}`;
}
