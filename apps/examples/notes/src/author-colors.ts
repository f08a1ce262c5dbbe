/** A Tiptap extension that colours text by its author, using the runs from a peer's `/authors` route. */
import { Extension } from "@tiptap/core";
import type { Editor } from "@tiptap/core";
import { Plugin, PluginKey } from "@tiptap/pm/state";
import type { EditorState } from "@tiptap/pm/state";
import { Decoration, DecorationSet } from "@tiptap/pm/view";
import { relativePositionToAbsolutePosition, ySyncPluginKey } from "@tiptap/y-tiptap";
import type { ProsemirrorBinding } from "@tiptap/y-tiptap";
import * as Y from "yjs";
import { colorOf } from "./people.tsx";

export interface AuthorRun {
  readonly by: string | null;
  readonly text: string;
  /** Yjs relative positions, which stay valid while users type. */
  readonly start: unknown;
  readonly end: unknown;
}

interface Colors {
  readonly runs: readonly AuthorRun[];
  readonly decorations: DecorationSet;
}

const key = new PluginKey<Colors>("authorColors");

export const AuthorColors = Extension.create({
  name: "authorColors",
  addProseMirrorPlugins: () => [
    new Plugin<Colors>({
      key,
      state: {
        init: () => ({ runs: [], decorations: DecorationSet.empty }),
        apply(transaction, old, _, state) {
          const given = transaction.getMeta(key) as Colors["runs"] | undefined;
          const runs = given ?? old.runs;
          // A remote edit replaces the whole ProseMirror document, so positions must be looked up again.
          if (given || transaction.getMeta(ySyncPluginKey)) return { runs, decorations: decorate(state, runs) };
          return { runs, decorations: old.decorations.map(transaction.mapping, transaction.doc) };
        },
      },
      props: { decorations: (state) => key.getState(state)?.decorations },
    }),
  ],
});

export function showAuthors(editor: Editor, runs: readonly AuthorRun[]): void {
  if (!editor.isDestroyed) editor.commands.setMeta(key, runs);
}

function decorate(state: EditorState, runs: readonly AuthorRun[]): DecorationSet {
  const { binding } = ySyncPluginKey.getState(state) as { binding: ProsemirrorBinding };
  const locate = (json: unknown): number | null =>
    relativePositionToAbsolutePosition(
      binding.doc,
      binding.type,
      Y.createRelativePositionFromJSON(json),
      binding.mapping,
    );
  const decorations = runs.flatMap(({ by, start, end }) => {
    const [from, to] = [locate(start), locate(end)];
    if (by === null || from === null || to === null) return [];
    return Decoration.inline(from, to, { class: "author", title: by, style: `--author: ${colorOf(by)}` });
  });
  return DecorationSet.create(state.doc, decorations);
}
