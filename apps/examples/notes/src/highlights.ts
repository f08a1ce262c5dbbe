/** A Tiptap extension that marks ranges of text without changing the document: author colours and disputed words. */
import { Extension } from "@tiptap/core";
import type { Editor } from "@tiptap/core";
import { Plugin, PluginKey } from "@tiptap/pm/state";
import type { EditorState } from "@tiptap/pm/state";
import { Decoration, DecorationSet } from "@tiptap/pm/view";
import { relativePositionToAbsolutePosition, ySyncPluginKey } from "@tiptap/y-tiptap";
import type { ProsemirrorBinding } from "@tiptap/y-tiptap";
import type * as Y from "yjs";

export interface Highlight {
  /** Yjs relative positions, which stay valid while users type. */
  readonly from: Y.RelativePosition;
  readonly to: Y.RelativePosition;
  /** The HTML attributes of the marked text. */
  readonly attributes: Record<string, string>;
}

interface Shown {
  readonly highlights: readonly Highlight[];
  readonly decorations: DecorationSet;
}

const key = new PluginKey<Shown>("highlights");

export const Highlights = Extension.create({
  name: "highlights",
  addProseMirrorPlugins: () => [
    new Plugin<Shown>({
      key,
      state: {
        init: () => ({ highlights: [], decorations: DecorationSet.empty }),
        apply(transaction, old, _, state) {
          const given = transaction.getMeta(key) as Shown["highlights"] | undefined;
          const highlights = given ?? old.highlights;
          // A remote edit replaces the whole ProseMirror document, so positions must be looked up again.
          if (given || transaction.getMeta(ySyncPluginKey))
            return { highlights, decorations: decorate(state, highlights) };
          return { highlights, decorations: old.decorations.map(transaction.mapping, transaction.doc) };
        },
      },
      props: { decorations: (state) => key.getState(state)?.decorations },
    }),
  ],
});

export function showHighlights(editor: Editor, highlights: readonly Highlight[]): void {
  if (!editor.isDestroyed) editor.commands.setMeta(key, highlights);
}

function decorate(state: EditorState, highlights: readonly Highlight[]): DecorationSet {
  const { binding } = ySyncPluginKey.getState(state) as { binding: ProsemirrorBinding };
  const locate = (position: Y.RelativePosition): number | null =>
    relativePositionToAbsolutePosition(binding.doc, binding.type, position, binding.mapping);
  const decorations = highlights.flatMap((highlight) => {
    const from = locate(highlight.from);
    const to = locate(highlight.to);
    return from === null || to === null ? [] : Decoration.inline(from, to, highlight.attributes);
  });
  return DecorationSet.create(state.doc, decorations);
}
