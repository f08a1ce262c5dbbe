/** The import of Markdown files in the fault test. */
import assert from "node:assert/strict";
import { YarrowError } from "@yarrow/protocol";

const FILE = "---\ntags: [a]\n---\n\n# Imported\n";

/** A retry at any peer must find each whole file or nothing, and must not double it. It uses documents of its own. */
export function importMarkdownFile(context) {
  const imports = ["markdown", "text"].map((format) => importAs(format, context));
  return async (peer) => {
    for (const importAt of imports) await importAt(peer);
  };
}

function importAs(format, { name, user, ledger, application }) {
  const own = `${name}/file-${ledger.richText.size}`;
  ledger.richText.set(own, undefined);
  return async (peer) => {
    const headers = { ...(await application.headersOf(user)), "content-type": "text/markdown" };
    const init = { method: "PUT", headers, body: FILE };
    const response = await peer.fetch(new Request(`http://localhost/import/${own}?format=${format}`, init));
    const { outcome, code = "", error } = await response.json();
    // A site that is still fetching documents after a restore refuses the import.
    if (code === "YARROW_PEER_BUSY") return;
    if (!response.ok) throw new YarrowError(code, error);
    assert.match(outcome, /^(?:created|equal)$/);
    ledger.richText.set(own, { format, moved: format === "text" ? FILE : "# Imported\n" });
  };
}
