/** Documents that hold one incompressible file, and sending them to a server. */
import { randomBytes } from "node:crypto";
import * as Y from "yjs";
import { openRawClient } from "../../clients/raw-client.ts";
import { within } from "../../waiting.ts";

export const UPLOAD_TIMEOUT_MS = 120_000;

export function fileOf(bytes: number): Uint8Array {
  const doc = new Y.Doc();
  doc.getMap("file").set("bytes", new Uint8Array(randomBytes(bytes)));
  return Y.encodeStateAsUpdate(doc);
}

/** Sends an update to `url`, and resolves when a reader at `readUrl` has received it. */
export async function upload(url: string, name: string, update: Uint8Array, readUrl = url): Promise<void> {
  let resolve = (): void => {};
  const arrived = new Promise<void>((done) => (resolve = done));
  const reader = await openRawClient(readUrl, name, ({ length }) => length > update.length / 2 && resolve());
  const writer = await openRawClient(url, name, () => {});
  writer.send([update]);
  await within(arrived, UPLOAD_TIMEOUT_MS, `the upload of ${name}`);
  await Promise.all([reader.close(), writer.close()]);
}
