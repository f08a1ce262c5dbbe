/** Public types: the `load` and `store` hooks. See docs/guides/own-database.md. */
import type { ContentFormat, ContentFormats, ProseMirrorNode, ReadOptions } from "./content.ts";

export interface LoadQuestion {
  readonly name: string;
  /** Set if the peer has the document or its deletion, and asks what you have now. `empty` changes nothing. */
  readonly reload?: true;
  /** Aborts after 30 seconds, when the document arrives from another peer, and when this peer closes. */
  readonly signal: AbortSignal;
}

/**
 * The stored content of a document. An `update` is a whole Yjs document. `root` is the root that receives rich text;
 * the default is `default`.
 */
export type LoadedContent =
  | { readonly format: "update"; readonly content: Uint8Array; readonly root?: string | undefined }
  | { readonly format: "markdown"; readonly content: string; readonly root?: string | undefined }
  | { readonly format: "prosemirror"; readonly content: ProseMirrorNode; readonly root?: string | undefined };

/** The content of one root. `json` is an object or an array. */
export type LoadedRoot =
  | { readonly format: "markdown" | "text"; readonly content: string }
  | { readonly format: "prosemirror"; readonly content: ProseMirrorNode }
  | { readonly format: "json"; readonly content: object };

/** The stored content of a document with several roots, such as a title and a body, by the name of each root. */
export interface LoadedRoots {
  readonly format: "roots";
  readonly content: Readonly<Record<string, LoadedRoot>>;
}

/** Identifies one state of a row, such as a counter does. It must change whenever the row's content changes. */
export type Revision = string | number;

/**
 * `empty` means that the application has no content for this name. A `refusal` rejects the client permanently, and is
 * shown to it as the reason. With the `store` hook, content needs its row's `revision`, and a row without content is
 * `{ format: "empty", revision }`.
 */
export type LoadAnswer =
  | ((LoadedContent | LoadedRoots) & { readonly revision?: Revision | undefined })
  | { readonly format: "empty"; readonly content?: undefined; readonly revision: Revision }
  | "empty"
  | { readonly refusal: string };

/** Fetches a document from the application's store. An error or any other result keeps the document unavailable. */
export type Load = (question: LoadQuestion) => LoadAnswer | Promise<LoadAnswer>;

/** Asks the application to save a document, if its row still has the revision. */
export interface StoreUpdate {
  readonly type: "document.store";
  readonly name: string;
  /** The revision that `load` has just returned. Undefined if its answer was `"empty"`. */
  readonly revision: Revision | undefined;
  /** The whole Yjs document. Return these bytes from `load` from now on. */
  readonly update: Uint8Array;
  /** Up to 100 users who have edited the document since it was last stored, the latest last. It may be incomplete. */
  readonly editors: readonly string[];
  /** Set if the row already has all of the content, and there are no editors to report. */
  readonly loaded?: true | undefined;
  /** Reads a root of this same state. A root that the document lacks reads as empty. */
  readonly read: <Format extends ContentFormat>(
    options: Omit<ReadOptions<Format>, "version">,
  ) => Promise<ContentFormats[Format]>;
  /** Aborts after 30 seconds, and when this peer closes. */
  readonly signal: AbortSignal;
}

/** Asks the application to remove or clear a row, if it still has the revision. A rename deletes the old name. */
export interface StoreDeletion extends Pick<StoreUpdate, "name" | "revision" | "signal"> {
  readonly type: "document.delete" | "document.erase";
}

export type StoreRequest = StoreUpdate | StoreDeletion;

/** The row's new revision, or undefined if it no longer had the given one. The answer to a deletion is ignored. */
export type StoreAnswer = { readonly revision: Revision } | undefined;

/** Writes a document to the application's store. If it throws or rejects, the peer tries again later. */
export type Store = (request: StoreRequest) => StoreAnswer | Promise<StoreAnswer>;

export interface ResetResult {
  /** Whether the content differed from the row's. */
  readonly changed: boolean;
  /** The id of the version that has the previous content. Undefined if that was equal, or the document was deleted. */
  readonly version: string | undefined;
}
