/** The application behind `--load-url`, `--store-url` and `--webhook`, with its table in memory. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

export interface Application extends Disposable {
  readonly url: string;
}

interface HookCall {
  readonly type: "document.load" | "document.store" | "document.delete" | "document.updated" | "document.deleted";
  readonly data: { readonly name: string; readonly revision?: string; readonly update?: string };
}

/** `contents` has the first Yjs bytes of each row. Any other name has an empty row. */
export async function startApplication(
  contents: Map<string, Uint8Array>,
  onStored: (name: string, update: Uint8Array) => void,
): Promise<Application> {
  const revisions = new Map<string, number>();

  function answer({ type, data }: HookCall, response: ServerResponse): void {
    const revision = revisions.get(data.name) ?? 0;
    if (type === "document.load") {
      const content = contents.get(data.name);
      const headers = { "content-type": "application/octet-stream", "yarrow-revision": revision };
      response.writeHead(content === undefined ? 204 : 200, headers).end(content);
    } else if (type !== "document.store") {
      if (type === "document.delete") contents.delete(data.name);
      response.writeHead(204).end();
    } else if (data.revision === String(revision)) {
      const update = Buffer.from(data.update!, "base64");
      contents.set(data.name, update);
      revisions.set(data.name, revision + 1);
      response.writeHead(204, { "yarrow-revision": revision + 1 }).end();
      onStored(data.name, update);
    } else {
      response.writeHead(409).end();
    }
  }

  const server = createServer((request, response) => {
    json(request).then(
      (call) => answer(call as HookCall, response),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
