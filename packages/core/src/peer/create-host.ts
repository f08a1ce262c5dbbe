/** `createPeer` with `spaces`: derives each space's options from those of the process, and starts the host. */
import { clusterIdOf } from "@yarrow/replica";
import type { PeerOptions } from "../api/options.ts";
import type { InternalPeer } from "../api/internal.ts";
import type { SpaceList, SpaceOptions } from "../api/spaces.ts";
import { hasReplica } from "../backup/restore-target.ts";
import { withFields } from "../base/monitoring/log.ts";
import { createDataFolder } from "../base/files/private-file.ts";
import { hasRulesUnder } from "../engine/write-rules.ts";
import {
  SPACES_LISTED_MAX,
  SPACES_MAX,
  spaceArchiveUrl,
  spaceClusterName,
  spaceFolder,
  spaceNameProblem,
} from "../scopes/space-name.ts";
import { withSnapshot } from "../store/connections/snapshots.ts";
import { applyStoredAdmission } from "./stored-settings.ts";
import { followInvitation } from "./join.ts";
import { createCredentials, TrustedKeys } from "../members/credentials.ts";
import { checkInvitation, checkParts, checkRole, checkText, checkUrls, invalid, mustBe } from "./options.ts";
import type { CheckedOptions } from "./options.ts";
import type { Hosting } from "../server/hosting.ts";
import { Listener } from "../server/listener.ts";
import { Host } from "../spaces/host.ts";
import type { SpacePlan } from "../spaces/space.ts";
import type { Plans } from "../spaces/space-set.ts";
import { readMetaCopy } from "../store/damage/meta-copy.ts";
import { settingsIn } from "../store/metadata/settings-rows.ts";
import { refuseHalfRestored } from "../store/database-file.ts";
import { lockFolders } from "../store/startup/lock.ts";
import { registerHost } from "../settling/replicas.ts";

type OpenPeer = (options: CheckedOptions, hosting: Hosting) => Promise<InternalPeer>;

/** The options of the process. `clusterName` is the `cluster` option as it was given. */
interface Process {
  readonly options: CheckedOptions;
  readonly clusterName: string | undefined;
  readonly open: OpenPeer;
  /** Whether the list replaces an earlier one. */
  readonly isRunning: boolean;
}

const SPACE_OPTIONS = { peer: true, peers: true, role: true, closed: true, join: true, trust: true } as const;

/** Errors: as `createPeer`, except that those of a single space appear in the status instead. */
export async function openHost(given: PeerOptions, checked: CheckedOptions, open: OpenPeer): Promise<InternalPeer> {
  const options = withStoredAdmission(checked, Object.keys(given.spaces ?? {}));
  const { folder, log, archive } = options;
  const process = { options, clusterName: given.cluster, open, isRunning: false };
  const plans = planSpaces(given.spaces === undefined ? {} : given.spaces, process);
  const isInvitedToSpace = options.join !== undefined && plans.has(lastSegment(options.join.address));
  const isInvitedToRoot = options.join !== undefined && !isInvitedToSpace;
  const keepsUnlisted = Boolean(given.keepUnlisted) || given.spaces === undefined;
  const hasRoot = keepsUnlisted || (hasReplica(folder) && (isInvitedToRoot || !isEmptySet(folder)));
  if (isInvitedToRoot && !hasRoot)
    throw invalid(`the invitation is for ${options.join.address}, which names none of the listed spaces`);
  // A bad URL would otherwise fail in every space, forever.
  if (archive !== undefined)
    await (await import("../archive/object-store/open-object-store.ts")).openObjectStore(archive.url);
  const rootOptions = { ...options, join: isInvitedToSpace ? undefined : options.join, problems: () => [] };
  const startRoot = hasRoot ? (hosting: Hosting) => open(followInvitation(rootOptions), hosting) : undefined;
  if (hasRoot) log({ level: "info", message: "names outside spaces stay in the data folder's own set", fields: {} });
  createDataFolder(folder);
  const lock = hasRoot ? undefined : lockFolders([folder]);
  const unlock = (): void => lock?.release();
  const listener = new Listener(options.listen, options);
  let host: Host | undefined;
  try {
    if (!hasRoot) refuseHalfRestored(folder);
    await listener.listen(log);
    const credentials = createCredentials(folder, undefined, log, options);
    const plan = (spaces: SpaceList): Plans => planSpaces(spaces, { ...process, isRunning: true });
    host = new Host({ options, listener, credentials, clock: () => performance.now(), startRoot, plan, unlock });
    registerHost(host.peer, options.name, host.directory);
    await host.start(plans);
    return host.peer;
  } catch (error) {
    await (host?.abandon() ?? listener.close().then(unlock));
    throw error;
  }
}

/** Takes the values of the first set that has any. Their copy is read, because its database is not open yet. */
function withStoredAdmission(options: CheckedOptions, names: readonly string[]): CheckedOptions {
  const spaces = names.filter((name) => spaceNameProblem(name) === undefined);
  for (const folder of [...spaces.map((name) => spaceFolder(options.folder, name)), options.folder]) {
    const copy = readMetaCopy(folder);
    if (copy !== undefined) return applyStoredAdmission(options, settingsIn(copy));
  }
  return options;
}

