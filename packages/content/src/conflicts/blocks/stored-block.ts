/** The stored form of a block that both sides have deleted. It is replicated: add fields, and never change the meaning of one. */

type Id = readonly [client: number, clock: number];

export interface StoredBlock {
  /** The outermost element that both have deleted. */
  readonly original: Id;
  readonly sides: readonly StoredCopy[];
  /** A character of the original. A site whose own user has deleted it stores the finding again, as its `witness`. */
  readonly character: Id;
  /** Set if the deletion may have reached one side from the other. The block is then listed once it has two witnesses. */
  readonly isInDoubt: boolean;
  /** A peer's id. */
  readonly witness?: string;
}

/** A side without lines has removed the block. */
interface StoredCopy {
  readonly lines: readonly StoredLine[];
  /** Empty if the log names none. */
  readonly user: string;
}

export interface StoredLine {
  readonly id: Id;
  /** The line that it is a copy of. */
  readonly source: Id;
  /** The outermost element that was written with it. */
  readonly top: Id;
  /** The keys of the source's tokens. They are hashes, because that text is deleted. */
  readonly base: readonly string[];
}
