/** Serves the page with today's client at `/current`, and with that of the previous release at `/previous`. */
import { once } from "node:events";
import { createServer } from "node:http";
import { build } from "esbuild";
import { previousSource } from "@yarrow/client/test/previous-release.ts";

const CURRENT = ["index", "collection", "files", "outbox"].map(
  (entry) => `export * from "@yarrow/client/src/${entry}.ts";`,
);
const PREVIOUS = [
  'import * as Y from "yjs";',
  "const bundle = {};",
  `((module, require) => {${previousSource()}})(bundle, () => Y);`,
  "export const { addFile, collection, connect, outbox, uploads } = bundle.exports;",
];

export async function serveSite() {
  const clients = { "/current": CURRENT.join("\n"), "/previous": PREVIOUS.join("\n") };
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
