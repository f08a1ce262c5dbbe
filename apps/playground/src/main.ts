/**
 * The page's entry point. It reads the document name and an optional peer name from the URL, waits for the peers, and
 * opens the playground.
 */
import "@fontsource-variable/instrument-sans/wght.css";
import "@yarrow/ui/tokens.css";
import "@yarrow/ui/base.css";
import "@yarrow/ui/fingerprint.css";
import "./styles/page.css";
import "./styles/topology.css";
import "./styles/agreement.css";
import "./styles/panel.css";
import "./styles/editor.css";
import { byId } from "@yarrow/ui/element";
import { fetchPasses, fetchPeers, type PeerAddress } from "./peers-api.ts";
import { Playground } from "./playground.ts";
import { startTheme } from "@yarrow/ui/theme";

const DEFAULT_DOCUMENT = "welcome";
const RETRY_MS = 1_000;

const asked = new URLSearchParams(location.search);
const name = asked.get("document") || DEFAULT_DOCUMENT;
document.title = `${name} · Yarrow playground`;
byId("document-name").setAttribute("value", name);
startTheme(byId("theme-choice"));

// A browser removes these from a URL's path, even if they are percent-encoded, so the peer would never see the name.
if (name === "." || name === "..") {
  byId("notice").textContent = `A browser cannot open a document named “${name}”. Choose another name.`;
} else {
  const peers = await waitForPeers();
  new Playground(name, { peers, passes: await fetchPasses() }, asked.get("peer") ?? undefined).follow();
}

/** Retries, because the page may be opened before the demo is ready. */
async function waitForPeers(): Promise<readonly PeerAddress[]> {
  const notice = byId("notice");
  for (;;) {
    const peers: readonly PeerAddress[] = await fetchPeers().catch(() => []);
    notice.textContent = peers.length > 0 ? "" : "Waiting for the demo process…";
    if (peers.length > 0) return peers;
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}
