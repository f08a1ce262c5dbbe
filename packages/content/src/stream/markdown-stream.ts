/**
 * Writes growing Markdown into rich text that other users are editing.
 *
 * Invariants
 * 1. Every state that is shown is valid for the editor's schema, and has the text around the passage unchanged.
 * 2. The last state is the parse of the whole text, so the result does not depend on how that was cut.
 * 3. The stream deletes only characters that it has shown or replaces, and only elements that have nothing else.
 */
import { YarrowError } from "@yarrow/protocol";
import * as Y from "yjs";
import { toEditorNodes } from "../formats/markdown/markdown-naming.ts";
import { checkOtherBlocks } from "../formats/markdown/markdown-passage.ts";
import { readFragment } from "../formats/read-fragment.ts";
import { NONE, NO_ATTRS, element, invalidContent, isText, unlessInvalid } from "../model/nodes.ts";
import type { RichNode } from "../model/nodes.ts";
import { dropUnusedFormats } from "../model/unused-formats.ts";
import { GROUP } from "../schema/blocknote.ts";
import { EditorSchema } from "../schema/editor-schema.ts";
import { SizeGuard } from "../size-guard.ts";
import type { ContentWarning } from "../types.ts";
import { editShown } from "./edit-shown.ts";
import { EditFollower } from "./follow-edits.ts";
import { heldLength } from "./hold-back.ts";
import { MarkdownWindow } from "./markdown-window.ts";
import type { RootStream, StreamRequest } from "./root-stream.ts";
import { bindChildren, textsIn } from "./shown.ts";
import type { Shown } from "./shown.ts";
import { StreamParser } from "./stream-parser.ts";
import { findRegion } from "./stream-region.ts";
import type { Region } from "./stream-region.ts";
import { PLACEHOLDER, endsWithRuns, markPassage } from "./surrounding-text.ts";

/** How much of the shown text is kept to decide what to hold back. */
const CONTEXT_CHARACTERS = 8_000;

export class MarkdownStream implements RootStream {
  readonly #doc: Y.Doc;
  readonly #schema: EditorSchema;
  readonly #parser: StreamParser;
  readonly #region: Region;
  readonly #window: MarkdownWindow;
  readonly follower: EditFollower;
  readonly #root: Shown;
  /** The blocks of `Region.next`. */
  readonly #next: readonly RichNode[];
  /** The runs of the suffix. */
  readonly #tail: readonly RichNode[];
  /** Throws unless the document may have these blocks in place of the region. */
  readonly #checkTop: (blocks: readonly RichNode[]) => void;
  /** Whether the passage is part of a code block. */
  readonly #isInFence: boolean;
  readonly #size: SizeGuard;
  readonly #reserve: StreamRequest["reserve"];
  /** The text so far, in the window or before it, and the text that is held back. */
  #text = "";
  #held = "";
  /** The end of the prefix and `#text`. */
  #context: string;
  #endsWithReturn = false;
  #isBlank = true;

