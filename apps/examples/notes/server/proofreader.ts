/**
 * A backend job that streams corrections into a draft of a note, while users keep typing in the note. The draft is made
 * from a saved version, and is named after it. The text comes from `scripted-model.ts`, not from a language model.
 */
import type { PeerFetch } from "@yarrow/client/extras";
import { askModel } from "./scripted-model.ts";

export const PROOFREADER = "Proofreader";

export interface Draft {
  readonly version: string;
  /** The name of the draft's document. */
  readonly draft: string;
}

/** The states of the note just before and after a write. */
export interface Bases {
  readonly baseBefore: string;
  readonly baseAfter: string;
}

const draftOf = (version: string): string => `drafts/${version}`;

export async function createDraft(api: PeerFetch, name: string, user: string): Promise<Draft> {
  const label = `Before proofreading for ${user}`;
  // A user who leaves the page abandons their draft, and a note can have only 100 versions.
  const listed = await succeeded(api(pathOf("versions", name)));
  const { versions } = (await listed.json()) as { versions: { id: string; label: string; by: string | null }[] };
  for (const old of versions) if (old.label === label && old.by === PROOFREADER) await discardDraft(api, name, old.id);

  const saved = await send(api, "POST", pathOf("versions", name), JSON.stringify({ label }));
  const { id: version } = (await saved.json()) as { id: string };
  const draft = draftOf(version);
  const content = await read(api, pathOf("past", name, { version, format: "prosemirror" }));
  await send(api, "PUT", pathOf("documents", draft, { format: "prosemirror", check: "false" }), content);
  return { version, draft };
}

/** Resolves to the list of corrections when the last one is in the draft. */
export async function proofread(api: PeerFetch, version: string): Promise<readonly string[]> {
  const draft = draftOf(version);
  const { corrections, suggestions } = askModel(await read(api, pathOf("documents", draft, { format: "markdown" })));
  for (const { find, replace } of suggestions) {
    // Node's fetch sends each piece of an async iterable as it arrives. The DOM's types do not know that.
    const body = replace as unknown as BodyInit;
    const request = { method: "POST", headers: { "content-type": "text/markdown" }, body, duplex: "half" };
    await succeeded(api(pathOf("stream", draft, { find }), request));
  }
  return corrections;
}

/**
 * The result has no bases if there is nothing to undo, for example because a user has made the same corrections. The
 * draft stays, so that the page can repeat the request if the response is lost.
 */
export async function acceptDraft(api: PeerFetch, name: string, version: string): Promise<Partial<Bases>> {
  const markdown = await read(api, pathOf("documents", draftOf(version), { format: "markdown" }));
  // With the version as its base, the write makes only the draft's changes, and keeps what users have typed since.
  const path = pathOf("documents", name, { base: version });
  const { baseBefore, baseAfter } = (await (await send(api, "PUT", path, markdown, "text/markdown")).json()) as Bases;
  return { baseBefore, baseAfter };
}

export async function discardDraft(api: PeerFetch, name: string, version: string): Promise<void> {
  for (const path of [pathOf("documents", draftOf(version)), pathOf("versions", name, { version })]) {
    const response = await api(path, { method: "DELETE" });
    if (response.status !== 404) await succeeded(response);
  }
}

/** Takes back one write, and keeps what users have typed before and after it. */
export async function undoWrite(api: PeerFetch, name: string, { baseBefore, baseAfter }: Bases): Promise<void> {
  const content = await read(api, pathOf("past", name, { version: baseBefore, format: "prosemirror" }));
  await send(
    api,
    "PUT",
    pathOf("documents", name, { base: baseAfter, format: "prosemirror", check: "false" }),
    content,
  );
}

export async function succeeded(request: Response | Promise<Response>): Promise<Response> {
  const response = await request;
  if (response.ok) return response;
  const { error, words } = (await response.json()) as { error: string; words?: { current: string; written: string }[] };
  if (words === undefined) throw new Error(error);
  const pairs = words.map(({ current, written }) => `"${written}" is "${current}" in the note`);
  throw new Error(`Someone has changed the same words: ${pairs.join(", ")}. Nothing was written.`);
}

function pathOf(route: string, name: string, query: Record<string, string> = {}): string {
  return `/${route}/${encodeURIComponent(name)}?${new URLSearchParams(query)}`;
}

async function read(api: PeerFetch, path: string): Promise<string> {
  return (await succeeded(api(path))).text();
}

function send(
  api: PeerFetch,
  method: string,
  path: string,
  body: string,
  type = "application/json",
): Promise<Response> {
  return succeeded(api(path, { method, headers: { "content-type": type }, body }));
}
