/** The bridge's client for the local peer: WebSocket connections over the control socket. */
import { connectToPeer, YarrowError } from "@yarrow/core/command";
import { WebSocket } from "ws";
import { CONNECTING_MAX, FRAME_BYTES_MAX } from "./limits.ts";

export class PeerClient {
  readonly #folder: string;
  /** Queues that limit concurrent connection attempts. The socket's backlog is small, and other commands share it. */
  readonly #rows = Array.from({ length: CONNECTING_MAX }, (): Promise<unknown> => Promise.resolve());
  #asked = 0;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Resolves when the connection is open. Errors: YARROW_PEER_NOT_RUNNING and related codes; YARROW_NAME_INVALID;
   * YARROW_USAGE for any other refusal by the peer.
   */
  connect(path: string, hear: (webSocket: WebSocket) => void): Promise<WebSocket> {
    const row = this.#asked++ % CONNECTING_MAX;
    const connected = this.#rows[row]!.then(() => this.#connect(path, hear));
    this.#rows[row] = connected.catch(() => undefined);
    return connected;
  }

  async #connect(path: string, hear: (webSocket: WebSocket) => void): Promise<WebSocket> {
    const socket = await connectToPeer(this.#folder);
    const webSocket = new WebSocket(`ws://localhost${path}`, {
      createConnection: () => socket,
      perMessageDeflate: false,
      maxPayload: FRAME_BYTES_MAX,
    });
    // Attach the listeners before any message can arrive.
    hear(webSocket);
    return new Promise((resolve, reject) => {
      webSocket.once("open", () => resolve(webSocket));
      webSocket.once("error", reject);
      webSocket.once("unexpected-response", (request, response) => {
        let body = "";
        response.setEncoding("utf8").on("data", (chunk: string) => (body += chunk));
        response.once("close", () => {
          request.destroy();
          reject(new YarrowError(response.statusCode === 400 ? "YARROW_NAME_INVALID" : "YARROW_USAGE", errorIn(body)));
        });
      });
    });
  }
}

function errorIn(body: string): string {
  try {
    return (JSON.parse(body) as { readonly error: string }).error;
  } catch {
    return "the peer refused the connection without a reason; see its log";
  }
}
