/** The guides' pieces for stock providers, run as they stand there, by pages that are loaded anew when they ask for it. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { Server } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterEach, describe, expect, it, onTestFinished } from "vitest";
import * as indexeddb from "y-indexeddb";
import * as Y from "yjs";
import type { Peer } from "../../src/api/peer.ts";
import { rootsEqual, startLine, startPeer, until } from "../peers.ts";
import { RELEASES } from "../stock-client.ts";
import type { Release } from "../stock-client.ts";
import { useIndexedDb } from "../indexed-db.ts";

useIndexedDb();

const MANUAL = ["browser-clients.md", "editors.md"]
  .map((guide) => readFileSync(join(import.meta.dirname, "../../../../docs/guides", guide), "utf8"))
  .join("\n");

/** Runs a piece with what its imports and the text before it provide; resolves to what it names. */
function runPiece(section: string, piece: number, given: object, result: string): Promise<unknown> {
  const pieces = MANUAL.slice(MANUAL.indexOf(`## ${section}\n`)).split(/```js\n|```\n/);
  const code = `return (async () => {\n${pieces[piece * 2 - 1]?.replace(/^import .*$/gm, "")}\nreturn ${result};\n})();`;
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

/** A tab that runs the guide's code for offline copies. */
function offlineTab(release: Release, { url }: Peer, name: string, offerToKeep: (doc: Y.Doc) => Promise<void>): Tab {
  return new Tab((reload) => {
    const page = { peer: url, name, offerToKeep, location: { reload } };
    const given = { Y, ...indexeddb, WebsocketProvider: RELEASES[release], ...page };
    return runPiece("Offline copies", 1, given, "{ doc, provider }");
  });
}

/** Opens a document's offline copy without a provider, and returns its text after `change`. */
async function offlineText(name: string, change: (text: Y.Text) => void = () => {}): Promise<string> {
  const doc = new Y.Doc();
  const copy = new indexeddb.IndexeddbPersistence(name, doc);
  await copy.whenSynced;
  change(doc.getText("body"));
  await copy.destroy();
  return doc.getText("body").toJSON();
}

describe.each(Object.keys(RELEASES) as Release[])("a page with y-websocket %s", (release) => {
  it("[HND1] keeps its offline copy of a deleted document until the user has taken the unsaved text", async () => {
    let access: "read" | "write" = "write";
    const peer = await startPeer({ authorize: () => ({ user: "ann", access }) });
    const name = `unsaved/${release}`;
    const offered: string[] = [];
    const dialog = Promise.withResolvers<void>();
    const tab = offlineTab(release, peer, name, (doc) => {
      offered.push(doc.getText("body").toJSON());
      return dialog.promise;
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
    const open = (peer: Peer): Tab => offlineTab(release, peer, name, async (doc) => void offered.push(doc));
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
