/** The work on versions and authors that runs in the worker thread. Each task reads one snapshot of the store. */
import { parseBase } from "@yarrow/content";
import type { Base } from "@yarrow/content";
import { toHex, writtenIncarnation, YarrowError } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { MERGED_LIMITS, contributionOf, encodeCopy, findState } from "@yarrow/replica";
import { mergeUpdates, originsOf, revertEdit, scanUpdate } from "@yarrow/replica";
import type { RevertEdit, Store } from "@yarrow/replica";
import type { Version } from "../../api/versions.ts";
import { planPruning, readAuthors, readAuthorsJson } from "../authors/thread.ts";
import type { DescribedPast, PastAspect } from "../history/index.ts";
import { describe } from "../../documents/describe.ts";
import type { Wanted } from "../../engine/aspects.ts";
import { incarnationOf, readAlive, readExisting } from "../../documents/reader.ts";
import type { LivingDocument } from "../../documents/reader.ts";
import { fenceOf } from "../../companions/records.ts";
import { describeVersion, encodeValue, readDescription, readKnownVersion } from "../../companions/stored-version.ts";
import { readVersion, versionSizes } from "../../companions/stored-version.ts";
import type { Description, StoredVersion } from "../../companions/stored-version.ts";
import { snapshotTask } from "../../store/connections/snapshots.ts";

/** A state that is about to become a version. `edit` creates the companion that holds it. */
export type CapturedVersion = Omit<Description, "label" | "by" | "atMs"> & { readonly edit: Uint8Array };

export const TASKS = {
  capture: snapshotTask(capture),
  list: snapshotTask(list),
  show: snapshotTask(show),
  prepareRestore: snapshotTask(prepareRestore),
  authors: snapshotTask(readAuthors),
  authorsJson: snapshotTask(readAuthorsJson),
  planPruning: snapshotTask(planPruning),
  readVersion: snapshotTask(readVersion),
};

export function capture(store: Store, name: string): CapturedVersion {
  const document = readExisting(store, name);
  return captureState(document, encodeCopy(document.parts(), document.deleteSet(), false));
}

export function captureState({ row, fence }: LivingDocument, state: Uint8Array): CapturedVersion {
  const { incarnation, fingerprint } = row;
  return {
    incarnation,
    fingerprint: toHex(fingerprint),
    bytes: state.length,
    origins: originsOf(fence, incarnation),
    edit: encodeValue(new Uint8Array(state)),
  };
}

function list(store: Store, name: string): Version[] {
  const versions = [...versionSizes(store, name).keys()].flatMap((id) => {
    const description = readDescription(store, name, id);
    return description === undefined ? [] : describeVersion(id, description);
  });
  return versions.sort((a, b) => b.at.getTime() - a.at.getTime() || (a.id < b.id ? -1 : 1));
}

/** The result also has the other aspects that are wanted. */
function show(store: Store, name: string, id: string, wanted: Wanted<PastAspect>): DescribedPast<"update"> {
  const base = parseBase(id);
  const found = base === undefined ? readKnownVersion(store, name, id) : readBase(store, name, base);
  const { update, waiting, atMs, incarnation, fingerprint } = found;
  const content = { parts: [update], deleteSet: deleteSetOf(update), keepDeleted: false };
  return {
    name,
    at: new Date(atMs),
    state: "alive",
    incarnation,
    fingerprint,
    ...describe(content, { ...wanted, aspects: wanted.aspects.filter((aspect) => aspect !== "update") }),
    update: waiting === undefined ? update : mergeUpdates([update, waiting]),
    whole: true,
    changedAt: undefined,
    firstAt: undefined,
  };
}

/** The state that a base identifies, as if it had been saved as a version. */
function readBase(
  store: Store,
  name: string,
  base: Base,
): Pick<StoredVersion, "update" | "waiting" | "atMs" | "incarnation" | "fingerprint"> {
  const fingerprint = Buffer.from(base.fingerprint, "hex");
  // Every incarnation begins empty, which the log does not record.
  const isStart = fingerprint.every((byte) => byte === 0) && base.incarnation <= incarnationOf(store, name);
  const parts = isStart ? [] : findState(store, name, { ...base, fingerprint });
  if (parts === undefined) {
    const reason =
      "the base is not in this peer's history: it has expired, comes from another peer, or predates a rename";
    throw new YarrowError("YARROW_BASE_UNKNOWN", `${name}: ${reason}`, { hint: "Ask the peer that returned it." });
  }
  const merged = mergeUpdates(parts);
  const update = encodeCopy([merged], deleteSetOf(merged), false);
  return { ...base, update, waiting: undefined, atMs: base.changedMs };
}

/** `behind`: the version arrived before some of the edits in it, and this edit supplies them. */
function prepareRestore(
  store: Store,
  name: string,
  id: string,
  content: Uint8Array | undefined,
): ((RevertEdit | { state: "same" }) & { source: Incarnation }) | ({ state: "behind" } & Omit<RevertEdit, "state">) {
  const version = readKnownVersion(store, name, id);
  const update = content ?? version.update;
  const incarnation = incarnationOf(store, name);
  const present = readAlive(store, name);
  if (version.incarnation > writtenIncarnation(incarnation)) {
    throw new YarrowError(
      "YARROW_VERSION_NOT_FOUND",
      `${name} was recreated elsewhere, and this peer has not caught up`,
      {
        hint: "Restore the version once this peer has synchronized, or on the peer that saved it.",
      },
    );
  }
  const isRelated = version.incarnation >= incarnation;
  if (isRelated && present?.covers(contributionOf(scanUpdate(update, MERGED_LIMITS))) !== true) {
    return { state: "behind", update, incarnation, stateVector: Uint8Array.of(0) };
  }
  const parts = present === undefined ? [] : [encodeCopy(present.parts(), present.deleteSet(), false)];
  const edit = revertEdit({ incarnation, fence: fenceOf(store.readDocument(name)) }, [update], {
    incarnation: isRelated ? "same" : "other",
    parts,
  });
  return { ...edit, source: version.incarnation };
}

function deleteSetOf(update: Uint8Array): Uint8Array {
  return update.subarray(scanUpdate(update, MERGED_LIMITS).deleteSetOffset);
}
