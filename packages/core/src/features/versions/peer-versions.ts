/**
 * Named versions and authors on a running peer. A worker thread reads them from the store (`version-tasks.ts`), and
 * changes are ordinary writes to companion documents.
 */
import { createHash, randomBytes } from "node:crypto";
import { YarrowError, isAlive } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import { TOMBSTONE_HINT } from "../../base/errors/tombstone-hint.ts";
import type { AuthorsOptions, DocumentAuthors } from "../../api/authors.ts";
import type { PastDocument, PastOptions, RevertOptions, RevertResult } from "../../api/history.ts";
import type { SaveVersionOptions, Version } from "../../api/versions.ts";
import type { AuthorRecorder } from "../authors/index.ts";
import { VERSION_BYTES_MAX, VERSION_LABEL_MAX } from "../../base/limits.ts";
import { eraOf } from "../../companions/names.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { EMPTY_STATE } from "../../documents/writer.ts";
import type { RunTask } from "../../engine/tasks.ts";
import { DETAIL } from "../../documents/describe.ts";
import type { Wanted } from "../../engine/aspects.ts";
import type { DescribedPast, PastAspect, PeerHistory } from "../history/index.ts";
import {
  describeVersion,
  encodeValue,
  holderOf,
  isVersionId,
  versionNames,
  versionSizes,
} from "../../companions/stored-version.ts";
import type { NewVersion, StoredVersion, VersionNames } from "../../companions/stored-version.ts";
import { versionsToDrop } from "./expendable-versions.ts";
import { removalOf } from "./removal.ts";
import type { CapturedVersion, TASKS } from "./version-tasks.ts";
import type { Acting } from "../../documents/actor.ts";
import { asOperator } from "../../documents/actor.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";

interface PeerVersionsParts extends Pick<Kernel, "tasks" | "store" | "writer" | "committed" | "assertOpen"> {
  readonly history: PeerHistory;
  readonly authors: AuthorRecorder;
}

export class PeerVersions {
  readonly #parts: PeerVersionsParts;
  readonly #run: RunTask<typeof TASKS>;
  /** Versions that are being saved, by id. They already count towards the limits. */
  readonly #saving = new Map<string, { readonly name: string; readonly bytes: number }>();

  constructor(kernel: Kernel, uses: Uses<PeerVersionsParts>) {
    this.#parts = { ...kernel, ...uses };
    this.#run = kernel.tasks.of("versions");
  }

