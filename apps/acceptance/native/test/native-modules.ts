/**
 * Imitates the native half of React Native and Expo, and the globals that Hermes adds to the language. The source of the
 * function runs inside the application's context, so it can use only its argument. Bytes are copied into that context.
 */
export function installNativeModules(host) {
  const own = (bytes) => new Uint8Array(bytes);
  const emit = (name, event) => globalThis["__rctDeviceEventEmitter"].emit(name, event);
  /** A module whose other methods do nothing. */
  const quiet = (methods = {}) =>
    new Proxy({ getConstants: () => ({}), ...methods }, { get: (known, name) => known[name] ?? (() => {}) });
  let calls = 0;
  /** Native code answers in a later task. */
  const later =
    (method) =>
    (...values) =>
      (calls++, host.nextTask()).then(() => method(...values));
  /** Resolves once a task has passed without a call, so that the database has all that was written. */
  globalThis.idle = async () => {
    for (let seen; seen !== calls; await host.nextTask(), await host.nextTask()) seen = calls;
  };

  class Emitter {
    #listeners = [];
    addListener(name, listener) {
      this.#listeners.push({ name, listener });
      return { remove: () => this.removeListener(name, listener) };
    }
    removeListener(name, listener) {
      this.#listeners = this.#listeners.filter((other) => other.name !== name || other.listener !== listener);
    }
    removeAllListeners(name) {
      this.#listeners = this.#listeners.filter((other) => other.name !== name);
    }
    emit(name, event) {
      for (const other of this.#listeners) if (other.name === name) other.listener(event);
    }
  }

  /** As on Android, where React Native refuses such a request. */
  function request(url, method, headers, body, signal) {
    if (body?.length && !new host.Headers(headers).has("content-type")) throw new Error("a body has no content type");
    return host.fetch(url, { method, headers, body, signal });
  }

  function expoFetch() {
    class NativeResponse extends Emitter {
      get status() {
        return this.answer.status;
      }
      get _rawHeaders() {
        return Array.from(this.answer.headers, (header) => Array.from(header));
      }
      text() {
        return this.answer.text();
      }
      async arrayBuffer() {
        return own(await this.answer.bytes()).buffer;
      }
      async startStreaming() {
        const stream = async () => {
          for await (const part of this.answer.body ?? []) this.emit("didReceiveResponseData", own(part));
        };
        stream().then(
          () => this.emit("didComplete"),
          (error) => this.emit("didFailWithError", String(error)),
        );
      }
      cancelStreaming() {}
    }
    class NativeRequest {
      readonly #abort = new host.AbortController();
      constructor(response) {
        this.response = response;
      }
      async start(url, { method, headers }, body) {
        this.response.answer = await request(url, method, headers, body, this.#abort.signal);
      }
      cancel() {
        this.#abort.abort();
      }
    }
    return { NativeRequest, NativeResponse };
  }

  /** What React Native's own `fetch` needs. It delivers the whole answer as a Blob. */
  function networking() {
    const [blobs, aborts] = [[], []];
    async function send(id, { url, method, headers, data }) {
      const body = data.base64 === undefined ? data.string : host.fromBase64(data.base64);
      const answer = await request(url, method, headers, body, aborts[id].signal);
      emit("didReceiveNetworkResponse", [id, answer.status, Object.fromEntries(answer.headers), url]);
      blobs[id] = await answer.bytes();
      emit("didReceiveNetworkData", [id, { blobId: String(id), offset: 0, size: blobs[id].length }]);
    }
    return {
      Networking: quiet({
        sendRequest(query, started) {
          const id = aborts.push(undefined, new host.AbortController()) - 1;
          started(id);
          const end = (error) => emit("didCompleteNetworkResponse", [id, error ? String(error) : "", false]);
          send(id, query).then(end, end);
        },
        abortRequest: (id) => aborts[id].abort(),
      }),
      FileReaderModule: {
        readAsText: later(({ blobId }) => new TextDecoder().decode(blobs[blobId])),
        readAsDataURL: later(({ blobId }) => `data:;base64,${host.toBase64(blobs[blobId])}`),
      },
    };
  }

  function webSockets() {
    const sockets = new Map();
    return quiet({
      connect(url, protocols, _options, id) {
        // Both systems send the origin of the URL itself.
        const headers = { origin: /^http\w*:\/\/[^/]+/.exec(url.replace("ws", "http"))[0] };
        const socket = new host.WebSocket(url, { protocols: protocols ?? [], headers });
        sockets.set(id, Object.assign(socket, { binaryType: "arraybuffer" }));
        socket.addEventListener("open", () => emit("websocketOpen", { id, protocol: socket.protocol }));
        socket.addEventListener("message", ({ data }) =>
          emit("websocketMessage", { id, type: "binary", data: host.toBase64(data) }),
        );
        socket.addEventListener("close", ({ code, reason }) =>
          emit(code === 1006 ? "websocketFailed" : "websocketClosed", { id, code, reason, message: reason }),
        );
      },
      sendBinary: (base64, id) => sockets.get(id).send(host.fromBase64(base64)),
      close: (_code, _reason, id) => sockets.get(id).close(),
    });
  }

  function sqlite() {
    class NativeDatabase {
      constructor(path) {
        this.initSync = () => (this.database = new host.DatabaseSync(path));
        globalThis.limitPages = (count) => this.database.exec(`PRAGMA max_page_count = ${count}`);
      }
      prepareAsync = later((statement, sql) => (statement.prepared = this.database.prepare(sql)));
    }
    class NativeStatement {
      runAsync = later((_database, primitives, blobs) => {
        // iOS binds text up to its first NUL.
        const bound = Object.values({ ...primitives, ...blobs }).map((value) => value.split?.("\0")[0] ?? value);
        const rows = Array.from(this.prepared.all(...bound));
        this.columns = Object.keys(rows[0] ?? {});
        this.rows = rows.map((row) => Object.values(row).map((value) => (value?.buffer ? own(value).buffer : value)));
        return { firstRowValues: this.rows.shift() ?? [] };
      });
      getColumnNamesAsync = later(() => this.columns);
      getAllAsync = later(() => this.rows);
      finalizeAsync = later(() => {});
    }
    return {
      NativeDatabase,
      NativeStatement,
      defaultDatabaseDirectory: host.folder,
      ensureDatabasePathExistsSync() {},
    };
  }

  /** Keeps the tree of views that React commits, and passes events to them. */
  function screen() {
    let [roots, dispatch] = [[], undefined];
    const clone = (node, props, children) => ({ ...node, props: { ...node.props, ...props }, children });
    const flatten = (nodes) => nodes.flatMap((node) => [node, ...flatten(node.children)]);
    const shown = ({ props }) => props.text ?? props.source?.[0]?.uri ?? [];
    globalThis.shown = () => flatten(roots).flatMap(shown);
    globalThis.act = (text, event, detail = {}) => {
      const views = flatten(roots).filter(({ name }) => name !== "RCTText" && name !== "RCTRawText");
      const view = views.findLast((node) => flatten([node]).map(shown).includes(text) && node.props.accessible);
      dispatch(view.handle, event, { ...detail, target: view.tag });
    };
    return quiet({
      createNode: (tag, name, _root, props, handle) => ({ tag, name, props: { ...props }, handle, children: [] }),
      cloneNodeWithNewProps: (node, props) => clone(node, props, node.children),
      cloneNodeWithNewChildren: (node, children = []) => clone(node, {}, children),
      cloneNodeWithNewChildrenAndProps: (node, ...rest) => clone(node, rest.pop(), rest[0] ?? []),
      appendChild: (parent, child) => parent.children.push(child),
      createChildSet: () => [],
      appendChildToSet: (set, child) => set.push(child),
      completeRoot: (_root, set) => (roots = set),
      registerEventHandler: (handler) => (dispatch = handler),
    });
  }

  const modules = {
    ...networking(),
    WebSocketModule: webSockets(),
    AlertManager: { alertWithArgs: ({ message }) => host.fail(message) },
    DeviceInfo: {
      getConstants: () => ({ Dimensions: { window: { width: 400, height: 800, scale: 1, fontScale: 1 } } }),
    },
    ExceptionsManager: quiet({ reportException: ({ message, stack }) => host.fail(message, stack[0]) }),
    NativeMicrotasksCxx: { queueMicrotask: host.queueMicrotask },
    NativePerformanceCxx: quiet({ now: host.now, getSupportedPerformanceEntryTypes: () => [] }),
    NativeReactNativeFeatureFlagsCxx: quiet(),
    SourceCode: { getConstants: () => ({ scriptURL: "file:///main.jsbundle" }) },
  };
  class FileSystemFile {
    validatePath() {}
    bytes = later(() => own(host.photo));
    delete() {
      globalThis.isPhotoDeleted = true;
    }
  }
  const expoModules = {
    ExpoAsset: {},
    ExponentConstants: {},
    ExpoCrypto: { getRandomValues: host.getRandomValues, randomUUID: host.randomUUID },
    ExpoCryptoAES: { EncryptionKey: Emitter, SealedData: Emitter },
    ExpoFetchModule: expoFetch(),
    ExponentImagePicker: {
      requestCameraPermissionsAsync: later(() => ({ granted: true })),
      launchCameraAsync: later(() => ({ assets: [{ uri: "file:///cache/photo.jpg", mimeType: "image/jpeg" }] })),
    },
    ExpoNetwork: new Emitter(),
    ExpoSQLite: sqlite(),
    FileSystem: { FileSystemFile, FileSystemDirectory: Emitter },
  };
  Object.assign(globalThis, host.globals, {
    TextEncoder: class {
      encode(text = "") {
        return own(host.encode(text));
      }
    },
    HermesInternal: { hasPromise: () => true },
    RN$Bridgeless: true,
    RN$registerCallableModule() {},
    __turboModuleProxy: (name) => modules[name] ?? quiet(),
    nativeModuleProxy: modules,
    nativeFabricUIManager: screen(),
    nativeLoggingHook() {},
    expo: {
      EventEmitter: Emitter,
      NativeModule: Emitter,
      SharedObject: Emitter,
      SharedRef: Emitter,
      modules: expoModules,
    },
  });
}
