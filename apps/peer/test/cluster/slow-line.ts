/** A loopback proxy with a fixed rate in each direction, which lasts until it is cut or the test ends. */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { pipeline, Transform } from "node:stream";
import { onTestFinished } from "vitest";

export async function startSlowLine(url, bytesPerSecond) {
  const sockets = new Set();
  const throttle = () =>
    new Transform({
      transform: (chunk, _, done) => void setTimeout(done, (1_000 * chunk.length) / bytesPerSecond, null, chunk),
    });
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: "127.0.0.1", port: Number(new URL(url).port), noDelay: true });
    sockets.add(near).add(far);
    pipeline(near, throttle(), far, () => undefined);
    pipeline(far, throttle(), near, () => undefined);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const cut = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(cut);
  return { url: `ws://127.0.0.1:${server.address().port}`, cut };
}