/**
 * Whether the peer has run without spaces, but has never had a document and is not waiting for its initial sync. Such a
 * set would only accept mistyped names. One that cannot be read is opened, so that the reason is reported.
 */
function isEmptySet(folder: string): boolean {
  try {
    return withSnapshot(
      folder,
      (store) => store.readPhase() !== "filling" && store.listDocuments({ include: "all", limit: 1 }).length === 0,
    );
  } catch {
    return false;
  }
}

/** Errors: YARROW_CONFIG_INVALID. */
function planSpaces(spaces: SpaceList, process: Process): Plans {
  const isPlain = typeof spaces === "object" && spaces !== null && !(Symbol.iterator in spaces);
  mustBe("spaces", 'an object with a key for each space, such as { "shop-7": {} }', spaces, isPlain);
  const entries = Object.entries(spaces).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const hosted = entries.filter(([, entry]) => entry !== "away").length;
  if (hosted > SPACES_MAX)
    throw invalid(`one process can host at most ${SPACES_MAX} spaces, not ${hosted}; spread them over more peers`);
  if (entries.length > SPACES_LISTED_MAX)
    throw invalid(`spaces can list at most ${SPACES_LISTED_MAX} names, not ${entries.length}`);
  const plans = new Map<string, SpacePlan | "away">();
  for (const [name, entry] of entries) {
    const problem = spaceNameProblem(name);
    if (problem !== undefined) throw invalid(`spaces: ${problem}`);
    mustBe(
      `spaces.${name}`,
      'an object or "away"',
      entry,
      entry === "away" || (typeof entry === "object" && !Array.isArray(entry)),
    );
    plans.set(name, entry === "away" ? entry : planSpace(name, entry ?? {}, process));
  }
  return plans;
}

function planSpace(name: string, entry: SpaceOptions, process: Process): SpacePlan {
  const option = `spaces.${name}`;
  const { peer, peers = peer, role, closed = false, join, trust } = checkParts(option, entry, SPACE_OPTIONS);
  if (peer !== undefined && peers !== peer) throw invalid(`${option} has both peer and peers; use one of them`);
  mustBe(`${option}.closed`, "true or false", closed, typeof closed === "boolean");
  const inherited = inheritOptions(name, process);
  const urls = peers === undefined ? inherited.peers : checkUrls(`${option}.peer`, [peers].flat());
  const own = {
    ...inherited,
    peers: withSpace(urls, name),
    role: checkRole(role, `${option}.role`) ?? inherited.role,
    join: join === undefined ? inherited.join : checkInvitation(join, `${option}.join`),
    trust: trust === undefined ? inherited.trust : new TrustedKeys(checkText(`${option}.trust`, trust)),
  };
  // An invitation to another space would fill this one with its documents.
  const address = own.join?.address ?? name;
  if (own.join !== undefined && ![name, ""].includes(lastSegment(address)))
    throw invalid(`${option}.join is an invitation to ${address}, not to this space`);
  return {
    closed,
    role,
    identity: JSON.stringify([own.role, own.trust?.file, join]),
    peers: [...new Set([...own.peers, ...(own.join === undefined ? [] : [own.join.address])])],
    start: async (hosting) => {
      // The list of keys is followed only while the space runs, so it is read again.
      const current = { ...own, trust: own.trust && new TrustedKeys(own.trust.file) };
      // A change of options restarts the space on all its peers at once, and they must not wait for each other.
      const isRestart = process.isRunning && hasReplica(own.folder);
      return process.open(followInvitation(isRestart ? { ...current, catchUp: false } : current), hosting);
    },
  };
}

/**
 * Without a cluster name, a new folder still gets a cluster that derives from the space's name. It must never adopt the
 * cluster of the first peer that it reaches, or a wrong address would fill it with another set.
 */
function inheritOptions(name: string, { options, clusterName }: Process): CheckedOptions {
  const { advertise, archive, backups, join, log } = options;
  const clusterId = clusterIdOf(spaceClusterName(clusterName, name));
  return {
    ...options,
    folder: spaceFolder(options.folder, name),
    advertise: advertise && withSpace(advertise, name),
    cluster: clusterName === undefined ? undefined : clusterId,
    defaultCluster: clusterId,
    rootCluster: options.cluster,
    hasRules: hasRulesUnder(options.validate, `${name}/`),
    join: join !== undefined && lastSegment(join.address) === name ? join : undefined,
    archive: archive && { ...archive, url: spaceArchiveUrl(archive.url, name) },
    backups: backups && { ...backups, folder: spaceFolder(backups.folder, name) },
    problems: () => [],
    log: (line) => log(withFields(line, { space: name })),
  };
}

/** Errors: YARROW_CONFIG_INVALID if an address becomes too long. */
function withSpace(urls: readonly string[], name: string): readonly string[] {
  const extended = urls.map((url) => (lastSegment(url) === name ? url : `${url}/${name}`));
  return checkUrls(`spaces.${name}`, [...new Set(extended)]);
}

function lastSegment(url: string): string {
  return new URL(url).pathname.split("/").at(-1) ?? "";
}
