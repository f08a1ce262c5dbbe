/** Uses every thread and file that a peer loads on demand. `hosts.ts` runs it in several kinds of application. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { pathToFileURL } from "node:url";

export function peerOptions() {
  const data = `data-${randomUUID()}`;
  return { data, admin: "127.0.0.1:0", archive: { url: pathToFileURL(`${data}-archive`).href } };
}

export async function useAndClose(peer) {
  try {
    const names = Array.from({ length: 20 }, (_, at) => `page${at}`);
    await Promise.all(names.map((name) => peer.write(name, `# ${name}`, { format: "markdown" })));
    for (const name of names) assert.equal((await peer.read(name, { format: "markdown" })).content.trim(), `# ${name}`);
    const { rows } = await peer.query("SELECT count(*) FROM documents", [], { timeoutMs: 60_000 });
    assert.deepEqual(rows, [[names.length]]);
    await peer.backup(`data-${randomUUID()}.backup`);
    const page = await (await fetch(`${peer.adminUrl}/console/`)).text();
    const script = /assets\/[\w-]+\.js/.exec(page) ?? assert.fail(page);
    assert.equal((await fetch(`${peer.adminUrl}/console/${script[0]}`)).status, 200);
    return "the peer works";
  } finally {
    await peer.close();
  }
}
