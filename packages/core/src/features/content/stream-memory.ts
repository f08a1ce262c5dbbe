/** Estimates the memory of one stream, and charges it to the stream's lease before it is allocated. */
import { countObjects } from "@yarrow/replica";
import type * as Y from "yjs";
import type { LiveDocument } from "../../documents/document-handle.ts";
import type { Lease } from "./stream-budget.ts";

/** Memory in bytes. That of structs and types is measured with V8 on a 64-bit machine. */
const BYTES_OF = {
  /** Its request, buffers and schema. */
  stream: 128 * 1024,
  struct: 400,
  /** A stream also keeps the parse of what it has written. */
  ownStruct: 750,
  type: 350,
  subdocument: 2_000,
  value: 64,
  /** A string can take two bytes for each byte of an update. */
  byte: 2,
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
    const count = (update: Uint8Array): void => void (this.#bytes += contentBytes(update, countObjects(update)));
    handle.admit = (update) => {
      if (this.#doc !== handle.doc) (this.#doc = handle.doc).on("update", count);
      const objects = countObjects(update);
      this.#charge((objects.structs + objects.splits) * BYTES_OF.struct + contentBytes(update, objects));
    };
  }

  readonly reserveItems = (items: number): void => this.#charge(items * (BYTES_OF.ownStruct + BYTES_OF.type));

  /** Charges the parse of stored items that the stream may rewrite. */
  addItems(items: number): void {
    this.#bytes += items * (BYTES_OF.ownStruct - BYTES_OF.struct);
    this.#charge(0);
  }

  addText({ length }: string): void {
    this.#bytes += length * BYTES_OF.character;
    this.#charge(0);
  }

  #charge(reserved: number): void {
    let bytes = this.#bytes + reserved;
    for (const [client, { length }] of this.#doc?.store.clients ?? [])
      bytes += length * (client === this.#doc?.clientID ? BYTES_OF.ownStruct : BYTES_OF.struct);
    this.#lease.resize(bytes);
  }
}

function contentBytes({ length }: Uint8Array, objects: ReturnType<typeof countObjects>): number {
  const { types, subdocuments, values } = objects;
  return length * BYTES_OF.byte + types * BYTES_OF.type + subdocuments * BYTES_OF.subdocument + values * BYTES_OF.value;
}
