/** A proxy that answers 404 in the peer's place, as Apache httpd does to an encoded slash. */
import { expect, it } from "vitest";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { startClient } from "../clients.ts";
import { serve } from "../site.ts";

it("[WEB1202] the errors of a document and of files name a proxy's 404", async () => {
  const client = startClient({ peers: [await serve({})] });
  const note = client.open("notes/1");
  addFile(client, "notes/1", new Blob(["photo"]));
  const error = { code: "unavailable", message: expect.stringMatching(/404 from a server that is not a peer.*%2F/) };
  await expect.poll(() => note.state).toMatchObject({ connection: "offline", error });
  await expect.poll(() => uploads(client).state.pending).toMatchObject([{ error }]);
  await expect(fileUrl(client, "notes/1", "other")).rejects.toMatchObject(error);
});
