/**
 * A CodeMirror editor bound to a Y.Text and connected to one peer by the standard y-websocket provider. A browser
 * application needs nothing more than this to use Yarrow.
 */
import { defaultKeymap } from "@codemirror/commands";
import { Compartment, EditorState } from "@codemirror/state";
import { EditorView, keymap, placeholder } from "@codemirror/view";
import { yCollab, yUndoManagerKeymap } from "y-codemirror.next";
import { Awareness } from "y-protocols/awareness";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { caretLabels } from "./caret-labels.ts";
import type { Pass } from "./passes.ts";
import type { Person } from "./people.ts";
import { bindTitle } from "./title-field.ts";
import { UnsentEdits } from "./unsent-edits.ts";

export type Connection =
  | { readonly kind: "connecting" }
  | { readonly kind: "connected" }
  /** The peer rejected the connection permanently, as after a deletion. This Y.Doc must not reconnect. */
  | { readonly kind: "refused"; readonly reason: string };

export interface EditorOptions {
  readonly parent: HTMLElement;
  readonly title: HTMLInputElement;
  /** The document's name, and the editor's accessible label. */
  readonly document: string;
  readonly label: string;
  readonly url: string;
  readonly person: Person;
  /** The user's credentials, or undefined if the peer does not require authentication. */
  readonly pass: Pass | undefined;
  readonly onConnection: (connection: Connection) => void;
  /** Called with all users in the document, including this one. */
  readonly onPeople: (people: readonly Person[]) => void;
  readonly onTyped: () => void;
}

/** The Y.Text that all editors share. */
const ROOT = "body";

export class Editor {
  readonly #options: EditorOptions;
  readonly #doc = new Y.Doc();
  readonly #awareness = new Awareness(this.#doc);
  readonly #readOnly = new Compartment();
  readonly #view: EditorView;
  readonly #unsent: UnsentEdits;
  #provider: WebsocketProvider;

  constructor(options: EditorOptions) {
    this.#options = options;
    this.#unsent = new UnsentEdits(JSON.stringify([options.label, options.pass?.name]), this.#doc);
    this.#awareness.setLocalStateField("user", options.person);
    this.#awareness.on("change", () => this.#tellPeople());
    this.#doc.on("update", (_update: Uint8Array, _origin: unknown, _doc: Y.Doc, transaction: Y.Transaction) => {
      try {
        if (!transaction.local) return;
        options.onTyped();
        if (!this.#provider.synced) this.#unsent.keep();
      } catch (error) {
        // After an error in this listener, Yjs would report no more edits to the provider.
        reportError(error);
      }
    });
    bindTitle(options.title, this.#doc);
    options.title.readOnly = options.pass?.access === "read";
    this.#view = new EditorView({
      parent: options.parent,
      state: EditorState.create({ doc: this.#doc.getText(ROOT).toJSON(), extensions: this.#extensions() }),
    });
    this.#provider = this.#connect(options.url);
    this.#tellPeople();
  }

  /** Reconnects to a peer that restarted at another address. Edits made in the meantime are kept and sent. */
  moveTo(url: string): void {
    this.#provider.destroy();
    this.#provider = this.#connect(url);
  }

  destroy(): void {
    this.#provider.destroy();
    this.#awareness.destroy();
    this.#view.destroy();
    this.#doc.destroy();
  }

  #connect(url: string): WebsocketProvider {
    const { document, onConnection, pass } = this.#options;
    const provider = new WebsocketProvider(url, encodeURIComponent(document), this.#doc, {
      awareness: this.#awareness,
      params: pass?.token === undefined ? {} : { token: pass.token },
      // Tabs of one browser could sync directly. Here, every edit must go through the peers.
      disableBc: true,
    });
    // An open socket proves nothing, because the peer also opens one to say why it refuses.
    provider.on("status", ({ status }) => status !== "connected" && onConnection({ kind: "connecting" }));
    provider.on("sync", (isSynced) => {
      if (!isSynced) return;
      this.#unsent.forget();
      onConnection({ kind: "connected" });
    });
    provider.on("closed", ({ code, reason }) => {
      this.#unsent.forget();
      this.#view.dispatch({ effects: this.#readOnly.reconfigure(EditorState.readOnly.of(true)) });
      this.#options.title.readOnly = true;
      onConnection({ kind: "refused", reason: reason || `code ${code}` });
    });
    return provider;
  }

  #extensions() {
    const text = this.#doc.getText(ROOT);
    return [
      // Tab is not bound, so it still moves the focus to the next control.
      keymap.of([...yUndoManagerKeymap, ...defaultKeymap]),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ "aria-label": this.#options.label, spellcheck: "false" }),
      placeholder("Type something…"),
      this.#readOnly.of(EditorState.readOnly.of(this.#options.pass?.access === "read")),
      yCollab(text, this.#awareness, { undoManager: new Y.UndoManager(text) }),
      caretLabels,
    ];
  }

  #tellPeople(): void {
    const states = [...this.#awareness.getStates().values()];
    const people = states.map((state) => state["user"] as Person | undefined).filter((person) => person !== undefined);
    this.#options.onPeople(people.toSorted((a, b) => a.name.localeCompare(b.name)));
  }
}
