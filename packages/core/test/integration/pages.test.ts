/** The guides' pieces for stock providers, run as they stand there, by pages that are loaded anew when they ask for it. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { Server } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { HocuspocusProvider as Hocuspocus4 } from "@hocuspocus/provider";
import { HocuspocusProvider as Hocuspocus2 } from "hocuspocus-provider-2";
import { HocuspocusProvider as Hocuspocus3 } from "hocuspocus-provider-3";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import * as indexeddb from "y-indexeddb";
import * as Y from "yjs";
import type { Peer } from "../../src/api/peer.ts";
import { rootsEqual, startLine, startPeer, until } from "../peers.ts";
import { RELEASES } from "../stock-client.ts";
import { ProviderSocket } from "../provider-socket.ts";
import { useIndexedDb } from "../indexed-db.ts";

useIndexedDb();

const MANUAL = ["browser-clients.md", "editors.md"]
  .map((guide) => readFileSync(join(import.meta.dirname, "../../../../docs/guides", guide), "utf8"))
  .join("\n");

/** Runs a piece with what its imports and the text before it provide; resolves to what it names. */
function runPiece(section: string, piece: number | number[], given: object, result: string): Promise<unknown> {
  const pieces = MANUAL.slice(MANUAL.indexOf(`## ${section}\n`)).split(/```js\n|```\n/);
  const chosen = [piece].flat().map((number) => pieces[number * 2 - 1]?.replace(/^import .*$/gm, ""));
  const code = `return (async () => {\n${chosen.join("")}\nreturn ${result};\n})();`;
  // oxlint-disable-next-line typescript/no-implied-eval -- the code stands in our own manual
  const program = new Function(...Object.keys(given), code) as (...values: unknown[]) => Promise<unknown>;
  return program(...Object.values(given));
}

/** What a page has once it is loaded. */
interface Loaded {
  readonly doc: Y.Doc;
  readonly provider: { readonly synced: boolean; destroy(): void };
}

const tabs = new Set<Tab>();
afterEach(async () => {
  await Promise.all([...tabs].map((tab) => tab.close()));
  tabs.clear();
});

class Tab {
  readonly #load: () => Promise<Loaded>;
  #loading: Promise<Loaded> | undefined;
  #loaded: Loaded | undefined;

  constructor(load: (reload: () => void) => Promise<unknown>) {
    this.#load = () => load(() => void this.open()) as Promise<Loaded>;
    tabs.add(this);
  }

  get text(): Y.Text | undefined {
    return this.#loaded?.provider.synced === true ? this.#loaded.doc.getText("body") : undefined;
  }

