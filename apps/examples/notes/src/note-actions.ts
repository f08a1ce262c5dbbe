/** What a user can do with a whole note. All but `newNote` use the peers' HTTP API, so they need a connection. */
import type { ClientDocument, DocumentState } from "@yarrow/client";
import type { PeerFetch } from "@yarrow/client/extras";
import * as Y from "yjs";
import type { Question } from "./controls.tsx";
import { TITLE_LENGTH_MAX, linkTo, nameOf, titleOf } from "./names.ts";
import { embedPictures } from "./pictures.ts";
import { RequestError, json, pathOf, succeeded } from "./requests.ts";
import type { Session } from "./session.ts";

export const SAVE_TIMEOUT_MS = 5_000;

export function newNote({ client, list }: Session): Question {
  return {
    title: "New note",
    field: { label: "Title", value: "", maxLength: TITLE_LENGTH_MAX },
    button: "Create",
    async submit(title) {
      const name = nameOf(title);
      if (list.state.documents.some((listed) => listed.name === name)) throw new Error("That title is taken.");
      let note = client.open(name);
      try {
        while (await isOutdatedCopy(note, name)) {
          note.close();
          note = client.open(name);
        }
        if (note.doc.store.clients.size > 0) throw new Error("That title is taken.");
        // The first edit creates a document, also offline. "default" is the root that Tiptap edits.
        note.doc.getXmlFragment("default").push([new Y.XmlElement("paragraph")]);
      } finally {
        note.close();
      }
      location.hash = linkTo(name);
    },
  };
}

/** A picture that is not available does not stop the export, and is reported afterwards. */
export async function exportMarkdown({ api, client }: Session, note: ClientDocument): Promise<void> {
  const response = await request(api, note, pathOf("documents", note.name, { format: "markdown" }));
  const { markdown, missing } = await embedPictures(client, note.name, await response.text());
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([markdown], { type: "text/markdown" }));
  link.download = `${titleOf(note.name)}.md`;
  link.click();
  URL.revokeObjectURL(link.href);
  if (missing > 0) throw new Error(`The file lacks ${missing} of the note's pictures, which could not be loaded.`);
}

export async function saveVersion(api: PeerFetch, note: ClientDocument, label: string): Promise<void> {
  await request(api, note, pathOf("versions", note.name), json({ label }));
}

/** Saves the current text first, if there is any, so that the user can undo the restore. */
export async function restoreVersion(
  api: PeerFetch,
  note: ClientDocument,
  { id, kept }: { readonly id: string; readonly kept: boolean },
): Promise<void> {
  const exists = note.state.connection !== "deleted" && note.doc.store.clients.size > 0;
  if (exists) await saveVersion(api, note, "Before restoring");
  await succeeded(api(pathOf("revert", note.name, { version: id }), { method: "POST" }));
  // Kept edits need no more attention once they are back in the note.
  if (kept) await discardVersion(api, note, id);
}

async function discardVersion(api: PeerFetch, note: ClientDocument, version: string): Promise<void> {
  await succeeded(api(pathOf("versions", note.name, { version }), { method: "DELETE" }));
}

export function copyOrRename(route: "copy" | "rename", { api, uploads }: Session, note: ClientDocument): Question {
  const verb = route === "copy" ? "Duplicate" : "Rename";
  return {
    title: `${verb} note`,
    text: route === "copy" ? "Saved versions are not copied." : "Saved versions move to the new title.",
    field: { label: "New title", value: titleOf(note.name), maxLength: TITLE_LENGTH_MAX },
    button: verb,
    async submit(title) {
      const to = nameOf(title);
      // A copy gets only the files that the peer has. A late file follows a rename by itself.
      if (route === "copy" && uploads.state.pending.some(({ name }) => name === note.name))
        throw new Error("A picture in this note is not saved yet. Try again when it is.");
      await request(api, note, pathOf(route, note.name, { to }), { method: "POST" }).catch((error: unknown) => {
        throw error instanceof RequestError && error.status === 409 ? new Error("That title is taken.") : error;
      });
      // After a rename, the open note follows by itself.
      if (route === "copy") location.hash = linkTo(to);
    },
  };
}

export function deleteNote({ api }: Session, note: ClientDocument): Question {
  return {
    title: "Delete note?",
    text: `“${titleOf(note.name)}” will be deleted for all users. Its saved versions are kept under this title.`,
    button: "Delete",
    async submit() {
      await request(api, note, pathOf("documents", note.name), { method: "DELETE" });
      location.hash = "";
    },
  };
}

/** Sends a request after the peer has saved the user's edits, so that the result includes them. */
function request(api: PeerFetch, note: ClientDocument, path: string, init?: RequestInit): Promise<Response> {
  return succeeded(note.saved({ timeoutMs: SAVE_TIMEOUT_MS }).then(() => api(path, init)));
}

/**
 * This device may still have an offline copy of a deleted or renamed note with that name, and an edit would go to that
 * note. Connecting the copy removes it.
 */
async function isOutdatedCopy(note: ClientDocument, name: string): Promise<boolean> {
  await until(note, ({ storage, loaded }) => storage !== "loading" || loaded);
  if (note.doc.store.clients.size === 0) return false;
  await until(note, ({ connection }) => connection !== "connecting");
  return note.state.connection === "deleted" || note.name !== name;
}

function until(note: ClientDocument, condition: (state: DocumentState) => boolean): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (!condition(note.state)) return;
      unsubscribe();
      resolve();
    };
    const unsubscribe = note.subscribe(check);
    check();
  });
}
