/** The Tiptap editor, bound to a Yjs document, and its formatting toolbar. */
import type { ClientDocument } from "@yarrow/client";
import type { ChainedCommands, Editor } from "@tiptap/core";
import { Collaboration } from "@tiptap/extension-collaboration";
import { CollaborationCaret } from "@tiptap/extension-collaboration-caret";
import { Placeholder } from "@tiptap/extensions";
import { EditorContent, useEditor, useEditorState } from "@tiptap/react";
import { StarterKit } from "@tiptap/starter-kit";
import { Bold, Code, Heading2, Italic, List, ListOrdered, Quote } from "lucide-react";
import type { LucideIcon } from "lucide-react";
import { useEffect, useState } from "react";
import type { ReactNode } from "react";
import type * as Y from "yjs";
import { IconButton, Problem } from "./controls.tsx";
import { Highlights, showHighlights } from "./highlights.ts";
import type { Highlight } from "./highlights.ts";
import { colorOf } from "./people.tsx";
import { pictures } from "./pictures.ts";
import { useSession } from "./session.ts";

interface Props {
  /** The note that has the pictures. */
  readonly note: ClientDocument;
  /** It must not change while the component is mounted. */
  readonly doc: Y.Doc;
  /** Carries the cursors. A saved version has none. */
  readonly provider?: ClientDocument["provider"];
  /** The name for screen readers. */
  readonly label?: string;
  readonly editable: boolean;
  readonly highlights?: readonly Highlight[];
}

export function TextEditor({
  note,
  doc,
  provider,
  label = "Text of the note",
  editable,
  highlights,
}: Props): ReactNode {
  const { user, client } = useSession();
  const [problem, setProblem] = useState<string>();
  const editor = useEditor(
    {
      extensions: [
        // Collaboration has its own undo, which skips other users' edits. With `trailingNode`, every browser that
        // opened a note would add an empty paragraph to it.
        StarterKit.configure({ undoRedo: false, trailingNode: false }),
        Collaboration.configure({ document: doc }),
        ...(provider ? [CollaborationCaret.configure({ provider, user: { name: user, color: colorOf(user) } })] : []),
        Placeholder.configure({ placeholder: "Start writing…" }),
        Highlights,
        pictures(client, note, setProblem),
      ],
      editable,
      // Otherwise a tab with old code would erase the content of extensions that are added later.
      enableContentCheck: true,
      onContentError: () => setProblem("This note has content that needs a newer editor. Reload the page to edit it."),
      editorProps: { attributes: { role: "textbox", "aria-label": label, "aria-multiline": "true" } },
      onCreate: ({ editor: created }) => {
        if (editable && created.isEmpty) created.commands.focus();
      },
    },
    [doc],
  );
  useEffect(() => editor.setEditable(editable, false), [editor, editable]);
  useEffect(() => showHighlights(editor, highlights ?? []), [editor, highlights]);
  return (
    <>
      <Problem>{problem}</Problem>
      <EditorContent editor={editor} className="text" />
      {editable && <Toolbar editor={editor} />}
    </>
  );
}

const FORMATS: [label: string, icon: LucideIcon, type: string, (chain: ChainedCommands) => ChainedCommands][] = [
  ["Bold", Bold, "bold", (chain) => chain.toggleBold()],
  ["Italic", Italic, "italic", (chain) => chain.toggleItalic()],
  ["Code", Code, "code", (chain) => chain.toggleCode()],
  ["Heading", Heading2, "heading", (chain) => chain.toggleHeading({ level: 2 })],
  ["Bulleted list", List, "bulletList", (chain) => chain.toggleBulletList()],
  ["Numbered list", ListOrdered, "orderedList", (chain) => chain.toggleOrderedList()],
  ["Quote", Quote, "blockquote", (chain) => chain.toggleBlockquote()],
];

function Toolbar({ editor }: { editor: Editor }): ReactNode {
  const active = useEditorState({ editor, selector: () => FORMATS.map(([, , type]) => editor.isActive(type)) });
  return (
    <div className="toolbar" role="group" aria-label="Formatting">
      {FORMATS.map(([label, icon, , toggle], index) => (
        <IconButton
          key={label}
          icon={icon}
          label={label}
          aria-pressed={active[index]}
          onClick={() => toggle(editor.chain().focus()).run()}
        />
      ))}
    </div>
  );
}
