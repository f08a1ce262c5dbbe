/** Helpers for HTTP requests. The backend and the peers both report errors as JSON with a message in `error`. */

const OFFLINE = "This needs a connection. Try again when you are online.";

export class RequestError extends Error {
  readonly status: number;

  constructor(message: string, status: number) {
    super(message);
    this.status = status;
  }
}

/** Resolves to a successful response, or rejects with a message for the user. */
export async function succeeded(request: Promise<Response>): Promise<Response> {
  const response = await request.catch((cause: unknown) => {
    throw new Error(OFFLINE, { cause });
  });
  if (response.ok) return response;
  const { error } = (await response.json().catch(() => ({}))) as { error?: string };
  throw new RequestError(error ?? `The request failed with status ${response.status}.`, response.status);
}

/** A message for the user. The client's own messages about the network are written for developers. */
export function messageOf(error: unknown): string {
  const { code, message } = error as Error & { code?: unknown };
  return code === "unavailable" || code === "timeout" || code === "token" ? OFFLINE : message;
}

export async function resultOf<Result>(request: Promise<Response>): Promise<Result> {
  return (await (await succeeded(request)).json()) as Result;
}

export function json(body: object): RequestInit {
  return { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
}

/** The path of a peer's route for one document, such as `/versions/notes%2FWelcome`. */
export function pathOf(route: string, name: string, query: Record<string, string> = {}): string {
  return `/${route}/${encodeURIComponent(name)}?${new URLSearchParams(query)}`;
}
