/**
 * The side of a database transfer that has the documents.
 *
 * Invariants
 * 1. The reasons to decline are checked at the request, when its turn comes, and before the last message. A receiver
 *    uses nothing without that message.
 * 2. A process has the files of one copy at a time. Further requests wait in the order of their arrival.
 * 3. The copy leaves the disk's reserve alone, and is the first file to go when the disk fills.
 * 4. When `stop` resolves, the files are gone and no snapshot is held.
 */
import fs from "node:fs";
import type { IncomingMessage } from "node:http";
import path from "node:path";
import type { WebSocket } from "ws";
import { runInBackupThread } from "../backup/index.ts";
import type { Delays } from "../base/time/delays.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { removeAsync } from "../base/files/held-files.ts";
import { openFile } from "../base/files/open-file.ts";
import { CLOSE_TIMEOUT_MS } from "../base/limits.ts";
import { Slots } from "../base/concurrency/shared-slots.ts";
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import { truncateReason } from "../base/network/web-sockets.ts";
import type { Kernel, Uses } from "../documents/kernel.ts";
import { scopedTimeout } from "../base/time/scoped-timeout.ts";
import type { LinkVerdict } from "../links/link-guard.ts";
import type { PeerCredentials } from "../members/credentials.ts";
import { DATABASE_FILE } from "../store/database-file.ts";
import { checkUploadMayGrow } from "../store/disk-space/disk-space.ts";
import { expendables } from "../store/disk-space/expendable-files.ts";
import type { Expendable } from "../store/disk-space/expendable-files.ts";
import { SCHEMA_NEWEST } from "../store/migrations.ts";
import { TRANSFER_CHUNK_BYTES, TRANSFER_MS_MAX, TRANSFER_QUEUE_MS_MAX, TRANSFER_REQUESTS_MAX } from "./limits.ts";
import { TRANSFER_FILES, TRANSFER_VERSION } from "./messages.ts";
import type { TransferMessage, TransferRequest } from "./messages.ts";
import { stagingFolder } from "./staging.ts";
import { BEATS_PER_STALL, watchStall } from "./stall.ts";
import { isAuthenticatedWriter } from "./trust.ts";
import type { WriteCopy } from "./write-copy.ts";
import type { Erasures } from "../documents/erasures.ts";
import type { Queries } from "../features/query/index.ts";

interface GiverParts extends Pick<Kernel, "log" | "store" | "replica" | "clock" | "queue"> {
  readonly options: {
    readonly databaseTransfer: boolean;
    readonly metered: boolean;
    readonly delays: Delays;
  };
  readonly credentials: PeerCredentials;
  readonly queries: Queries;
  readonly erasures: Erasures;
}

/** A request that the link guard has admitted. */
export interface Asked {
  readonly request: TransferRequest;
  readonly upgrade: IncomingMessage;
  readonly verdict: LinkVerdict;
}

interface Transfer extends Asked {
  readonly webSocket: WebSocket;
  readonly signal: AbortSignal;
  readonly abort: (reason: string) => void;
}

const CLOSE_TRY_LATER = 1013;
const BUSY = "it is busy with another transfer";

/** A transfer is aborted before it would lose its slot. */
const copySlot = new Slots(1, 2 * TRANSFER_MS_MAX);

export class TransferGiver {
  readonly #parts: GiverParts;
  readonly #staging: string;
  /** The running and waiting transfers, each with a promise of its end. */
  readonly #transfers = new Map<Transfer, Promise<void>>();
  #mayHaveFiles = false;

  constructor(kernel: Kernel, uses: Uses<GiverParts>) {
    this.#parts = { ...kernel, ...uses };
    this.#staging = stagingFolder(kernel.store.folder);
    uses.erasures.register({ kind: "discarded", discard: () => this.stop("it is erasing a document") });
  }

  /** Returns why the request is declined, or undefined. The text is sent in an HTTP status line. */
  refusal(asked: Asked): string | undefined {
    return this.#obstacle(asked) ?? (this.#transfers.size < TRANSFER_REQUESTS_MAX ? undefined : BUSY);
  }

  /** Call it in the same turn in which {@link refusal} has accepted the request. */
  give(webSocket: WebSocket, asked: Asked): void {
    const controller = new AbortController();
    const abort = (reason: string): void => controller.abort(new Error(reason));
    webSocket.on("error", (error) => abort(error.message));
    webSocket.on("close", () => abort("the receiver closed the connection"));
    webSocket.on("message", () => abort("the receiver sent an unexpected message"));
    const transfer: Transfer = { ...asked, webSocket, signal: controller.signal, abort };
    const ended = this.#run(transfer).finally(() => this.#transfers.delete(transfer));
    this.#transfers.set(transfer, ended);
  }

