/** Parses the Markdown of a stream into top-level blocks of the document's editor, and checks them. */
import { createHash } from "node:crypto";
import { Differences } from "../formats/markdown/markdown-differences.ts";
import { applyMarkdown } from "../formats/markdown/markdown-edit.ts";
import { NO_ATTRS, NONE, element, isText, unlessInvalid } from "../model/nodes.ts";
import type { RichNode, Where } from "../model/nodes.ts";
import type { EditorSchema } from "../schema/editor-schema.ts";
import type { ContentWarning } from "../types.ts";

export interface ParsedBlocks {
  /** A `doc` node. BlockNote's outer group is left out. */
  readonly blocks: RichNode;
  readonly warnings: readonly ContentWarning[];
}

/** A link definition may still be used by text that has not arrived. */
class DifferencesSoFar extends Differences {
  override lose(where: Where | undefined, problem: string, outcome: string, hint?: string): void {
    if (!problem.startsWith("the link definition")) super.lose(where, problem, outcome, hint);
  }
}

export class StreamParser {
  readonly #schema: EditorSchema;
  readonly #rules: { readonly check: boolean; readonly isLossy: boolean };
  readonly #client: number;
  #parses = 0;

  /** `client` is the stream's Yjs client id, from which the ids of new blocks are derived. */
  constructor(schema: EditorSchema, rules: { readonly check: boolean; readonly isLossy: boolean }, client: number) {
    this.#schema = schema;
    this.#rules = rules;
    this.#client = client;
  }

  readonly seed = (): string =>
    createHash("sha256")
      .update(`${this.#client} ${this.#parses++}`)
      .digest("hex");

  /** Parses as a write does. Errors: YARROW_CONTENT_INVALID, YARROW_UPDATE_TOO_LARGE. */
  whole(source: string): ParsedBlocks {
    return this.#parse(source, new Differences(this.#rules.isLossy));
  }

  /** The same for finished blocks that more text may follow. */
  finished(source: string): ParsedBlocks {
    return this.#parse(source, new DifferencesSoFar(this.#rules.isLossy));
  }

  /** The closest match for unfinished text, if there is one. Errors: YARROW_UPDATE_TOO_LARGE. */
  unfinished(source: string): RichNode | undefined {
    const attempt = (isLossy: boolean): RichNode | undefined =>
      unlessInvalid(() => this.#parse(source, new DifferencesSoFar(isLossy)).blocks);
    return attempt(this.#rules.isLossy) ?? (this.#rules.isLossy ? undefined : attempt(true));
  }

  #parse(source: string, differences: Differences): ParsedBlocks {
    const [schema, seed] = [this.#schema, this.seed];
    let blocks = element("doc", NO_ATTRS, NONE);
    if (source.trim() === "") return { blocks, warnings: NONE };
    const warnings = applyMarkdown({ source, schema, isLossy: differences.isLossy, seed, differences }, (wanted) => {
      if (this.#rules.check) for (const block of wanted.content) this.#check(block);
      blocks = schema.isBlockNote ? { ...wanted, content: wanted.content[0]!.content } : wanted;
    });
    return { blocks, warnings };
  }

  #check(node: RichNode): void {
    this.#schema.checkNode(node, false);
    for (const child of node.content) if (!isText(child)) this.#check(child);
  }
}
