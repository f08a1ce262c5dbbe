/** Pictures in a note. Each is a file of the note, and the text holds only its id, as `?file=ID`. */
import type { Client, ClientDocument } from "@yarrow/client";
import { addFile, fileUrl } from "@yarrow/client/files";
import { Node } from "@tiptap/core";
import { NodeSelection, Plugin } from "@tiptap/pm/state";

const SOURCE = "?file=";
const SOURCE_IN_MARKDOWN = /(?<=\]\()\?file=([\w~-]+)/g;
/** How often a picture is requested while it is on its way from another user's device. */
const RETRY_MS = 2_000;

/** `onProblem` receives the reason why a picture was not added, or undefined. */
export function pictures(client: Client, note: ClientDocument, onProblem: (message: string | undefined) => void): Node {
  return Node.create({
    name: "image",
    group: "block",
    draggable: true,
    addAttributes: () => ({ src: { default: null }, alt: { default: null } }),
    // The clipboard names the note, because a picture that is pasted into another one needs a file there.
    renderHTML: ({ node: { attrs } }) => [
      "img",
      { "data-src": attrs["src"] as string, "data-note": note.name, alt: attrs["alt"] as string | null },
    ],
    parseHTML: () => [
      {
        tag: "img[data-src]",
        getAttrs: (image) => {
          const isOwn = image.dataset["note"] === note.name;
          if (!isOwn) onProblem("A picture cannot be copied from another note. Paste the picture's file instead.");
          return isOwn && { src: image.dataset["src"], alt: image.getAttribute("alt") };
        },
      },
    ],
    addNodeView:
      () =>
      ({ node: { attrs } }) =>
        show(client, note, String(attrs["src"]), String(attrs["alt"] ?? "Picture")),
    addProseMirrorPlugins() {
      const add = (data: DataTransfer | null, at: number | { from: number; to: number }): boolean => {
        const files = [...(data?.files ?? [])].filter(({ type }) => type.startsWith("image/"));
        // Office programs add a picture of the text that was copied.
        if (files.length === 0 || (data!.types.includes("text/html") && data!.getData("text/plain"))) return false;
        const nodes = [];
        onProblem(undefined);
        for (const file of files) {
          try {
            nodes.push({ type: "image", attrs: { src: SOURCE + addFile(client, note.name, file), alt: file.name } });
          } catch (error) {
            onProblem(`${file.name} was not added: ${(error as Error).message}`);
          }
        }
        if (nodes.length === 0) return true;
        this.editor.commands.insertContentAt(at, nodes);
        // Otherwise the next keystroke would replace the picture.
        if (this.editor.state.selection instanceof NodeSelection) this.editor.commands.createParagraphNear();
        return true;
      };
      return [
        new Plugin({
          props: {
            handlePaste: ({ state: { selection } }, { clipboardData }) =>
              add(clipboardData, { from: selection.from, to: selection.to }),
            handleDrop: (view, { dataTransfer, clientX: left, clientY: top }, _, isMoved) =>
              !isMoved && add(dataTransfer, view.posAtCoords({ left, top })?.pos ?? view.state.selection.to),
          },
        }),
      ];
    },
  });
}

/** Puts the pictures into a note's Markdown as data URLs, because `?file=ID` means nothing outside the application. */
export async function embedPictures(
  client: Client,
  name: string,
  markdown: string,
): Promise<{ markdown: string; missing: number }> {
  const urls = new Map<string, string>();
  let missing = 0;
  for (const [source, id] of markdown.matchAll(SOURCE_IN_MARKDOWN)) {
    try {
      urls.set(source, await toDataUrl(await fileUrl(client, name, id!)));
    } catch {
      missing++;
    }
  }
  return { markdown: markdown.replace(SOURCE_IN_MARKDOWN, (source) => urls.get(source) ?? source), missing };
}

async function toDataUrl(url: string): Promise<string> {
  const blob = await (await fetch(url)).blob();
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result as string);
    reader.onerror = () => reject(reader.error!);
    reader.readAsDataURL(blob);
  });
}

/** Shows only files of the note. A picture from any other address would tell that server who reads the note. */
function show(client: Client, note: ClientDocument, src: string, alt: string): { dom: HTMLElement; destroy(): void } {
  const dom = Object.assign(document.createElement("img"), { alt });
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isDestroyed = false;
  const load = async (): Promise<void> => {
    try {
      dom.src = await fileUrl(client, note.name, src.slice(SOURCE.length));
    } catch {
      if (!isDestroyed) timer = setTimeout(load, RETRY_MS);
    }
  };
  if (src.startsWith(SOURCE)) void load();
  return {
    dom,
    destroy() {
      isDestroyed = true;
      clearTimeout(timer);
    },
  };
}
