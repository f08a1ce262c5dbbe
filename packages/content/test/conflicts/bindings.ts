/**
 * Everyday edits through the Yjs bindings of Tiptap, BlockNote and Lexical. Each editor is a function that opens the state
 * of a log in an empty Y.Doc. A word is one ideograph, so that no diff can cut it.
 */
import { congruential } from "@yarrow/testing/random";
import { BlockNoteEditor, docToBlocks } from "@blocknote/core";
import { _blocksToProsemirrorNode } from "@blocknote/core/yjs";
import { createHeadlessEditor } from "@lexical/headless";
import { $createLinkNode, LinkNode } from "@lexical/link";
import { $createListItemNode, $createListNode, ListItemNode, ListNode } from "@lexical/list";
import { $createHeadingNode, HeadingNode } from "@lexical/rich-text";
import { createBinding, syncLexicalUpdateToYjs, syncYjsChangesToLexical } from "@lexical/yjs";
import { joinBackward, lift, setBlockType, splitBlock, wrapIn } from "@tiptap/pm/commands";
import { liftListItem, sinkListItem, splitListItem, wrapInList } from "@tiptap/pm/schema-list";
import { EditorState, TextSelection } from "@tiptap/pm/state";
import * as tiptapBinding from "@tiptap/y-tiptap";
import { $createParagraphNode, $createTextNode, $getRoot, $setSelection } from "lexical";
import { initProseMirrorDoc, updateYFragment } from "y-prosemirror";
import * as Y from "yjs";
import { node, paragraph, starterKit } from "../editor.ts";

export const EDITORS = { Tiptap: openTiptap, BlockNote: openBlockNote, Lexical: openLexical };
export const wordsIn = (text) => new Set(text.match(/[\u4e00-\u9fff]/g));

const blockNote = BlockNoteEditor.create();

/** Returns the editor, and the updates that it makes from the moment when it opens the page. */
export function open(editor, log, clientID) {
  const [doc, updates] = [Object.assign(new Y.Doc(), { clientID }), []];
  const merged = new Y.Doc();
  for (const update of log) Y.applyUpdate(merged, update);
  doc.on("update", (update, origin) => origin === "peer" || updates.push(update));
  return { ...EDITORS[editor](doc, () => Y.applyUpdate(doc, Y.encodeStateAsUpdate(merged), "peer")), updates };
}

/** A page, and what two cut-off sites do to it. `kept` are the words that no user has deleted. */
export function editApart(editor, seed) {
  let count = 0;
  const { below } = congruential(seed * 7919 + 1);
  const random = {
    below,
    pick: (list) => list[below(list.length)],
    words: () => String.fromCharCode(0x4e00 + count++, 0x4e00 + count++),
  };
  const author = open(editor, [], 1);
  author.begin(random);
  const [written, deleted, steps] = [wordsIn(author.text()), new Set(), []];
  const sites = [2, 3].map((site) => {
    const user = open(editor, author.updates, site + 2 * below(2));
    for (let left = 1 + below(4); left > 0; left--) {
      const before = wordsIn(user.text());
      steps.push(`${site}: ${user.edit(random)}`);
      for (const word of wordsIn(user.text())) written.add(word);
      for (const word of before.difference(wordsIn(user.text()))) deleted.add(word);
    }
    return user.updates;
  });
  return { base: author.updates, sites, kept: written.difference(deleted), steps: `seed ${seed}, ${steps.join(", ")}` };
}

export function writeBlocks(doc, blocks) {
  const fragment = doc.getXmlFragment("default");
  const { meta } = initProseMirrorDoc(fragment, blockNote.pmSchema);
  doc.transact(() => updateYFragment(doc, fragment, _blocksToProsemirrorNode(blockNote, blocks), meta));
}

/** Typing is the most frequent edit. Returns the name of the chosen one. */
function perform(edits, random) {
  const name = random.pick(["type", "type", "type", ...Object.keys(edits)]);
  edits[name]();
  return name;
}

function openTiptap(doc, load) {
  load();
  const fragment = doc.getXmlFragment("default");
  const { doc: content, meta } = doc.transact(() => tiptapBinding.initProseMirrorDoc(fragment, starterKit));
  let state = EditorState.create({ doc: content });
  const dispatch = (transaction) => {
    state = state.apply(transaction);
    doc.transact(() => tiptapBinding.updateYFragment(doc, fragment, state.doc, meta));
  };
  const run = (command) => command(state, dispatch);
  const { heading, blockquote, bulletList, listItem } = starterKit.nodes;
  return {
    text: () => state.doc.textContent,
    begin({ words }) {
      const line = () => paragraph(words());
      const list = (...items) =>
        node(
          "bulletList",
          items.map((blocks) => node("listItem", blocks)),
        );
      const blocks = [line(), list([line(), line(), list([line()])], [line()])];
      dispatch(
        state.tr.insert(
          0,
          blocks.map((block) => starterKit.nodeFromJSON(block)),
        ),
      );
    },
    edit(random) {
      const cursors = [];
      state.doc.descendants(
        (block, at) => void (block.isTextblock && cursors.push(at + 1 + random.below(block.content.size + 1))),
      );
      const select = (at) => (state = state.apply(state.tr.setSelection(TextSelection.create(state.doc, at))));
      const { $from } = select(random.pick(cursors)).selection;
      const type = () => dispatch(state.tr.insertText(random.words()));
      const edits = {
        type,
        enter: () => (run(splitListItem(listItem)) || run(splitBlock)) && type(),
        join: () => select($from.start()) && run(joinBackward),
        bold: () => dispatch(state.tr.addMark($from.pos, $from.end(), starterKit.mark("bold"))),
        heading: () => run(setBlockType(heading)),
        quote: () => run(wrapIn(blockquote)),
        indent: () => run(sinkListItem(listItem)) || run(wrapInList(bulletList)),
        outdent: () => run(liftListItem(listItem)) || run(lift),
        clear: () => dispatch(state.tr.delete($from.start(), $from.end())),
        remove: () => dispatch(state.tr.deleteRange($from.before(), $from.after())),
      };
      return perform(edits, random);
    },
  };
}

