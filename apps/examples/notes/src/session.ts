/** Login, logout, and the Yarrow client of the current user. */
import { connect } from "@yarrow/client";
import type { Client, ClientError, Deletion, DocumentList } from "@yarrow/client";
import { createFetch } from "@yarrow/client/extras";
import type { PeerFetch } from "@yarrow/client/extras";
import { uploads } from "@yarrow/client/files";
import type { Uploads } from "@yarrow/client/files";
import { createContext, use } from "react";
import * as Y from "yjs";
import { PREFIX, recoveredName } from "./names.ts";
import { json, succeeded } from "./requests.ts";

export interface Session {
  readonly user: string;
  readonly peers: readonly string[];
  readonly client: Client;
  readonly api: PeerFetch;
  readonly list: DocumentList;
  readonly uploads: Uploads;
}

/** The user's name and the peers' URLs are kept in localStorage, so that the page can start offline. Tokens are not. */
const ACCOUNT = "notes-account";

/** This tab still has to end the session after the client's logout. */
let isLoggingOut = false;

export const SessionContext = createContext<Session | undefined>(undefined);

export function useSession(): Session {
  return use(SessionContext)!;
}

export function resumeSession(): Session | undefined {
  const account = localStorage.getItem(ACCOUNT);
  if (account === null) return undefined;
  const { user, peers } = JSON.parse(account) as Pick<Session, "user" | "peers">;
  const client = connect({
    peers,
    token: async () => (await callBackend("token", { user })).text(),
    offline: user,
  });
  client.on("logout", () => isLoggingOut || location.replace("/"));
  client.on("deleted", (deletion) => recover(client, deletion.name, deletion));
  return { user, peers, client, api: createFetch(client), list: client.list(PREFIX), uploads: uploads(client) };
}

/** A peer normally keeps the unsaved edits of a deleted note as a conflict. If it could not, they go into a new note. */
function recover(client: Client, name: string, { doc, unsaved, kept }: Deletion): void {
  if (!unsaved || kept) return;
  const note = client.open(recoveredName(name));
  Y.applyUpdate(note.doc, Y.encodeStateAsUpdate(doc));
  note.close();
}

export async function logIn(user: string, password: string): Promise<void> {
  localStorage.setItem(ACCOUNT, await (await callBackend("login", { user, password })).text());
}

/** Sends the last edits, which needs the session, and then ends that. Unsent edits stay for the user's next login. */
export async function logOut({ client }: Session): Promise<void> {
  isLoggingOut = true;
  // The other tabs reload after the logout, and must not connect again.
  localStorage.removeItem(ACCOUNT);
  await client.logout().catch((error: ClientError) => {
    if (error.code !== "unsaved") throw error;
    alert("Some edits could not be sent. They stay on this device until you sign in here again.");
  });
  await callBackend("logout", {});
  location.replace("/");
}

export function callBackend(route: string, body: object): Promise<Response> {
  return succeeded(fetch(`/api/${route}`, json(body)));
}
