// The wiki's editor. It needs no token, because the browser sends the wiki's session cookie to the peer.
import { Editor } from "@tiptap/core";
import { Collaboration } from "@tiptap/extension-collaboration";
import { StarterKit } from "@tiptap/starter-kit";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

const element = document.querySelector("#editor");
const state = document.querySelector("#state");
const { peer, page, role } = element.dataset;
const doc = new Y.Doc();
// Without `disableBc`, tabs of one browser would exchange edits directly, even after one has lost its access.
const provider = new WebsocketProvider(peer, encodeURIComponent(page), doc, { disableBc: true });
const editor = new Editor({
  element,
  editable: false,
  // Otherwise a tab with old code would erase the content of extensions that are added later.
  enableContentCheck: true,
  onContentError: () => element.before("Reload the page to edit it."),
  extensions: [
    StarterKit.configure({ undoRedo: false, trailingNode: false }),
    Collaboration.configure({ document: doc }),
  ],
});

// This page stores nothing, so leaving it would lose the edits that were typed without a connection.
let hasUnsentEdits = false;
doc.on("update", () => (hasUnsentEdits ||= !provider.wsconnected));
addEventListener("beforeunload", (event) => hasUnsentEdits && event.preventDefault());

provider.on("sync", (isSynced) => {
  if (!isSynced) return;
  hasUnsentEdits = false;
  state.textContent = "connected";
  editor.setEditable(role !== "guest", false);
});

provider.on("connection-close", (event) => {
  const isFinal = event?.code >= 4400 && event.code < 4500;
  state.textContent = isFinal ? "you no longer have access to this page" : "reconnecting";
  if (isFinal) editor.setEditable(false, false);
});
