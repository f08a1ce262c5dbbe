/** The overview that the demo prints when it is ready: addresses, and things to try. */
import { shellQuote } from "@yarrow/core/command";
import { ink } from "../terminal/paint.ts";
import { formatTable } from "../terminal/table.ts";
import { commandName } from "./command-name.ts";
import type { DemoCluster } from "./demo-cluster.ts";
import type { PlaygroundServer } from "./playground-server.ts";

/** `kept` is true if the data folder remains after the demo. */
export function formatWelcome(cluster: DemoCluster, playground: PlaygroundServer, kept: boolean): string {
  const peers = formatTable(
    [
      { title: "PEER" },
      { title: "EDITORS AND PEERS" },
      { title: "METRICS AND STATUS" },
      { title: "PID", align: "right" },
    ],
    cluster.peers.map((peer) => [ink(peer.name, "bold"), peer.url, peer.adminUrl, String(peer.pid ?? "")]),
  );
  const [first, second] = cluster.peers;
  const other = second ?? first;
  const page = playground.hasPage
    ? ink(playground.url, ["bold", "cyan"])
    : `${playground.url} (page not built: npm run build)`;
  return `
${ink("Yarrow", "bold")}: ${cluster.peers.length} peers, one set of documents, no leader

  Playground  ${page}

${indent(peers)}

  ${ink("Try", "bold")}
  1. Type into one editor and watch the others follow.
  2. Disconnect a peer, type on both sides, then reconnect it: the edits merge.
  3. Kill a peer; the others keep working:
     kill -9 ${other?.pid ?? "PID"}
  4. Watch a peer's status while you type, in a browser or in a terminal:
     ${first?.adminUrl ?? ""}/console/
     ${commandName()} status --watch --data ${shellQuote(first?.data ?? cluster.data)}
  5. Find receipt 1042 among the console's documents, and correct a price:
     ${commandName()} console --write --data ${shellQuote(first?.data ?? cluster.data)}

  Data folder ${cluster.data} (${kept ? "kept" : "removed at the end"}). ${ink("Ctrl-C stops everything.", "bold")}
`;
}

function indent(text: string): string {
  return text.replaceAll(/^(?=.)/gm, "  ");
}
