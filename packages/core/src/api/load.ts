/** Public types: the `load` hook. See docs/guides/own-database.md. */
import type { ProseMirrorNode } from "./content.ts";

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

/**
 * `empty` means that the application has no content for this name. A `refusal` rejects the client permanently, and is
 * shown to it as the reason.
 */
export type LoadAnswer = LoadedContent | "empty" | { readonly refusal: string };

/** Fetches a document from the application's store. An error or any other result keeps the document unavailable. */
export type Load = (question: LoadQuestion) => LoadAnswer | Promise<LoadAnswer>;