  /** Loads it, as often as wanted: what was there before is gone. */
  async open(): Promise<void> {
    await this.close();
    const loading = (this.#loading = this.#load());
    const loaded = await loading;
    if (this.#loading === loading) this.#loaded = loaded;
  }

  async close(): Promise<void> {
    const loading = this.#loading;
    this.#loading = this.#loaded = undefined;
    const loaded = await loading;
    loaded?.provider.destroy();
    loaded?.doc.destroy();
  }
}

const bodyOf = async (peer: Peer, name: string): Promise<unknown> => (await peer.show(name))?.roots["body"]?.value;

/** A provider class of Hocuspocus with a socket that behaves as a browser's, and that ends with the test. */
function inPage(Provider) {
  return function (options) {
    const provider = new Provider({ ...options, WebSocketPolyfill: ProviderSocket });
    onTestFinished(() => provider.configuration.websocketProvider.destroy());
    return provider;
  };
}

/** For each provider, the guide's piece that connects it, and what that piece imports. */
const PROVIDERS = {
  ...Object.fromEntries(
    Object.entries(RELEASES).map(([release, WebsocketProvider]) => [
      `y-websocket ${release}`,
      { piece: 2, WebsocketProvider },
    ]),
  ),
  "Hocuspocus 2": { piece: 3, HocuspocusProvider: inPage(Hocuspocus2) },
  "Hocuspocus 3": { piece: 3, HocuspocusProvider: inPage(Hocuspocus3) },
  "Hocuspocus 4": { piece: 3, HocuspocusProvider: inPage(Hocuspocus4) },
};

/** A tab that runs the guide's code for close code 4404. `page` has the application's functions. */
function offlineTab(release: string, { url }: Peer, name: string, page: object): Tab {
  const { piece, ...imports } = PROVIDERS[release];
  return new Tab((reload) => {
    const defaults = { peerUrl: url, name, token: "ann", showEditor() {}, closeEditor() {}, location: { reload } };
    const given = { Y, ...indexeddb, ...imports, ...defaults, ...page };
    return runPiece("Handle a rename or deletion", [1, piece], given, "{ doc, get provider() { return provider; } }");
  });
}

/** A tab whose user types every 10 ms, until `stop` is called or the editor is closed. */
async function typingTab(release: string, peer: Peer, name: string) {
  const names: string[] = [];
  const offered: string[] = [];
  const stop = (): void => clearInterval(typing);
  const tab = offlineTab(release, peer, name, {
    showEditor: (shown: string) => names.push(shown),
    closeEditor: stop,
    offerToKeep: (doc: Y.Doc) => offered.push(doc.getText("body").toJSON()),
  });
  await tab.open();
  await until(() => tab.text !== undefined);
  const text = tab.text!;
  const typing = setInterval(() => text.insert(text.length, "x"), 10);
  onTestFinished(stop);
  await until(async () => String(await bodyOf(peer, name)).includes("x"));
  return { tab, text, names, offered, stop };
}

const authorize = ({ token }) => (token ? { user: token, access: "write" } : undefined);

/** Opens a document's offline copy without a provider, and returns its text after `change`. */
async function offlineText(name: string, change: (text: Y.Text) => void = () => {}): Promise<string> {
  const doc = new Y.Doc();
  const copy = new indexeddb.IndexeddbPersistence(name, doc);
  await copy.whenSynced;
  change(doc.getText("body"));
  await copy.destroy();
  return doc.getText("body").toJSON();
}

describe.each(["y-websocket 3.1.0", "Hocuspocus 4"])("a user who types with %s", (release) => {
  it("[HND5] loses no key in two renames, and their tabs move the offline copy", async () => {
    const peer = await startPeer({ authorize });
    const [first, second, third] = [1, 2, 3].map((number) => `renamed/${number}/${release}`);
    const pages = [await typingTab(release, peer, first), await typingTab(release, peer, first)];
    for (const [from, to] of [
      [first, second],
      [second, third],
    ]) {
      await peer.rename(from, to);
      await until(() => pages.every(({ names, tab }) => names.includes(to) && tab.text !== undefined));
    }
    for (const { stop } of pages) stop();
    const keys = pages.reduce((sum, { text: { doc } }) => sum + Y.getState(doc.store, doc.clientID), 0);
    await expect.poll(() => bodyOf(peer, third)).toBe("x".repeat(keys));
    expect(await Promise.all([first, second, third].map((name) => offlineText(name)))).toEqual([
      "",
      "",
      "x".repeat(keys),
    ]);
    expect(pages.flatMap(({ offered }) => offered)).toEqual([]);
    // Both tabs lengthen one word while they reconnect, so that word may be listed.
    expect((await peer.conflicts()).filter(({ word }) => word === undefined)).toEqual([]);
  });

  it("[HND5] follows a rename after a failed request, without the copy of an earlier document of that name", async () => {
    const peer = await startPeer({ authorize });
    const [from, to] = [`draft/${release}`, `reused/${release}`];
    await offlineText(to, (text) => text.insert(0, "unrelated"));
    const { text, names, stop } = await typingTab(release, peer, from);
    const request = vi.spyOn(globalThis, "fetch").mockRejectedValueOnce(new TypeError("fetch failed"));
    onTestFinished(() => request.mockRestore());
    await peer.rename(from, to);
    await until(() => names.includes(to));
    stop();
    await expect.poll(() => bodyOf(peer, to)).toBe("x".repeat(text.length));
    expect(await offlineText(to)).toBe("unrelated");
    expect(await offlineText(from)).toBe(text.toJSON());
  });

  it.each([
    ["is offered every key after a deletion", "delete"],
    ["keeps nothing after an erasure", "erase"],
  ])("[HND5] %s", async (_, ending) => {
    const peer = await startPeer({ authorize });
    const name = `${ending}/${release}`;
    const { tab, text, offered } = await typingTab(release, peer, name);
    await peer[ending](name);
    await until(() => tab.text?.toString() === "");
    expect(offered).toEqual(ending === "erase" ? [] : [text.toJSON()]);
    expect(await offlineText(name)).toBe("");
    expect(peer.documents()).toEqual([]);
  });
});

describe.each(Object.keys(PROVIDERS))("a page with %s", (release) => {
  it("[HND1] keeps its offline copy of a deleted document until the user has taken the unsaved text", async () => {
    let access: "read" | "write" = "write";
    const peer = await startPeer({ authorize: () => ({ user: "ann", access }) });
    const name = `unsaved/${release}`;
    const offered: string[] = [];
    const dialog = Promise.withResolvers<void>();
    const tab = offlineTab(release, peer, name, {
      offerToKeep(doc: Y.Doc) {
        offered.push(doc.getText("body").toJSON());
        return dialog.promise;
      },
    });
    await tab.open();
    await until(() => tab.text !== undefined);
    tab.text?.insert(0, "saved");
    await until(async () => (await bodyOf(peer, name)) === "saved");
    await tab.close();
    await until(() => peer.status().sessions === 0);
    await offlineText(name, (text) => text.insert(5, " and unsaved"));
    access = "read";
    await peer.delete(name);

    await tab.open();
    await expect.poll(() => offered).toEqual(["saved and unsaved"]);
    expect(await offlineText(name)).toBe("saved and unsaved");
    dialog.resolve();
    await until(() => tab.text?.toString() === "");
    expect(await offlineText(name)).toBe("");
  });

  it("[REL20] and an offline copy of a deleted document starts over, in every tab", async () => {
    const peers = (await startLine(2)) as [Peer, Peer];
    const name = `deleted/${release}`;
    const offered: Y.Doc[] = [];
    const open = (peer: Peer): Tab => offlineTab(release, peer, name, { offerToKeep: (doc) => offered.push(doc) });
    const [one, two] = [open(peers[0]), open(peers[1])];
    await Promise.all([one.open(), two.open()]);
    await until(() => one.text !== undefined && two.text !== undefined);
    one.text?.insert(0, "old");
    await until(() => two.text?.toString() === "old");
    await Promise.all([one.close(), two.close()]);
    await until(() => peers.every((peer) => peer.status().sessions === 0));
    await peers[0].delete(name);
    await until(() => rootsEqual(peers));
    await Promise.all([one.open(), two.open()]);
    // A tab may look empty before its old copy is loaded; what is typed then goes with it.
    await until(async () => {
      if (two.text?.toString() === "") two.text.insert(0, "new");
      return one.text?.toString() === "new";
    });
    expect(await bodyOf(peers[1], name)).toBe("new");
    expect(offered).toEqual([]);
  });
});

/** The service that begins documents; resolves to its address. */
async function startTemplates(peer: Peer): Promise<string> {
  const template = new Y.Doc();
  template.getText("body").insert(0, "Agenda:\n");
  const server = (await runPiece("Templates", 1, { createServer, peer, template }, "service")) as Server;
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it("[API38] the seeding service answers requests with invalid names, and keeps running", async () => {
  const peer = await startPeer();
  const service = await startTemplates(peer);
  const ask = async (path: string, method: string): Promise<number> =>
    (await fetch(`${service}/${path}`, { method })).status;
  expect(await Promise.all(["", "%E0%A4%A", "n".repeat(300)].map((path) => ask(path, "POST")))).toEqual([
    500, 500, 500,
  ]);
  expect(await ask("favicon.ico", "GET")).toBe(200);
  expect(await ask("notes%2Ftoday", "POST")).toBe(200);
  expect(peer.documents().map(({ name }) => name)).toEqual(["notes/today"]);
});

it("[API38] tabs that open a document at once have its template once, after a deletion too", async () => {
  const peer = await startPeer();
  const service = await startTemplates(peer);
  const name = "meetings/monday";
  const given = { Y, WebsocketProvider: RELEASES["3.1.0"], peer: peer.url, name, service };
  for (let life = 1; life <= 3; life++) {
    const pages = [1, 2].map(() => new Tab(() => runPiece("Templates", 2, given, "{ doc, provider }")));
    await Promise.all(pages.map((page) => page.open()));
    await until(() => pages.every((page) => page.text?.toString() === "Agenda:\n"));
    expect(await bodyOf(peer, name)).toBe("Agenda:\n");
    await Promise.all(pages.map((page) => page.close()));
    await until(() => peer.status().sessions === 0);
    await peer.delete(name);
  }
});
