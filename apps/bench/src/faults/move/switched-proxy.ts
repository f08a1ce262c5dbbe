/** A TCP proxy whose target can be switched while clients keep the same address. */
import { once } from "node:events";
import { type AddressInfo, type Server, type Socket, connect, createServer } from "node:net";

export class SwitchedProxy implements AsyncDisposable {
  private target: number;
  private readonly server: Server;
  private readonly sockets = new Set<Socket>();

  private constructor(target: number) {
    this.target = target;
    this.server = createServer((near) => this.join(near));
  }

  /** Listens on a free port and forwards to port `target`. */
  static async open(target: number): Promise<SwitchedProxy> {
    const proxy = new SwitchedProxy(target);
    proxy.server.listen(0, "127.0.0.1");
    await once(proxy.server, "listening");
    return proxy;
  }

  /** `ws://host:port`. */
  get url(): string {
    return `ws://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Switches the target and drops all connections, losing any data in transit. */
  switchTo(target: number): void {
    this.target = target;
    this.cutAll();
  }

  /** Switches the target for new connections only, as most routers do. */
  redirectTo(target: number): void {
    this.target = target;
  }

  private cutAll(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  private join(near: Socket): void {
    const far = connect({ port: this.target, host: "127.0.0.1", noDelay: true });
    near.setNoDelay(true);
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.sockets.add(socket);
      // Socket errors are handled by the close event.
      socket.on("error", () => {});
      socket.on("close", () => {
        this.sockets.delete(socket);
        other.destroy();
      });
      socket.pipe(other);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.server, "close");
    this.server.close();
    this.cutAll();
    await closed;
  }
}
