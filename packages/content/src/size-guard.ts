/** Applies the size limits of a write to rich text that grows in steps, before each step is written. */
import { itemsOf } from "./convert.ts";
import { ITEMS_MAX, NODES_MAX } from "./limits.ts";
import { NONE, tooLarge, tooManyNodes } from "./model/nodes.ts";
import type { RichNode } from "./model/nodes.ts";
import type { EditorSchema } from "./schema/editor-schema.ts";

interface Size {
  nodes: number;
  items: number;
}

export class SizeGuard {
  readonly #schema: EditorSchema;
  /** Finished blocks keep their identity from step to step, and are measured once. */
  readonly #sizes = new WeakMap<RichNode, Size>();
  /** The size of the root without the blocks that change, and of those blocks. */
  readonly #rest: Size;
  #last: Size;

  /** `blocks` are the part of `stored` that will change. */
  constructor(schema: EditorSchema, stored: RichNode, blocks: readonly RichNode[]) {
    this.#schema = schema;
    this.#last = this.#measure(blocks);
    this.#rest = { nodes: nodesIn(stored) - this.#last.nodes, items: itemsOf(stored, schema) - this.#last.items };
  }

  /** The Yjs items of the blocks that change. */
  get items(): number {
    return this.#last.items;
  }

  /**
   * Accepts the next state of the blocks, unless `reserve` throws for the number of Yjs items that it adds. A root that
   * is over a limit can still be changed, but not enlarged. Errors: YARROW_UPDATE_TOO_LARGE.
   */
  accept(blocks: readonly RichNode[], reserve: ((items: number) => void) | undefined): void {
    const [size, last, rest] = [this.#measure(blocks), this.#last, this.#rest];
    if (size.nodes > Math.max(last.nodes, NODES_MAX - rest.nodes)) throw tooManyNodes();
    if (size.items > Math.max(last.items, ITEMS_MAX - rest.items))
      throw tooLarge(`${ITEMS_MAX} nodes, attributes and marks`);
    if (size.items > last.items) reserve?.(size.items - last.items);
    this.#last = size;
  }

  #measure(nodes: readonly RichNode[]): Size {
    const sum = { nodes: 0, items: 0 };
    for (const node of nodes) {
      const size = this.#sizes.get(node) ?? this.#measureNode(node);
      sum.nodes += size.nodes;
      sum.items += size.items;
    }
    return sum;
  }

  #measureNode(node: RichNode): Size {
    const { nodes, items } = this.#measure(node.content);
    const size = { nodes: nodes + 1, items: items + itemsOf({ ...node, content: NONE }, this.#schema) };
    this.#sizes.set(node, size);
    return size;
  }
}

function nodesIn({ content }: RichNode): number {
  return content.reduce((sum, child) => sum + nodesIn(child), content.length);
}
