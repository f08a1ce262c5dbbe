/**
 * After a split, the root set keeps hidden copies of a space's documents. An erasure in the space covers them too.
 *
 * Both sets end at the same incarnation, as two replicas would. A repeated copy from the root set therefore cannot
 * erase a document that has since been created again in the space.
 */
import { isAlive, lastErasure, YarrowError } from "@yarrow/protocol";
import { withoutRenames } from "@yarrow/replica";
import type { EraseReport } from "../api/documents.ts";
import type { Peer } from "../api/peer.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { PeerBackend } from "../server/hosting.ts";

type Side = Pick<PeerBackend, "erasures" | "eraseWithRow" | "finishErasure" | "peer">;
type EraseOptions = NonNullable<Parameters<Peer["erase"]>[1]>;

/** Returns undefined, and does nothing, if there is no old copy. Errors: those of `Peer.erase`. */
export async function eraseWithOldCopy(
  name: string,
  options: EraseOptions,
  space: Side,
  root: Side,
): Promise<EraseReport | undefined> {
  const old = await root.erasures.read(name);
  if (old === undefined) return undefined;
  // A document that was never copied exists only in the root set.
  const isOnlyOld = (await space.erasures.read(name)) === undefined && !options.expects && space.peer.role === "writer";
  const oldState = old.incarnation === lastErasure(old.incarnation) ? "erased" : "deleted";
  const oldWas = isAlive(old.incarnation) ? "alive" : oldState;
  const wasWithRow = await space.eraseWithRow?.(name, options.expects);
  const was = wasWithRow ?? (isOnlyOld ? oldWas : await space.erasures.erase(name, options.expects));
  try {
    await carryErasure(name, space, root);
    await root.erasures.erase(name);
  } catch (error) {
    if (!(error instanceof YarrowError)) throw error;
    throw new YarrowError(error.code, `the copy of ${name} from before the split was not erased: ${error.message}`, {
      hint: "Repeat the erasure on a peer that is a writer both of the space and of the documents outside spaces.",
    });
  }
  await carryErasure(name, root, space);
  const [own, other] = await Promise.all([space.finishErasure(name, options), root.finishErasure(name, options)]);
  const [objects, oldObjects] = [own.archive?.objects, other.archive?.objects];
  const total = objects === undefined || oldObjects === undefined ? undefined : objects + oldObjects;
  return {
    was,
    archive: own.archive && { url: own.archive.url, objects: total },
    peers: [...own.peers, ...other.peers],
    backups: [...own.backups, ...other.backups],
    formerNames: [...new Set([...own.formerNames, ...other.formerNames])],
    renamedTo: [...new Set([...own.renamedTo, ...other.renamedTo])],
  };
}

/** Erases the copy of a document whose space is no longer listed. Its row, if any, belongs to the space. */
export async function eraseOldCopy(name: string, options: EraseOptions, root: Side): Promise<EraseReport> {
  const was = await root.erasures.erase(name, options.expects);
  return { was, ...(await root.finishErasure(name, options)) };
}

/** Applies an erasure that has reached the space from any peer. Never rejects. */
export async function followErasure(
  name: string,
  space: Side,
  root: Side,
  log: (line: LogLine) => void,
): Promise<void> {
  try {
    if (root.peer.role === "writer" && (await root.erasures.read(name)) !== undefined)
      await carryErasure(name, space, root);
  } catch (error) {
    const message = "cannot erase a document's copy from before the split; repeat `yarrow erase` on this peer";
    log({ level: "error", message, fields: { name, detail: String(error) } });
  }
}

/**
 * Describes a split that lacks its copy, which would look like data loss. Only the first old document is checked, or the
 * first after `copiedThrough`.
 */
export function describeUncopied(
  name: string,
  space: PeerBackend,
  root: PeerBackend | undefined,
  copiedThrough: string | undefined,
): string | undefined {
  const first = root && firstStored(root, `${name}/`, copiedThrough);
  if (first === undefined || space.isKnown(first)) return undefined;
  const copy = `bash -o pipefail -c 'yarrow export - --prefix ${name}/ | yarrow import -'`;
  return `documents from before ${name} became a space, such as ${first}, are hidden until you copy them into it: \`${copy}\``;
}

/** The first existing document with this prefix, even a hidden one. */
export function firstStored({ sources }: PeerBackend, prefix: string, after?: string): string | undefined {
  const { store } = sources.kernel;
  return store.syncs.peek(() => store.listDocuments({ prefix, after, limit: 1, include: "alive" }))[0]?.name;
}

async function carryErasure(name: string, from: Side, to: Side): Promise<void> {
  const { incarnation = 0, fence = [] } = (await from.erasures.read(name)) ?? {};
  const erasure = lastErasure(incarnation);
  if (erasure > ((await to.erasures.read(name))?.incarnation ?? 0))
    await to.erasures.adopt(name, erasure, withoutRenames(fence, erasure));
}
