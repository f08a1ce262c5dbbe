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

/** It is kept in localStorage, so that the page can start offline. Tokens are not. */
interface Account extends Pick<Session, "user" | "peers"> {
  /** The backend accepts its cookie only together with this key, so deleting the key ends the session, also offline. */
  readonly key: string;
}

const ACCOUNT = "notes-account";

/** The account that this tab is logging out, until its last edits have been sent. */
let leaving: Account | undefined;

export const SessionContext = createContext<Session | undefined>(undefined);

export function useSession(): Session {
  return use(SessionContext)!;
}

export function resumeSession(): Session | undefined {
  const account = storedAccount();
  if (account === undefined) return undefined;
  const { user, peers } = account;
  const client = connect({
    peers,
    token: async () => (await callBackend("token", { user })).text(),
    offline: user,
  });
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

/** Ends the session whatever fails. Resolves to a message for the user if anything stays on the device. */
export async function logOut({ client }: Session): Promise<string | undefined> {
  leaving = storedAccount();
  // This comes first, so that the session has ended even if the user closes the tab now.
  localStorage.removeItem(ACCOUNT);
  try {
    await client.logout();
    return undefined;
  } catch (error) {
    return (error as ClientError).code === "unsaved"
      ? "Some edits could not be sent. Sign in again in this browser to send the edits that it has stored."
      : "Your notes could not be removed from this device. Sign in and out again to remove them.";
  } finally {
    leaving = undefined;
    navigator.sendBeacon("/api/logout");
  }
}

/** Listens for the end of the session, also in another tab. The client's own event comes up to ten seconds later. */
export function onLogout({ client, user }: Session, listener: () => void): void {
  client.on("logout", listener);
  addEventListener("storage", ({ key }) => {
    if (key === ACCOUNT && storedAccount()?.user !== user) listener();
  });
}

export function callBackend(route: string, body: object): Promise<Response> {
  const key = (leaving ?? storedAccount())?.key;
  return succeeded(fetch(`/api/${route}`, json({ key, ...body })));
}

function storedAccount(): Account | undefined {
  const account = localStorage.getItem(ACCOUNT);
  return account === null ? undefined : (JSON.parse(account) as Account);
}
