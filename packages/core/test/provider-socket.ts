/** The WebSocket class that tests give to Hocuspocus providers. */
import { WebSocket } from "ws";

/**
 * A provider removes its error listener when it is destroyed. If its socket is still connecting, `ws` then emits an
 * error, which without a listener is an uncaught exception. A browser's WebSocket ignores that error, as this one does.
 */
export class ProviderSocket extends WebSocket {
  constructor(url, options) {
    super(url, options);
    this.on("error", () => undefined);
  }
}
