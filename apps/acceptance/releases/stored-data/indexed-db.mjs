/** Saves all databases of the global IndexedDB as bytes, and loads them again. It knows nothing of the client's schema. */
import { Deserializer, Serializer } from "node:v8";

export async function saveIndexedDb() {
  const databases = [];
  for (const { name, version } of await indexedDB.databases()) {
    const database = await resultOf(indexedDB.open(name));
    const stores = [...database.objectStoreNames].map((one) => readStore(database.transaction(one).objectStore(one)));
    databases.push({ name, version, stores: await Promise.all(stores) });
    database.close();
  }
  // V8 reads what its earlier versions have written.
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(await mapDeep(databases, packBlob));
  return serializer.releaseBuffer();
}

export async function loadIndexedDb(bytes) {
  const deserializer = new Deserializer(bytes);
  deserializer.readHeader();
  for (const { name, version, stores } of await mapDeep(deserializer.readValue(), unpackBlob)) {
    const request = indexedDB.open(name, version);
    request.addEventListener("upgradeneeded", () => stores.forEach((store) => writeStore(request.result, store)));
    (await resultOf(request)).close();
  }
}

async function readStore(store) {
  const { name, keyPath, autoIncrement, indexNames } = store;
  if (indexNames.length > 0) throw new Error(`the store ${name} has indexes, which this module does not save`);
  const [keys, values] = await Promise.all([store.getAllKeys(), store.getAll()].map(resultOf));
  return { name, options: { keyPath, autoIncrement }, keys, values };
}

function writeStore(database, { name, options, keys, values }) {
  const store = database.createObjectStore(name, options);
  values.forEach((value, at) => store.put(value, options.keyPath === null ? keys[at] : undefined));
}

async function packBlob(value) {
  return value instanceof Blob ? { blobBytes: await value.bytes(), type: value.type, name: value.name } : value;
}

function unpackBlob(value) {
  const { blobBytes, type, name } = value ?? {};
  if (blobBytes === undefined) return value;
  return name === undefined ? new Blob([blobBytes], { type }) : new File([blobBytes], name, { type });
}

async function mapDeep(given, map) {
  const value = await map(given);
  if (Array.isArray(value) || Object.prototype.toString.call(value) === "[object Object]")
    for (const key of Object.keys(value)) value[key] = await mapDeep(value[key], map);
  return value;
}

function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.addEventListener("success", () => resolve(request.result));
    request.addEventListener("error", () => reject(request.error));
  });
}
