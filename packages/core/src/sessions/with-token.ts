/** Presents a token that arrived inside a connection to `authorize`, which reads it from a request. */
import type { AskingRequest } from "../api/auth.ts";

/** The connection's request, with `token` in place of any token that it carried. */
export function withToken<Request extends AskingRequest>(request: Request, token: string | undefined): Request {
  if (token === undefined || token === "") return request;
  const { "sec-websocket-protocol": _protocol, ...headers } = request.headers;
  const { url = "" } = request;
  const [path = ""] = url.split("?", 1);
  const query = new URLSearchParams(url.slice(path.length));
  query.delete("token");
  return Object.create(request, {
    headers: { value: { ...headers, authorization: `Bearer ${token}` } },
    url: { value: query.size === 0 ? path : `${path}?${query.toString()}` },
  }) as Request;
}
