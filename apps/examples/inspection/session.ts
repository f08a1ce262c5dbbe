/** The inspector's Yarrow client, and requests to the site. */
import { connect } from "@yarrow/client";
import { createFetch } from "@yarrow/client/extras";
import { useCollection } from "@yarrow/client/react";
import type { UseCheckedCollection } from "@yarrow/client/react";
import { useEffect, useState } from "react";
import type * as z from "zod";
import { PREFIX, schema } from "./equipment.ts";
import type { Equipment } from "./equipment.ts";

const POLL_MS = 2_000;
const OFFLINE = "This needs a connection. Try again when you are online.";

/** It is empty until an inspector has signed in. */
export const user = localStorage.getItem("user") ?? "";

const tokenOf = (name: string, code: string): string => String(new URLSearchParams({ code, user: name }));

/** It connects only when the page opens the collection. */
export const client = connect({
  peers: [location.origin],
  token: tokenOf(user, localStorage.getItem("code") ?? ""),
  offline: user || undefined,
});
const api = createFetch(client, { prefix: PREFIX });

/** Stores the code only after the site has accepted it, so that a wrong one never replaces the right one. */
export async function signIn(name: string, code: string): Promise<void> {
  const response = await fetch("/link", { headers: { authorization: `Bearer ${tokenOf(name, code)}` } }).catch(offline);
  if (!response.ok) throw new Error(response.status === 401 ? "The access code is wrong." : OFFLINE);
  localStorage.setItem("code", code);
  localStorage.setItem("user", name);
  location.reload();
}

/** All components share one collection. */
export function useEquipment(): UseCheckedCollection<z.input<typeof schema>, Equipment> {
  return useCollection(client, PREFIX, { schema });
}

/** Rejects with a message for the user. `messages` replaces the peer's own for some statuses. */
export async function call<Result>(
  method: string,
  path: string,
  messages: Record<number, string> = {},
): Promise<Result> {
  const response = await api(path, { method }).catch(offline);
  if (response.ok) return (await response.json()) as Result;
  const { error } = (await response.json().catch(() => ({}))) as { error?: string };
  throw new Error(messages[response.status] ?? error ?? `The request failed with status ${response.status}.`);
}

/** The site's latest answer. It stays while the device is offline, until a reload. A new `round` asks at once. */
export function usePolling<Result>(path: string, initial: Result, round = 0): Result {
  const [result, setResult] = useState(initial);
  useEffect(() => {
    let isCurrent = true;
    const poll = async (): Promise<void> => {
      // The header already says whether the device is offline.
      const answer = await call<Result>("GET", path).catch(() => undefined);
      if (!isCurrent) return;
      if (answer) setResult(answer);
      timer = setTimeout(poll, POLL_MS);
    };
    let timer = setTimeout(poll);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [path, round]);
  return result;
}

function offline(cause: unknown): never {
  throw new Error(OFFLINE, { cause });
}
