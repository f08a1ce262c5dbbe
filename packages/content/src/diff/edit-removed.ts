/** The blocks that a write removes, from which it copies the equal blocks that it adds elsewhere. */
import { isCode, isInRow, isRow, isTextblock } from "./align-blocks.ts";
import type { SharedType } from "../model/items.ts";
import type { View } from "../formats/views.ts";

interface Block {
  readonly view: View;
  readonly parent: Block | undefined;
  readonly isInRow: boolean;
  /** A block is copied only once, so that its comments and ids stay unique. */
  copied: "no" | "partly" | "wholly";
}

export class RemovedBlocks {
  readonly #texts: Block[] = [];
  /** Queues in the order of the document. */
  readonly #byContent = new Map<string, { readonly blocks: Block[]; next: number }>();

  add(view: View, container: SharedType): void {
    this.#add({ view, parent: undefined, isInRow: isInRow(container), copied: "no" });
  }

  /** Takes a block that equals `view`, or else a block of another type that has the same text. */
  take(view: View, isInCell: boolean): View | undefined {
    if (this.#byContent.size === 0) return undefined;
    for (const key of keysOf(view)) {
      const queue = this.#byContent.get(key);
      if (queue === undefined) continue;
      let block = queue.blocks[queue.next];
      while (block !== undefined && !isAvailable(block)) block = queue.blocks[++queue.next];
      // Equal content in two cells is a coincidence.
      if (block === undefined || (block.isInRow && isInCell)) continue;
      block.copied = "wholly";
      for (let above = block.parent; above !== undefined; above = above.parent) above.copied = "partly";
      return block.view;
    }
    return undefined;
  }

  uncopiedText(): View[] {
    return this.#texts.filter(isAvailable).map(({ view }) => view);
  }

  #add(block: Block): void {
    const { view } = block;
    for (const key of keysOf(view)) {
      this.#byContent.getOrInsert(key, { blocks: [], next: 0 }).blocks.push(block);
    }
    if (isTextblock(view)) return void this.#texts.push(block);
    for (const child of view.children)
      this.#add({ view: child, parent: block, isInRow: block.isInRow || isRow(view.type), copied: "no" });
  }
}

function keysOf(view: View): string[] {
  const whole = `${view.type} ${view.key}`;
  if (!isTextblock(view)) return [whole];
  return view.children.length === 0 ? [] : [whole, `${isCode(view)} ${view.isExact} ${view.contentKey}`];
}

function isAvailable(block: Block): boolean {
  for (let above = block.parent; above !== undefined; above = above.parent) if (above.copied === "wholly") return false;
  return block.copied === "no";
}
