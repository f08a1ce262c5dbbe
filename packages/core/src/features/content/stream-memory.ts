/** Estimates the memory of one stream, and charges it to the stream's lease before it is allocated. */
import { countObjects, memoryOfContent, memoryOfStructs, memoryToApply } from "@yarrow/replica";
import type { UpdateObjects } from "@yarrow/replica/content";
import type * as Y from "yjs";
import type { LiveDocument } from "../../documents/document-handle.ts";
import type { Lease } from "./stream-budget.ts";

/** Memory in bytes besides that of the Y.Doc, measured with V8 on a 64-bit machine. */
const BYTES_OF = {
  /** Its request, buffers and schema. */
  stream: 128 * 1024,
  /** A stream keeps the parse of each item that it has written or may rewrite. */
  parsedItem: 500,
  /** An item that it is about to write, with its parse and a shared type. */
  newItem: 1_100,
  /** The text of the source is kept and copied, whether or not it is shown. */
  character: 4,
} as const;

/** Errors of all methods: those of {@link Lease.resize}. */
export class StreamMemory {
  readonly #lease: Lease;
  #doc: Y.Doc | undefined;
  /** Everything except structs. Those are counted in the Y.Doc, because Yjs joins adjacent ones. */
  #bytes: number = BYTES_OF.stream;

  /** `storedBytes` is the size of the document that is about to be read. */
  constructor(lease: Lease, storedBytes: number) {
    this.#lease = lease;
    this.#charge(storedBytes);
  }

  /** Charges all that enters an empty copy. The handle ends instead of applying an update that does not fit. */
  watch(handle: LiveDocument): void {
    handle.admit = (update) => {
      this.adopt(handle.doc);
      this.#charge(memoryToApply(countObjects([update])));
    };
  }

  /** Makes every later charge include the structs of this copy. One that is loaded in parts must be complete. */
  adopt(doc: Y.Doc): void {
    if (this.#doc === doc) return;
    this.#doc = doc;
    doc.on("update", (update: Uint8Array) => {
      this.#bytes += memoryOfContent(countObjects([update]));
    });
  }

  /** Charges a document that is about to be loaded in parts, which {@link watch} does not see. */
  addDocument(objects: UpdateObjects): void {
    this.#charge(memoryToApply(objects));
    this.#bytes += memoryOfContent(objects);
  }

  readonly reserveItems = (items: number): void => this.#charge(items * BYTES_OF.newItem);

  /** Charges the parse of stored items that the stream may rewrite. */
  addItems(items: number): void {
    this.#bytes += items * BYTES_OF.parsedItem;
    this.#charge(0);
  }

  addText({ length }: string): void {
    this.#bytes += length * BYTES_OF.character;
    this.#charge(0);
  }

  #charge(reserved: number): void {
    const doc = this.#doc;
    const written = doc?.store.clients.get(doc.clientID)?.length ?? 0;
    this.#lease.resize(this.#bytes + reserved + (doc ? memoryOfStructs(doc) : 0) + written * BYTES_OF.parsedItem);
  }
}