  /** Aborts the running and waiting transfers. Rejects if the files cannot be removed. */
  async stop(reason: string): Promise<void> {
    for (const { abort } of this.#transfers.keys()) abort(reason);
    await Promise.all(this.#transfers.values());
    if (this.#transfers.size === 0) await this.#removeFiles();
  }

  #obstacle({ request, upgrade, verdict }: Asked): string | undefined {
    const { options, credentials, replica, store, clock } = this.#parts;
    if (!isAuthenticatedWriter(credentials, upgrade.socket, verdict))
      return "it does not know this peer as an authenticated writer";
    if (!options.databaseTransfer) return "it runs without --database-transfer";
    if (options.metered) return "its links are metered";
    const { version, schema, schemaMax = schema } = request;
    const takesOurs = schema <= SCHEMA_NEWEST && SCHEMA_NEWEST <= schemaMax;
    if (version !== TRANSFER_VERSION || !takesOurs) return "it has another schema";
    if (request.keepsDeleted !== replica.config.keepDeleted > 0) return "it has another value of --keep-deleted";
    const { clusterId, role, paused } = store.syncs.peek(() => replica.status(clock()));
    if (role !== "writer") return "it is a follower";
    if (paused) return "its links are paused";
    const { isComplete, isRejoining } = replica.initialSync;
    if (!isComplete || isRejoining || replica.notYet() !== undefined) return "it has not completed its initial sync";
    if (request.clusterId !== undefined && request.clusterId !== clusterId) return "it belongs to another cluster";
    if (store.isWipingDue) return "it is erasing a document";
    return store.syncs.peek(() => store.countQuarantined()) > 0 ? "it has damaged documents" : undefined;
  }

  #throwIfObstructed(transfer: Transfer): void {
    const obstacle = this.#obstacle(transfer);
    if (obstacle !== undefined) throw new Error(obstacle);
  }

  /** Never rejects. */
  async #run(transfer: Transfer): Promise<void> {
    const { webSocket, verdict, signal, abort } = transfer;
    const { options, store, credentials, log } = this.#parts;
    using _limit = scopedTimeout(() => abort(`the transfer took longer than ${TRANSFER_MS_MAX} ms`), TRANSFER_MS_MAX);
    try {
      const clusterId = store.syncs.peek(() => store.readClusterId())!;
      const statements = credentials.statements.shown().map((bytes) => Buffer.from(bytes).toString("base64url"));
      // This asks the receiver to report its progress.
      webSocket.ping();
      await this.#send(transfer, { type: "offer", clusterId, statements });
      const bytes = await this.#inTurn(transfer);
      this.#throwIfObstructed(transfer);
      await this.#send(transfer, { type: "end" });
      leaveOpenWhileRead(webSocket, options.delays.transferStallMs);
      const fields = { address: verdict.source, bytes };
      log({ level: "info", message: "sent a copy of the databases to a new peer", fields });
    } catch (error) {
      const reason = messageOf(signal.aborted ? signal.reason : error);
      giveUp(webSocket, reason);
      const fields = { address: verdict.source, reason };
      log({ level: "warn", message: "a database transfer to a new peer was aborted", fields });
    }
  }