function openBlockNote(doc, load) {
  load();
  const read = () => doc.transact(() => initProseMirrorDoc(doc.getXmlFragment("default"), blockNote.pmSchema).doc);
  const block = (content, type = "bulletListItem") => ({
    id: String(content.codePointAt(0)),
    type,
    content,
    children: [],
  });
  const placesIn = (list) => list.flatMap((one, at) => [{ list, at }, ...placesIn(one.children)]);
  read();
  return {
    text: () => read().textContent,
    begin: ({ words }) =>
      writeBlocks(doc, [
        block(words(), "paragraph"),
        block(words()),
        { ...block(words()), children: [block(words())] },
      ]),
    edit(random) {
      const blocks = docToBlocks(read());
      const { list, at } = random.pick(placesIn(blocks));
      const chosen = list[at];
      const edits = {
        type: () => chosen.content.push({ type: "text", text: random.words(), styles: {} }),
        enter: () => list.splice(at + 1, 0, block(random.words())),
        "add a sub-item": () => chosen.children.push(block(random.words())),
        restyle: () => Object.assign(chosen, { type: random.pick(["heading", "checkListItem"]), props: {} }),
        indent: () => list[at - 1]?.children.push(...list.splice(at, 1)),
        move: () => blocks.push(...list.splice(at, 1)),
        clear: () => (chosen.content = []),
        remove: () => list.splice(at, 1),
      };
      const name = perform(edits, random);
      writeBlocks(doc, blocks.length > 0 ? blocks : [{ id: "empty" }]);
      return name;
    },
  };
}

function openLexical(doc, load) {
  const editor = createHeadlessEditor({
    nodes: [HeadingNode, LinkNode, ListNode, ListItemNode],
    onError(error) {
      throw error;
    },
  });
  const provider = { awareness: { getLocalState: () => null, getStates: () => new Map() } };
  const binding = createBinding(editor, provider, "page", doc, new Map([["page", doc]]));
  editor.registerUpdateListener(({ prevEditorState, editorState, dirtyElements, dirtyLeaves, normalizedNodes, tags }) =>
    syncLexicalUpdateToYjs(
      binding,
      provider,
      prevEditorState,
      editorState,
      dirtyElements,
      dirtyLeaves,
      normalizedNodes,
      tags,
    ),
  );
  binding.root.getSharedType().observeDeep((events, { origin }) => {
    if (origin !== binding) syncYjsChangesToLexical(binding, provider, events, false, () => {});
  });
  const update = (change) => editor.update(change, { discrete: true });
  load();
  update(() => {});
  const line = (create, words) => create().append($createTextNode(words()));
  const edit = (random) => {
    if ($getRoot().getAllTextNodes().length === 0) $getRoot().append(line($createParagraphNode, random.words));
    const text = random.pick($getRoot().getAllTextNodes());
    const [at, block] = [random.below(text.getTextContentSize() + 1), text.getParents().find((one) => !one.isInline())];
    const edits = {
      type: () => text.spliceText(at, 0, random.words()),
      enter: () => text.select(at, at).insertParagraph(),
      "line break": () => text.select(at, at).insertLineBreak(),
      bold: () => text.splitText(at).at(-1).toggleFormat("bold"),
      link: () => block.append(line(() => $createLinkNode("https://example.test/"), random.words)),
      heading: () => block.replace($createHeadingNode("h2"), true),
      move: () => $getRoot().append(text.getTopLevelElement()),
      clear: () => text.remove(true),
      remove: () => block.remove(),
    };
    return perform(edits, random);
  };
  return {
    text: () => editor.getEditorState().read(() => $getRoot().getTextContent()),
    begin: ({ words }) =>
      update(() => {
        const list = $createListNode("bullet").append(
          line($createListItemNode, words),
          line($createListItemNode, words),
        );
        $getRoot().append(line($createParagraphNode, words), line($createParagraphNode, words), list);
      }),
    edit(random) {
      let name;
      update(() => {
        name = edit(random);
        $setSelection(null);
      });
      return name;
    },
  };
}
