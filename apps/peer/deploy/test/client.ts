/**
 * A stock y-websocket client, which the tests run inside their network namespaces.
 *
 * `node client.ts URL NAME TOKEN LINE` appends the line, and exits once a second connection has received it.
 * `node client.ts URL NAME TOKEN` prints the text. Both print the close code instead if the peer rejects the token.
 */
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

const [url, name, token, line] = process.argv.slice(2);

const text = await open();
if (line === undefined) finish(text.toJSON());
const echo = await open();
echo.observe(() => echo.toJSON().includes(line) && finish("written"));
text.insert(text.length, line);

function open(): Promise<Y.Text> {
  const doc = new Y.Doc();
  const options = { params: token === "" ? {} : { token }, disableBc: true };
  const provider = new WebsocketProvider(url, encodeURIComponent(name), doc, options);
  provider.on("connection-close", (event) => event?.code === 4401 && finish("closed with 4401"));
  return new Promise((resolve) => provider.once("sync", () => resolve(doc.getText("text"))));
}

function finish(result: string): never {
  console.log(result);
  process.exit(0);
}