  constructor(doc: Y.Doc, root: string, request: StreamRequest) {
    const fragment = doc.getXmlFragment(root);
    const stored = readFragment(fragment);
    const isLossy = request.lossy === true;
    const schema = new EditorSchema(request.schema, { document: stored, root, format: "markdown", isLossy });
    const region = findRegion(stored, request.find);
    const parser = new StreamParser(schema, { check: request.check, isLossy }, doc.clientID);
    [this.#doc, this.#schema, this.#region, this.#parser] = [doc, schema, region, parser];
    this.#checkTop = request.check && !schema.isBlockNote ? topChecker(schema, stored, region) : () => {};
    this.#window = new MarkdownWindow({ parse: (source) => parser.unfinished(source), check: this.#checkFinished });
    this.#window.add((this.#context = region.prefix));
    this.#isInFence = this.#window.fenceEnd() !== "";
    const reader = new StreamParser(schema, { check: false, isLossy: false }, 0);
    const parse = (source: string): RichNode => reader.unfinished(source) ?? element("doc", NO_ATTRS, NONE);
    const { prefix, passage, suffix, next, elements } = region;
    const old = parse(prefix + passage + suffix);
    this.#next = parse(next).content;
    const shared = (schema.isBlockNote && stored.content[0]?.shared) || fragment;
    const node = { ...old, content: [...old.content, ...this.#next] };
    this.#root = { node, shared, parent: undefined, children: [], spans: [] };
    [this.#size, this.#reserve] = [new SizeGuard(schema, stored, node.content), request.reserve];
    bindChildren(this.#root, elements);
    for (const shown of this.#root.children) if (this.#next.includes(shown.node)) shown.isFollowing = true;
    this.#tail = passage === "" ? NONE : markPassage(this.#root, old, parse(prefix + PLACEHOLDER + suffix));
    this.follower = new EditFollower(doc, request.onCarried);
    for (const text of textsIn(this.#root)) this.follower.watch(text);
  }

  get hasRemovedText(): boolean {
    return this.follower.hasRemovedText;
  }

  get parsedItems(): number {
    return this.#size.items;
  }

  write(piece: string): void {
    const text = this.#endsWithReturn && piece.startsWith("\n") ? piece.slice(1) : piece;
    this.#endsWithReturn = piece.endsWith("\r");
    this.#held += text.replaceAll(/\r\n?/g, "\n");
    if (!this.#window.isWorthParsing(this.#held.length)) return;
    const fixed = Math.max(0, this.#context.length - this.#text.length);
    this.#release(this.#held.length - heldLength(this.#context + this.#held, fixed));
    this.#window.shorten();
  }

  finish(): readonly ContentWarning[] {
    const { passage, suffix, next } = this.#region;
    const source = this.#source(this.#text + this.#held + suffix + next);
    if (passage !== "") {
      const start = this.#source("").length;
      checkOtherBlocks(this.#source(passage + suffix + next), source, start, start + passage.length);
    }
    const { blocks, warnings } = this.#parser.whole(source);
    this.#checkTop(blocks.content);
    // BlockNote's group must not be empty.
    const isEmptied = this.#schema.isBlockNote && blocks.content.length === 0 && this.#region.anchor === null;
    this.#show(isEmptied ? toEditorNodes(blocks, this.#schema, this.#parser.seed).content[0]!.content : blocks.content);
    return warnings;
  }

  stop(): void {
    this.#release(this.#held.length);
  }

  /** After a blank line, a rule cannot be taken for the start of front matter. */
  #source(text: string): string {
    const { prefix, anchor } = this.#region;
    return (anchor !== null && /^(?:---|\+\+\+)/.test(prefix || this.#text + this.#held) ? "\n" : "") + prefix + text;
  }

  readonly #checkFinished = (source: string): void => {
    if (unlessInvalid(() => this.#parser.finished(source)) !== undefined) return;
    // Only the whole text gives the right line, and has the context that the window may lack.
    this.#parser.finished(this.#source(this.#text.slice(0, this.#text.lastIndexOf("\n") + 1)));
  };

  #release(length: number): void {
    if (length <= 0) return;
    const text = this.#held.slice(0, length);
    this.#held = this.#held.slice(length);
    this.#text += text;
    this.#context = (this.#context + text).slice(-CONTEXT_CHARACTERS);
    this.#window.add(text);
    if ((this.#isBlank &&= text.trim() === "")) return;
    // An open fence, mark or table row would take in the text that follows the passage.
    const { suffix } = this.#region;
    const fenceEnd = suffix === "" || this.#isInFence ? "" : this.#window.fenceEnd();
    for (const separator of [fenceEnd, "\n\n"]) {
      const parsed = this.#window.parse(separator + suffix);
      if (parsed === undefined) return;
      if (!endsWithRuns(parsed, this.#tail)) continue;
      const blocks = parsed.content.concat(this.#next);
      if (unlessInvalid(() => [this.#checkTop(blocks)]) !== undefined) this.#show(blocks);
      return;
    }
  }

  #show(blocks: readonly RichNode[]): void {
    const doc = this.#doc;
    const root = this.#root;
    const { follower } = this;
    this.#size.accept(blocks, this.#reserve);
    let isCutOff = false;
    doc.transact((transaction) => {
      if (this.#schema.isBlockNote && root.shared._item === null && blocks.length > 0) {
        const group = new Y.XmlElement(GROUP);
        (root.shared as Y.XmlFragment).insert(0, [group]);
        root.shared = group;
      }
      const host = {
        transaction,
        schema: this.#schema,
        anchor: this.#region.anchor,
        following: this.#tail.map(({ text }) => text),
        onMoved: follower.onMoved,
        onRemoved: follower.onRemoved,
        onCreated: (shown: Shown) => follower.watch(shown),
        onCutOff: () => void (isCutOff = true),
      };
      editShown(host, root, element("doc", NO_ATTRS, blocks));
      if (transaction.deleteSet.clients.size > 0) dropUnusedFormats(transaction, transaction.changed.keys());
    });
    if (isCutOff) throw new YarrowError("YARROW_STREAM_STOPPED", "a user deleted the block that was being written");
  }
}

function topChecker(schema: EditorSchema, stored: RichNode, region: Region): (blocks: readonly RichNode[]) => void {
  const start = stored.content.findIndex(({ shared }) => shared === region.anchor) + 1;
  const replaced = new Set(region.elements);
  const [before, after] = [
    stored.content.slice(0, start),
    stored.content.slice(start).filter(({ shared }) => !replaced.has(shared)),
  ];
  return (blocks) => {
    const text = blocks.find(isText);
    if (text !== undefined) throw invalidContent(text.where, "text must be inside a block, such as a paragraph");
    schema.checkNode(element("doc", NO_ATTRS, before.concat(blocks, after)), true);
  };
}
