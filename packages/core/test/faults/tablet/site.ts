/** Serves the page with today's client at `/current`, and with the bundles of earlier releases at `/VERSION`. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { gunzipSync } from "node:zlib";
import { build } from "esbuild";

const released = (version) =>
  String(
    gunzipSync(
      readFileSync(new URL(import.meta.resolve(`@yarrow/acceptance/releases/daemons/${version}/client.js.gz`))),
    ),
  );
const CURRENT = ["index", "collection", "files", "outbox"].map(
  (entry) => `export * from "@yarrow/client/src/${entry}.ts";`,
);

export async function serveSite() {
  const clients = {
    "/current": CURRENT.join("\n"),
    "/0.4.0": released("0.4.0"),
    "/0.5.0": released("0.5.0"),
    "/0.6.0": released("0.6.0"),
  };
  const files = new Map();
  for (const [path, client] of Object.entries(clients)) {
    const stdin = { contents: `${client}\nexport * from "./page.ts";`, resolveDir: import.meta.dirname };
    const { outputFiles } = await build({
      stdin,
      bundle: true,
      write: false,
      format: "esm",
      conditions: ["yarrow-src"],
    });
    files.set(`${path}.js`, outputFiles[0].text);
    files.set(
      path,
      `<!doctype html><script type="module">import * as all from "${path}.js"; window.yarrow = all;</script>`,
    );
  }
  const server = createServer(({ url }, response) => {
    response.setHeader("content-type", url.endsWith(".js") ? "text/javascript" : "text/html").end(files.get(url));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { origin: `http://127.0.0.1:${server.address().port}`, close: () => server.close() };
}
