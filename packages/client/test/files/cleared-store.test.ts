/** What the uploads report between a clearing of the offline store and its repair. */
import { randomUUID } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { read, startWithDocument } from "@yarrow/core/test/features/files/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { addFile, uploads } from "../../src/files.ts";
import { browserStorage } from "../../src/storage/indexed-db.ts";
import { Wire, startClient } from "../clients.ts";

useIndexedDb();

/** The browser's storage, whose database of files can delay its next connection and the answer to a write. */
class DelayedStorage {
  opening: Promise<void> | undefined;
  answer: Promise<void> | undefined;
  commits = 0;
  readonly backEnd = { ...browserStorage, open: (name, ...rest) => this.#open(name, rest) };
  #files;

  clear(): Promise<void> {
    return browserStorage.delete(this.#files.name);
  }

  loseConnection(): void {
    this.#files.lost();
  }

  async #open(name, [schema, lost, mayCreate]) {
    if (!name.endsWith("\0files")) return browserStorage.open(name, schema, lost, mayCreate);
    await this.opening;
    this.#files = { name, lost };
    const database = await browserStorage.open(name, schema, lost, mayCreate);
    const transact = async (names, mode, task) => {
      const result = await database.transact(names, mode, task);
      if (mode === "readonly") return result;
      this.commits++;
      await this.answer;
      return result;
    };
    return { ...database, transact };
  }
}

async function startOffline() {
  const { peer } = await startWithDocument({ authorize: () => ({ user: "ann", access: "write" }) });
  const wire = await Wire.to(peer);
  wire.cut();
  const options = { peers: [wire.url], token: "ann", offline: randomUUID() };
  const visit = () => {
    const storage = new DelayedStorage();
    const client = startClient({ ...options, storage: storage.backEnd });
    return { client, storage, isStored: () => uploads(client).state.pending[0]?.stored };
  };
  const sendInNextVisit = async (id) => {
    wire.mode = "up";
    await uploads(visit().client).saved();
    return String(await read(peer, "a", id));
  };
  return { visit, sendInNextVisit };
}

it("[WEB122] after a clearing, a file is not `stored` until it has been written again", async () => {
  const { visit, sendInNextVisit } = await startOffline();
  const { client, storage, isStored } = visit();
  const id = addFile(client, "a", new Blob(["photo"]));
  await until(isStored);

  const opening = Promise.withResolvers<void>();
  storage.opening = opening.promise;
  await storage.clear();
  expect(isStored()).toBe(false);

  opening.resolve();
  await until(isStored);
  client.close();
  expect(await sendInNextVisit(id)).toBe("photo");
});

it("[WEB122] a write whose answer comes after a clearing does not make its file `stored`", async () => {
  const { visit, sendInNextVisit } = await startOffline();
  const { client, storage, isStored } = visit();
  const answer = Promise.withResolvers<void>();
  storage.answer = answer.promise;
  const id = addFile(client, "a", new Blob(["photo"]));
  await until(() => storage.commits > 0);

  const opening = Promise.withResolvers<void>();
  storage.opening = opening.promise;
  await storage.clear();
  answer.resolve();
  await nextTurn();
  expect(isStored()).toBe(false);

  opening.resolve();
  await until(isStored);
  client.close();
  expect(await sendInNextVisit(id)).toBe("photo");
});

it("[WEB102] a file of an earlier visit is `stored` again when a new connection finds it", async () => {
  const { visit, sendInNextVisit } = await startOffline();
  const earlier = visit();
  const id = addFile(earlier.client, "a", new Blob(["photo"]));
  await until(earlier.isStored);
  earlier.client.close();
  const { client, storage, isStored } = visit();
  await until(isStored);

  const opening = Promise.withResolvers<void>();
  storage.opening = opening.promise;
  storage.loseConnection();
  await nextTurn();
  expect(isStored()).toBe(false);

  opening.resolve();
  await until(isStored);
  client.close();
  expect(await sendInNextVisit(id)).toBe("photo");
});
