/**
 * Node.js version check. The entry point imports it first, because SQLite's native code would crash an older Node.js.
 * No module may import by name an export that older versions lack, or this check would never run.
 */
import { YarrowError } from "@yarrow/protocol";

if (Number.parseInt(process.versions.node, 10) < 26) {
  throw new YarrowError(
    "YARROW_NODE_UNSUPPORTED",
    `Yarrow needs Node 26 or newer, and this is Node ${process.versions.node}`,
    { hint: "Install a current Node from https://nodejs.org." },
  );
}
