/** Sample notes for the first run. They are written as Markdown, by several users, so that there are authors to show. */
import type { KeyObject } from "node:crypto";
import { connectAs } from "./access.ts";
import { succeeded } from "./proofreader.ts";

const DRAFT = `Everything here is stored on **two peers** and in this browser. Either peer can fail, and so can your
network.

## Things to try

- Open a private window, sign in under another name, and type in both.
- Stop a peer with \`kill -9\` in the middle of a sentence.
- Go offline, keep writing, and reload the page.
`;

const ADDITION = `- Open **History** to see who wrote what, or to restore a version.

## A job for the backend

Press **Proofread** and keep typing. You will recieve the corrections in a seperate draft, and none of your words are lost.
`;

const STEPS = [
  { user: "Cleo", title: "Reading list", markdown: "1. Local-first software\n2. Epidemic broadcast trees\n" },
  { user: "Ben", title: "Harbour office", markdown: "The ferry leaves at **7:40**. Bring the spare router.\n" },
  { user: "Ann", title: "Welcome", markdown: DRAFT, version: "First draft" },
  { user: "Ben", title: "Welcome", markdown: DRAFT + ADDITION, version: "Ready for review" },
];

export async function writeSamples(peers: readonly string[], privateKey: KeyObject): Promise<void> {
  for (const { user, title, markdown, version } of STEPS) {
    const api = connectAs(user, peers, privateKey);
    const name = encodeURIComponent(`notes/${title}`);
    const send = (method: string, path: string, type: string, body: string): Promise<Response> =>
      succeeded(api(path, { method, headers: { "content-type": type }, body }));
    await send("PUT", `/documents/${name}?overwrite=true`, "text/markdown", markdown);
    if (version) await send("POST", `/versions/${name}`, "application/json", JSON.stringify({ label: version }));
  }
}