  async save(name: string, options: Partial<SaveVersionOptions> = {}): Promise<Version> {
    this.#check(name);
    const { label, principal, copies, timeoutMs, signal, expects = "*" } = options;
    checkLabel(label);
    this.#parts.writer.check(name, options);
    const id = `v${randomBytes(12).toString("hex")}`;
    try {
      this.#reserve(name, id, 0);
      const { edit, ...captured } = await this.#run("capture", name);
      signal?.throwIfAborted();
      if (eraOf(incarnationOf(this.#parts.store, name)) !== eraOf(captured.incarnation)) {
        throw new YarrowError("YARROW_DOCUMENT_DELETED", `${name} was erased while the version was being saved`);
      }
      if (expects !== "*" && expects !== captured.fingerprint)
        throw new YarrowError("YARROW_DOCUMENT_CHANGED", `${name} does not have the expected fingerprint`);
      const dropped = this.#reserve(name, id, captured.bytes);
      const description = { ...captured, label, by: principal || undefined, atMs: Date.now() };
      const names = versionNames(name, captured.incarnation, id);
      const storing = this.#store(name, names, { edit, description }, { copies, timeoutMs, signal });
      await Promise.all([storing, this.#drop(name, dropped)]);
      return describeVersion(id, description);
    } finally {
      this.#saving.delete(id);
    }
  }

  /**
   * Saves a state that the peer is about to replace, and resolves to its id. All peers that save the same state write the
   * same version. Errors: YARROW_VERSION_LIMIT, and those of a write.
   */
  async keep(
    name: string,
    { edit, ...captured }: CapturedVersion,
    label: string,
    signal: AbortSignal,
  ): Promise<string> {
    const { store, writer } = this.#parts;
    const description = { ...captured, label, by: undefined, atMs: Date.now() };
    const holder = holderOf(description);
    const idAfter = (text: string): string => `v${createHash("sha256").update(text).digest("hex").slice(0, 24)}`;
    const isRemoved = (incarnation: number): boolean => incarnation > 0 && !isAlive(incarnation);
    let id = idAfter(`replaced ${holder} ${captured.fingerprint}`);
    while (isRemoved(incarnationOf(store, versionNames(name, holder, id).description))) id = idAfter(id);
    if (versionSizes(store, name).has(id)) return id;
    const names = versionNames(name, holder, id);
    const write = (companion: string, update: Uint8Array): Promise<unknown> =>
      writer.merge({ name: companion, incarnation: 1, update }, { by: "peer", signal }, name);
    try {
      signal.throwIfAborted();
      const dropped = this.#reserve(name, id, captured.bytes);
      const writes = [write(names.state, edit), write(names.description, encodeValue(description))];
      await Promise.all([...writes, this.#drop(name, dropped)]);
      return id;
    } finally {
      this.#saving.delete(id);
    }
  }

  async list(name: string): Promise<Version[]> {
    this.#check(name);
    return this.#run("list", name);
  }

  async open(name: string, id: string, { as }: PastOptions = {}): Promise<PastDocument> {
    return this.#parts.history.withDoc(await this.show(name, id, { aspects: DETAIL, as }));
  }

  async show<Some extends PastAspect>(name: string, id: string, wanted: Wanted<Some>): Promise<DescribedPast<Some>> {
    this.#check(name);
    return (await this.#run("show", name, id, wanted)) as DescribedPast<PastAspect>;
  }

  /** The state of a version, as the base of a write. Undefined if there is no such version. */
  readonly read = async (name: string, id: string): Promise<StoredVersion | undefined> => {
    this.#check(name);
    return isVersionId(id) ? this.#run("readVersion", name, id) : undefined;
  };

  /** `content` replaces that of the version. `withFiles` says whether a deleted document's files come back. */
  async restore(
    name: string,
    id: string,
    options: Acting,
    { content, withFiles = true }: { readonly content?: Uint8Array | undefined; readonly withFiles?: boolean } = {},
  ): Promise<RevertResult> {
    this.#check(name);
    const { writer, history } = this.#parts;
    let hasCaughtUp = false;
    const result = await history.applyRevert(name, options, async () => {
      const prepared = await this.#run("prepareRestore", name, id, content);
      if (prepared.state !== "behind") return withFiles ? prepared : { ...prepared, source: 0 };
      // These are other users' edits, so they are written without a name, as if they had been replicated.
      const { by, timeoutMs, signal, copies } = options;
      await writer.submit(name, prepared, { by, timeoutMs, signal, copies });
      hasCaughtUp = true;
      return undefined;
    });
    return { ...result, changed: result.changed || hasCaughtUp };
  }

  async remove(name: string, id: string): Promise<boolean> {
    this.#check(name);
    const { writer, committed } = this.#parts;
    writer.check(name);
    if (!isVersionId(id)) return false;
    await committed();
    this.#parts.assertOpen();
    return this.#drop(name, [id]);
  }

  async authors(name: string, { root, since, version }: AuthorsOptions = {}): Promise<DocumentAuthors> {
    this.#check(name);
    return this.#run("authors", name, { root, since, version }, this.#parts.authors.through);
  }

  async authorsJson(name: string, { root, since, version }: AuthorsOptions): Promise<Uint8Array> {
    this.#check(name);
    const { through, isEnabled } = this.#parts.authors;
    return this.#run("authorsJson", name, { root, since, version }, through, isEnabled);
  }

  #check(name: string): void {
    this.#parts.assertOpen();
    checkName(name);
  }

  /** Resolves to whether any of the versions existed. */
  async #drop(name: string, ids: readonly string[]): Promise<boolean> {
    const { writer, store } = this.#parts;
    const writes = ids.flatMap((id) => removalOf(store, name, id));
    await Promise.all(writes.map((write) => writer.merge(write, { by: "peer", copies: 0 }, name)));
    return writes.length > 0;
  }

  /**
   * Returns the versions that must give way. Errors: YARROW_VERSION_LIMIT. Partitioned peers each apply the limits to the
   * versions that they have.
   */
  #reserve(name: string, id: string, bytes: number): string[] {
    if (bytes > VERSION_BYTES_MAX) {
      throw new YarrowError(
        "YARROW_VERSION_LIMIT",
        `${name} has ${bytes} bytes; a version can have at most ${VERSION_BYTES_MAX}`,
        { hint: TOMBSTONE_HINT },
      );
    }
    this.#saving.set(id, { name, bytes });
    const sizes = versionSizes(this.#parts.store, name);
    for (const [saving, version] of this.#saving) if (version.name === name) sizes.set(saving, version.bytes);
    return versionsToDrop(this.#parts.store, name, sizes);
  }

  /** Both writes enter the same batch, and therefore the same transaction. */
  async #store(name: string, names: VersionNames, version: NewVersion, options: RevertOptions): Promise<void> {
    await Promise.all([
      this.#create(name, names.state, version.edit, options),
      this.#create(name, names.description, encodeValue(version.description), options),
    ]);
  }

  async #create(name: string, companion: string, update: Uint8Array, options: RevertOptions): Promise<void> {
    const edit = { update, incarnation: 0, stateVector: EMPTY_STATE };
    const outcome = await this.#parts.writer.submit(companion, edit, asOperator(options)).catch((error: unknown) => {
      if (error instanceof YarrowError)
        error.message = error.message.replace(companion, () => `the version of ${name}`);
      throw error;
    });
    if (outcome.state === "saved") return;
    throw new YarrowError("YARROW_DOCUMENT_DELETED", `the version of ${name} was removed while it was being saved`);
  }
}

function checkLabel(label: unknown): asserts label is string {
  const length = typeof label === "string" ? Array.from(label.slice(0, 2 * VERSION_LABEL_MAX + 1)).length : 0;
  if (length >= 1 && length <= VERSION_LABEL_MAX) return;
  throw new YarrowError("YARROW_CONFIG_INVALID", `label must be a string of 1 to ${VERSION_LABEL_MAX} characters`);
}
