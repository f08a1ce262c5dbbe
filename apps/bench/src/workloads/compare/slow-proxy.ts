/** A TCP proxy with a fixed bandwidth in each direction. */
import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";
import { Transform } from "node:stream";
import { clockMs } from "../../clients/keystrokes.ts";

export interface SlowProxy extends AsyncDisposable {
  readonly url: string;
  /** Breaks all connections and refuses new ones. */
  cut(): void;
  /** Accepts connections again, and resolves to the time of the first one. */
  heal(): Promise<number>;
}

export async function startSlowProxy({ hostname, port }: URL, bytesPerSecond: number): Promise<SlowProxy> {
  const sockets = new Set<Socket>();
  let isCut = false;
  const server = createServer((client) => {
    if (isCut) return void client.destroy();
    const ends = [client, connect(Number(port), hostname)] as const;
    for (const [from, to] of [ends, ends.toReversed()]) {
      sockets.add(
        from
          .setNoDelay()
          .on("error", () => {})
          .on("close", () => to.destroy()),
      );
      from.pipe(throttle(bytesPerSecond)).pipe(to);
    }
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const cut = (): void => {
    isCut = true;
    for (const socket of sockets) socket.destroy();
  };
  return {
    url: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`,
    cut,
    heal: () => ((isCut = false), once(server, "connection").then(clockMs)),
    [Symbol.asyncDispose]: async () => (cut(), void server.close()),
  };
}

function throttle(bytesPerSecond: number): Transform {
  let freeAt = 0;
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      // Timers fire late, so a few milliseconds of unused time carry over.
      freeAt = Math.max(freeAt, performance.now() - 5) + (1_000 * chunk.length) / bytesPerSecond;
      setTimeout(() => done(null, chunk), Math.max(0, freeAt - performance.now()));
    },
  });
}
