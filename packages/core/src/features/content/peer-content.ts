/**
 * Reads and writes content on a running peer. Parsing, comparing and rendering happen in a worker thread, except for
 * small JSON writes. The resulting update is an ordinary edit.
 */
import { CONTENT_BYTES_MAX, DELETED_SINCE, formatBase, parseBase, stringifyJson, unknownBase } from "@yarrow/content";
import { DOCUMENT_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import type { ContentFormat, ContentWriteOptions, ReadOptions, ReadResult, WriteResult } from "../../api/content.ts";
import type { PastDocument } from "../../api/history.ts";
import { EMPTY_UPDATE } from "../../documents/writer.ts";
import type { Edit, LockedDocument, Reservation } from "../../documents/writer.ts";
import type { ContentEdit, ContentRead, PreparedEdit, RenderedContent, VersionState } from "./content-work.ts";
import type { RunTask } from "../../engine/tasks.ts";
import { ContentStreams, isStream } from "./content-streams.ts";
import type { TASKS } from "./content-jobs.ts";
import { LargeWork } from "./large-work.ts";
import type { LargeWorkParts } from "./large-work.ts";
import { LateEdits } from "./late-edits.ts";
import { QUEUED_CHARACTERS_MAX } from "./limits.ts";
import { checkReadOptions, checkWriteOptions } from "./options.ts";
import { isSmall, SmallWrites } from "./small-writes.ts";
import type { SmallWritesParts } from "./small-writes.ts";
import type { Acting } from "../../documents/actor.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";
import type { PeerVersions } from "../versions/index.ts";

interface PeerContentParts extends Pick<Kernel, "replica" | "writer" | "tasks">, SmallWritesParts, LargeWorkParts {
  readonly onLateDeletion: (name: string) => void;
  /** The configured schema specification as JSON text. */
  readonly editorSchema: string | undefined;
  readonly ignoreConflicts: readonly string[];
  readonly versions: Pick<PeerVersions, "read" | "show">;
}

export type SourceOptions = Omit<Acting<ContentWriteOptions>, "format"> &
  Pick<ContentEdit, "format" | "isPlain" | "isImport" | "isFile" | "lineBreaks"> &
  Pick<Edit, "onCommitted" | "wantsTransition"> & {
    /** Sees an edit of rich text before it is submitted. It returns the edit's `expects`, or throws to stop it. */
    readonly approve?: (edit: PreparedEdit) => string | undefined;
  };

type PatchOptions = Pick<SourceOptions, keyof Acting | "isImport" | "onCommitted" | "root" | "shared"> & {
  readonly format: "merge-patch";
};

/** A write that has left its batch, with its lock, and with its edit if that is still valid. */
interface Declined {
  readonly reservation: Reservation;
  readonly answer: PreparedEdit | undefined;
}

type Written = Pick<WriteResult, "changed" | "token">;

export class PeerContent {
  readonly lateEdits: LateEdits;
  readonly #streams: ContentStreams;
  readonly #parts: PeerContentParts;
  readonly #run: RunTask<typeof TASKS>;
  readonly #runOnCopy: RunTask<typeof TASKS>;
  readonly #large: LargeWork;
  readonly #small: SmallWrites;
  #queuedCharacters = 0;

  constructor(kernel: Kernel, uses: Uses<PeerContentParts>) {
    const parts = { ...kernel, ...uses };
    this.#parts = parts;
    this.#run = parts.tasks.of("content", unreadable);
    this.#runOnCopy = parts.tasks.of("content", unreadable, { carriesDocument: true });
    this.#large = new LargeWork(parts);
    this.#streams = new ContentStreams(parts);
    this.#small = new SmallWrites(parts);
    this.lateEdits = new LateEdits({ ...parts, large: this.#large }, this.#run);
  }

  /** Lets other work on a large document take turns with conversions. */
  readonly inTurn = <T>(name: string, work: () => Promise<T>): Promise<T> => this.#large.run(name, 0, work);

  /** See `Peer.read`. */
  async read<Format extends ContentFormat>(name: string, options: ReadOptions<Format>): Promise<ReadResult<Format>> {
    const { version, root, format } = checkReadOptions(options);
    const past =
      version === undefined ? undefined : await this.#parts.versions.show(name, version, { aspects: ["update"] });
    const rendered = await (past ? this.renderPast(past, options) : this.render(name, undefined, { root, format }));
    const content = contentOf(rendered) as ReadResult<Format>["content"];
    const { fingerprint } = past ?? rendered;
    return {
      root: rendered.root,
      content,
      base: version ?? rendered.base,
      fingerprint,
      ...(rendered.incomplete && { incomplete: true }),
    };
  }

  /** Renders a whole document that is given as an update, such as a past state, or else the stored document. */
  async render(
    name: string,
    update: Uint8Array | undefined,
    what: Omit<ContentRead, "update">,
  ): Promise<RenderedContent> {
    checkName(name);
    this.#parts.assertOpen();
    const run = update === undefined || what.isBase === true ? this.#run : this.#runOnCopy;
    return this.#large.run(name, update?.length ?? 0, () => run("read", name, { ...what, update }));
  }

  /** Renders a past state. Errors: YARROW_DOCUMENT_NOT_FOUND if this peer did not have the document then. */
  async renderPast(
    past: Pick<PastDocument, "name" | "state" | "update">,
    { root, format, version = "" }: ReadOptions,
  ): Promise<RenderedContent> {
    const isBase = parseBase(version) !== undefined;
    if (past.state === "alive") return this.render(past.name, past.update, { root, format, isBase });
    throw new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `this peer did not have ${past.name} at that time`);
  }

  /** See `Peer.write`. */
  async write(name: string, content: unknown, options: Acting<ContentWriteOptions>): Promise<WriteResult> {
    checkWriteOptions(options);
    if (isStream(content, options)) return this.#streams.write(name, content, options);
    return this.writeSource(name, sourceOf(content, options.format), { ...options, wantsTransition: true });
  }

  /** Like `write`, but takes JSON as text. */
  async writeSource(name: string, source: string, options: SourceOptions, declined?: Declined): Promise<WriteResult> {
    this.#check(name, options);
    checkSize(
      source,
      options.format === "text" || options.format === "append" ? DOCUMENT_BYTES_MAX : CONTENT_BYTES_MAX,
    );
    if (this.#queuedCharacters + source.length > QUEUED_CHARACTERS_MAX)
      throw new YarrowError("YARROW_PEER_BUSY", "too much content is waiting to be written; try again later");
    let isCommitted = false;
    const dequeue = (): void => {
      if (!isCommitted) this.#queuedCharacters -= source.length;
      isCommitted = true;
    };
    this.#queuedCharacters += source.length;
    const onCommitted = (): void => {
      dequeue();
      options.onCommitted?.();
    };
    let computed = declined?.answer;
    const attempt = async (document: LockedDocument): Promise<WriteResult | undefined> => {
      const result = await this.#attempt(document, name, source, options, onCommitted, computed);
      computed = undefined;
      if (result === undefined && !isCommitted && options.base !== undefined) throw unknownBase(name, DELETED_SINCE);
      return result;
    };
    try {
      return await this.#parts.writer.change(name, options, attempt, declined?.reservation);
    } finally {
      dequeue();
    }
  }

  /**
   * Like `writeSource`, for one of many shared merge patches. If it is small, it waits briefly for the others, and is
   * committed in a batch with them.
   */
  async writeOneOfMany(name: string, source: string, options: PatchOptions): Promise<Written> {
    this.#check(name, options);
    // A batch waits for its copies as the policy says.
    const mayJoin = options.copies === undefined && options.timeoutMs === undefined && isSmall(options.format, source);
    const reservation = mayJoin ? this.#parts.writer.reserve(name) : undefined;
    if (reservation === undefined) return this.writeSource(name, source, options);
    try {
      const request = this.#requestOf(reservation.own, source, options, undefined);
      const outcome = await this.#small.writeInBatch(name, request, options.signal);
      if (outcome.state === "failed") throw outcome.error;
      if (outcome.state === "declined")
        return await this.writeSource(name, source, options, { reservation, answer: outcome.answer });
      if (outcome.awaitCopies === undefined) return outcome;
      reservation.release();
      options.onCommitted?.();
      await outcome.awaitCopies(name);
      return outcome;
    } finally {
      reservation.release();
    }
  }

  #check(name: string, options: SourceOptions): void {
    this.#parts.assertOpen();
    checkName(name);
    this.#parts.writer.check(name, options);
  }

  /** Returns undefined if the document was deleted or created in the meantime. */
  async #attempt(
    document: LockedDocument,
    name: string,
    source: string,
    options: SourceOptions,
    onCommitted: () => void,
    computed: PreparedEdit | undefined,
  ): Promise<WriteResult | undefined> {
    this.#parts.assertOpen();
    if (options.base === undefined && options.dryRun !== true) {
      const request = this.#requestOf(document.own, source, options, undefined);
      const answer = computed ?? (await this.#small.prepare(name, request));
      if (answer !== undefined) return this.#submit(document, name, { request, answer }, options, onCommitted);
      this.#parts.assertOpen();
    }
    return this.#large.run(name, source.length, async (endTurn) => {
      options.signal?.throwIfAborted();
      const base = options.base === undefined ? undefined : await this.#resolveBase(name, options.base);
      const request = this.#requestOf(document.own, source, options, base);
      const answer = await this.#run(options.dryRun === true ? "preview" : "edit", name, request);
      const approved = options.approve === undefined ? options : { ...options, expects: options.approve(answer) };
      if (options.dryRun === true) return this.#try(name, answer, approved);
      return this.#submit(document, name, { request, answer }, approved, () => {
        endTurn();
        onCommitted();
      });
    });
  }

  #requestOf(
    own: LockedDocument["own"],
    source: string,
    options: SourceOptions,
    base: ContentEdit["base"],
  ): ContentEdit {
    const {
      root,
      format,
      check = true,
      lossy,
      shared,
      isPlain,
      isImport,
      isFile,
      lineBreaks,
      principal,
      expects,
      overwrite,
    } = options;
    const { editorSchema: schema, ignoreConflicts: ignored } = this.#parts;
    const author = shared === true && base === undefined && isImport !== true ? principal : undefined;
    return {
      root,
      format,
      source,
      base,
      principal,
      expects,
      overwrite,
      schema,
      ignored,
      check,
      lossy,
      shared,
      own,
      isPlain,
      isImport,
      isFile,
      lineBreaks,
      author,
    };
  }

  async #submit(
    document: LockedDocument,
    name: string,
    { request, answer }: { readonly request: ContentEdit; readonly answer: PreparedEdit },
    options: SourceOptions,
    onCommitted: () => void,
  ): Promise<WriteResult | undefined> {
    const [{ writer }, { base }, { signal }] = [this.#parts, request, options];
    signal?.throwIfAborted();
    const { root, others, warnings, changed, ownClient, incarnation, stateVector, madeOn } = answer;
    const { update = EMPTY_UPDATE, ends, removal, repeatBase, conflicts = [] } = answer;
    const sender = ownClient === undefined ? undefined : { client: ownClient, isSync: false };
    const isRepeatable = removal !== undefined && repeatBase !== undefined;
    const repeatable = isRepeatable && {
      ...removal,
      request: { ...request, base: base ?? repeatBase, own: undefined },
    };
    let isCommitted = false;
    const committed = (): void => {
      isCommitted = true;
      onCommitted();
    };
    if (conflicts.length > 0) {
      await writer.askRules(name, { update, incarnation, stateVector }, options);
      await Promise.all(conflicts.map((write) => writer.merge(write, { by: "peer", copies: 0 }, name)));
    }
    this.#parts.assertOpen();
    const own = changed && base === undefined ? ends : undefined;
    const wantsTransition = options.wantsTransition === true && changed && answer.bringsVersion !== true;
    const edit = {
      update,
      incarnation,
      stateVector,
      sender,
      madeOn,
      basis: answer.basis,
      removesBlocks: removal !== undefined && request.format !== "merge-patch",
      wantsTransition,
      ends: own,
      onCommitted: committed,
    };
    if (repeatable) this.lateEdits.remember(repeatable, options.by);
    const outcome = await document.submit(edit, options).finally(() => {
      if (repeatable && !isCommitted) this.lateEdits.forget(repeatable);
    });
    if (outcome.state !== "saved") return undefined;
    const { token, transition } = outcome;
    const bases = transition && { baseBefore: formatBase(transition.before), baseAfter: formatBase(transition.after) };
    return { root, changed, token, others, ...(warnings && { warnings }), ...bases };
  }

  /** The replica checks the edit of a dry run, so that it fails as the write would. */
  async #try(name: string, prepared: PreparedEdit, options: SourceOptions): Promise<WriteResult | undefined> {
    const { root, others, warnings, changed, incarnation, stateVector, update = EMPTY_UPDATE, preview } = prepared;
    const { by, expects, timeoutMs, signal } = options;
    signal?.throwIfAborted();
    this.#parts.assertOpen();
    const trial = { update, incarnation, stateVector, isTrial: true };
    const outcome = await this.#parts.writer.submit(name, trial, { by, expects, timeoutMs, signal });
    if (outcome.state !== "saved") return undefined;
    return { root, changed, token: outcome.token, others, ...(warnings && { warnings }), content: contentOf(preview!) };
  }

  async #resolveBase(name: string, base: string): Promise<string | VersionState> {
    if (parseBase(base) !== undefined) return base;
    const version = await this.#parts.versions.read(name, base);
    if (version !== undefined) return { incarnation: version.incarnation, update: version.update };
    throw unknownBase(name, "the base is neither the Yarrow-Base of a read nor the id of a version of this document");
  }
}

export function contentOf({ format, text }: Pick<RenderedContent, "format" | "text">): ReadResult["content"] {
  return format === "markdown" || format === "text" ? text : (JSON.parse(text) as ReadResult["content"]);
}

function sourceOf(content: unknown, format: ContentWriteOptions["format"]): string {
  if (format === "markdown" || format === "text") {
    if (typeof content === "string") return content;
    throw new YarrowError("YARROW_CONTENT_INVALID", `${format} content must be a string, not ${typeof content}`);
  }
  return stringifyJson(content, format === "json" || format === "merge-patch");
}

function checkSize(source: string, bytesMax: number): void {
  if (Buffer.byteLength(source) <= bytesMax) return;
  throw new YarrowError("YARROW_UPDATE_TOO_LARGE", `the content is larger than the limit of ${bytesMax} bytes`, {
    hint: "Split it across several documents.",
  });
}

function unreadable(name: string, detail: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_QUARANTINED", `${name} cannot be converted: ${detail}`);
}