  /** Waits for the process's slot, and resolves to the bytes that were sent. */
  async #inTurn(transfer: Transfer): Promise<number> {
    const impatience = setTimeout(() => transfer.abort(BUSY), TRANSFER_QUEUE_MS_MAX);
    const beats = this.#beatWhile(transfer, async () => true);
    const endWait = (): void => {
      clearTimeout(impatience);
      clearInterval(beats);
    };
    const begin = (): Promise<number> => {
      endWait();
      this.#throwIfObstructed(transfer);
      return this.#copyAndSend(transfer);
    };
    return copySlot.run(begin, transfer.signal).finally(endWait);
  }

  async #copyAndSend(transfer: Transfer): Promise<number> {
    const { folder } = this.#parts.store;
    const names =
      transfer.request.wantsProjection && this.#parts.queries.mayBeCopied ? TRANSFER_FILES : [DATABASE_FILE];
    const withLogs = names.flatMap((name) => [name, `${name}-wal`]);
    const bytes = await sizeOf(folder, withLogs);
    await checkUploadMayGrow(folder, bytes);
    const evict = (): void => {
      transfer.abort("its disk is full");
      // Removing a file that is open would free nothing.
      for (const name of fs.readdirSync(this.#staging)) fs.truncateSync(path.join(this.#staging, name));
    };
    const expendable: Expendable = { folder: this.#staging, bytes, progressAtMs: 0, evict };
    expendables.add(expendable);
    try {
      await this.#writeFiles(transfer, { kind: "write-copy", folder, names });
      for (const name of names) await this.#sendFile(transfer, name);
      return await sizeOf(this.#staging, names);
    } finally {
      expendables.delete(expendable);
      await this.#removeFiles();
    }
  }

  async #writeFiles(transfer: Transfer, job: WriteCopy): Promise<void> {
    // The receiver must not repeat the background work that is done.
    await unlessAborted(this.#parts.queue.saveMarks(), transfer.signal);
    await this.#removeFiles();
    this.#mayHaveFiles = true;
    await fs.promises.mkdir(this.#staging, { mode: 0o700 });
    let written = 0;
    const beats = this.#beatWhile(transfer, async () => {
      const before = written;
      written = await sizeOf(this.#staging, job.names);
      return written > before;
    });
    await runInBackupThread(job, { signal: transfer.signal }).finally(() => clearInterval(beats));
  }

  async #sendFile(transfer: Transfer, name: string): Promise<void> {
    await using file = await openFile(path.join(this.#staging, name), "r");
    const { size } = await file.stat();
    await this.#send(transfer, { type: "file", name, bytes: size });
    const buffer = Buffer.alloc(TRANSFER_CHUNK_BYTES);
    for (let at = 0; at < size;) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length, at);
      if (bytesRead === 0) throw new Error(`the copy of ${name} was cut short`);
      await this.#send(transfer, buffer.subarray(0, bytesRead));
      at += bytesRead;
    }
  }

  /** Resolves when the socket has taken the frame, so at most one is buffered. */
  async #send({ webSocket, signal, abort }: Transfer, frame: TransferMessage | Buffer): Promise<void> {
    signal.throwIfAborted();
    const { transferStallMs } = this.#parts.options.delays;
    const stopWatching = watchStall(webSocket, "pong", transferStallMs, () =>
      abort("the receiver has stopped reading"),
    );
    const sent = new Promise<void>((resolve, reject) => {
      webSocket.send(Buffer.isBuffer(frame) ? frame : JSON.stringify(frame), (error) =>
        error ? reject(error) : resolve(),
      );
    });
    await unlessAborted(sent, signal).finally(stopWatching);
  }

  /** Keeps the receiver waiting for as long as there is progress. */
  #beatWhile(transfer: Transfer, hasProgressed: () => Promise<boolean>): NodeJS.Timeout {
    const beat = async (): Promise<void> => {
      if (await hasProgressed()) await this.#send(transfer, { type: "working" });
    };
    const intervalMs = this.#parts.options.delays.transferStallMs / BEATS_PER_STALL;
    return setInterval(() => void beat().catch((error: unknown) => transfer.abort(messageOf(error))), intervalMs);
  }

  async #removeFiles(): Promise<void> {
    if (!this.#mayHaveFiles) return;
    await removeAsync(this.#staging, { recursive: true, force: true });
    this.#mayHaveFiles = false;
  }
}

/** A missing file counts as empty. */
async function sizeOf(folder: string, names: readonly string[]): Promise<number> {
  const found = await Promise.allSettled(names.map((name) => fs.promises.stat(path.join(folder, name))));
  return found.reduce((sum, one) => sum + (one.status === "fulfilled" ? one.value.size : 0), 0);
}

/** The last frames may wait long in the buffers of a slow line. The receiver closes the connection once it has them. */
function leaveOpenWhileRead(webSocket: WebSocket, stallMs: number): void {
  const stopWatching = watchStall(webSocket, "pong", stallMs, () => webSocket.terminate());
  webSocket.once("close", stopWatching);
  terminateAfter(webSocket, TRANSFER_MS_MAX);
}

function giveUp(webSocket: WebSocket, reason: string): void {
  webSocket.close(CLOSE_TRY_LATER, truncateReason(reason));
  terminateAfter(webSocket, CLOSE_TIMEOUT_MS);
}

function terminateAfter(webSocket: WebSocket, timeoutMs: number): void {
  const timer = setTimeout(() => webSocket.terminate(), timeoutMs).unref();
  webSocket.once("close", () => clearTimeout(timer));
}
