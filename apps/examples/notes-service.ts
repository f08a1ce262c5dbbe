/**
 * A REST service that embeds a peer. Its edits appear live in browsers and replicate to other peers.
 *
 *   GET  /notes          lists the notes
 *   GET  /notes/NAME     returns a note's text
 *   POST /notes/NAME     appends the body as a line and responds once it is on disk
 *   DELETE /notes/NAME   deletes the note on all peers
 *
 * Browsers edit the same notes with the stock y-websocket provider on the peer's own address.
 * Run it: `node notes-service.ts ./data 8080`
 */
import { once } from "node:events";
import { createServer } from "node:http";
import type { IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { YarrowError, createPeer } from "@yarrow/core";
import type { Peer, PeerOptions } from "@yarrow/core";

export interface NotesService extends AsyncDisposable {
  /** The URL of the REST service. */
  readonly url: string;
  /** The embedded peer. Browsers and other peers connect to its `url`. */
  readonly peer: Peer;
}

export async function startNotesService(options: PeerOptions, port = 0): Promise<NotesService> {
  // If the server cannot listen, this closes the peer and releases its data folder.
  await using starting = new AsyncDisposableStack();
  const peer = starting.use(await createPeer(options));
  const server = createServer((request, response) => {
    handle(peer, request).then(
      ({ status, body }) =>
        response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body)),
      (error: unknown) => {
        const isBadName =
          error instanceof URIError || (error instanceof YarrowError && error.code === "YARROW_NAME_INVALID");
        response.writeHead(isBadName ? 400 : 500).end(error instanceof Error ? error.message : "failed");
      },
    );
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  starting.move();
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    peer,
    [Symbol.asyncDispose]: async () => {
      await new Promise((resolve) => server.close(resolve).closeAllConnections());
      await peer.close();
    },
  };
}

async function handle(peer: Peer, request: IncomingMessage): Promise<{ status: number; body: unknown }> {
  const [, collection, ...rest] = new URL(request.url ?? "/", "http://x").pathname.split("/");
  const name = rest.map(decodeURIComponent).join("/");
  if (collection !== "notes") return { status: 404, body: { error: "not found; this service only serves /notes" } };
  if (name === "") return { status: 200, body: peer.documents().map((document) => document.name) };
  switch (request.method) {
    case "GET": {
      const note = await peer.show(name, { as: { root: "body", kind: "text" } });
      if (note?.state !== "alive") return { status: 404, body: { error: `no note ${name}` } };
      return { status: 200, body: { name, text: note.roots["body"]?.value } };
    }
    case "POST": {
      const line = await text(request);
      await using note = await peer.open(name);
      const body = note.doc.getText("body");
      body.insert(body.length, `${line}\n`);
      await note.saved();
      return { status: 201, body: { name, text: body.toString() } };
    }
    case "DELETE":
      return (await peer.delete(name))
        ? { status: 200, body: { name } }
        : { status: 404, body: { error: `no note ${name}` } };
    default:
      return { status: 405, body: { error: "GET, POST or DELETE" } };
  }
}

if (import.meta.main) {
  const [data = "./data", port = "8080"] = process.argv.slice(2);
  const service = await startNotesService({ data, listen: "127.0.0.1:4321" }, Number(port));
  console.log(`notes on ${service.url}/notes, browsers and peers on ${service.peer.url}`);
}
