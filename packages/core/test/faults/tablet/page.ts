/** The application in each tab. `yarrow` has the exports of one release of the client. */

/** Functions of the test. `claim` takes the id of a tab, its own work, and the items that its outbox lists. */
declare const fetchToken: () => Promise<string>;
declare const claim: (tab: number, words: string[], items: object[]) => Promise<void>;

export function startPage(yarrow, { id, peers }) {
  const client = yarrow.connect({ peers, offline: "ann", token: () => fetchToken() });
  const box = yarrow.outbox(client);
  const opened = new Map();
  const words = [];
  const hold = (key, open) => opened.get(key) ?? opened.set(key, open()).get(key);
  const note = (name) => hold(name, () => client.open(name));
  const jobs = () => hold("jobs/", () => yarrow.collection(client, "jobs/"));
  const report = () => {
    const { saved, loaded, items } = box.state;
    const listed = saved ? [] : items.map(({ kind, name, error }) => ({ kind, name, code: error?.code }));
    if (saved || loaded) void claim(id, [...words], listed);
  };
  box.subscribe(report);
  const did = (word) => {
    words.push(word);
    // `saved` must turn false at once, but a list that is not empty may follow in a microtask.
    if (box.state.saved) report();
    else queueMicrotask(report);
  };

  // Each kind of work resolves once it is stored on the device.
  return {
    async document({ name, word }) {
      const document = note(name);
      document.doc.getText("body").insert(0, word);
      did(word);
      await when(document, ({ storage }) => storage === "ready");
      await earlierWrites();
    },
    record: ({ name, word }) =>
      jobs()
        .patch(name, { checks: { [word]: true } })
        .then(() => did(word)),
    async deletion({ name, word }) {
      await when(jobs(), ({ records }) => records.some((record) => record.name === name));
      await jobs().delete(name);
      did(word);
    },
    async file({ name, word, repeats }) {
      yarrow.addFile(client, name, new File([word.repeat(repeats)], word, { type: "image/jpeg" }));
      did(word);
      await when(yarrow.uploads(client), ({ pending }) => pending.every(({ stored }) => stored));
    },
    /** Resolves when everything is loaded and saved. */
    async openAll(names) {
      for (const one of [jobs(), ...names.map(note)]) await when(one, ({ loaded, saved }) => loaded && saved);
      await yarrow.uploads(client).saved();
      await earlierWrites();
    },
    closeAll() {
      for (const one of opened.values()) one.close();
      opened.clear();
    },
    saved: () => box.saved(),
    state: () => JSON.stringify(box.state, (_key, value) => (value instanceof Error ? value.message : value)),
  };
}

function when(store, condition) {
  return new Promise<void>((resolve) => {
    const check = () => {
      if (!condition(store.state)) return;
      stop();
      resolve();
    };
    const stop = store.subscribe(check);
    check();
  });
}

/** A document does not say when an edit is stored, but IndexedDB runs a read only after all earlier writes. */
async function earlierWrites() {
  for (const { name } of await indexedDB.databases()) {
    await new Promise((resolve) => {
      const request = indexedDB.open(name);
      request.onupgradeneeded = () => request.transaction.abort();
      request.onerror = (event) => resolve(event.preventDefault());
      request.onsuccess = () => {
        const stores = [...request.result.objectStoreNames];
        const transaction = request.result.transaction(stores);
        transaction.objectStore(stores[0]).count();
        transaction.oncomplete = resolve;
        request.result.close();
      };
    });
  }
}
