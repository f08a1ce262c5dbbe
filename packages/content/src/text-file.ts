/** A document as a file of plain text: one Y.Text with the whole source, including any front matter. */
import { rootKinds } from "@yarrow/replica/content";
import type * as Y from "yjs";
import { editRoot } from "./convert.ts";
import type { EditedRoot } from "./convert.ts";
import { FRONT_MATTER_ROOT } from "./default-root.ts";
import type { Draft } from "./model/draft.ts";
import { invalidContent, quoted } from "./model/nodes.ts";
import { chooseRoot, rootsWithContent } from "./model/roots.ts";
import type { DeltaInsert, MarkdownFile, RootEdit } from "./types.ts";

const DEFAULT_ROOT = "text";

/** Like {@link editRoot}, but it refuses a document whose editor would not show the text. */
export function editTextFile(doc: Y.Doc, edit: RootEdit, draft: Draft): EditedRoot {
  if ([...rootKinds(doc).values()].includes("xml"))
    throw invalidContent(undefined, "the document has rich text; import the plain text under another name");
  const { root, others } = chooseRoot(doc, edit.root ?? DEFAULT_ROOT, "text");
  const used = rootsWithContent(doc);
  if (edit.root === undefined && others.length > 0 && used.length > 0)
    throw invalidContent(
      undefined,
      `the document has no root "${root}", but ${used.join(", ")}; name the root to write`,
    );
  const source = withLineFeeds(edit.source);
  // An editor may have stored other line ends, which the export has converted.
  if (source === withLineFeeds(doc.getText(root).toJSON())) return { root, others };
  return editRoot(doc, { ...edit, root, source }, draft);
}

/** Returns undefined for a document that has other content and no plain text. Errors: YARROW_CONTENT_INVALID. */
export function renderTextFile(doc: Y.Doc, root: string = DEFAULT_ROOT): MarkdownFile | undefined {
  const kinds = rootKinds(doc);
  const used = rootsWithContent(doc);
  if (kinds.get(root) !== "text" && kinds.size > 0) {
    const texts = used.filter((name) => kinds.get(name) === "text" && name !== FRONT_MATTER_ROOT);
    if (texts.length === 0 || [...kinds.values()].includes("xml")) return undefined;
    throw invalidContent(undefined, `the plain text is not in the root ${quoted(root)}, but in ${texts.join(", ")}`);
  }
  const omissions = used.filter((name) => name !== root).map((name) => `the root ${quoted(name)}`);
  const text = doc.getText(root);
  const parts = text.toDelta() as readonly DeltaInsert[];
  if (parts.some(({ attributes }) => attributes !== undefined)) omissions.push("the formatting of the text");
  if (parts.some(({ insert }) => typeof insert !== "string")) omissions.push("the objects that the text embeds");
  return { text: withLineFeeds(text.toJSON()), omissions, notes: [] };
}

function withLineFeeds(text: string): string {
  return text.replaceAll(/\r\n?/g, "\n");
}
