/** Sends HTTP requests to the site `office`. */
import { readFileSync } from "node:fs";
import { jsonLines } from "./observe.mjs";

export const asText = (body) => ({ body, type: "text/plain" });
export const asPatch = (body) => ({ body, type: "application/merge-patch+json" });

/** `route` is written as in the reference, such as `GET /documents/{name}`. The operator calls by default. */
export async function requestTo(peer, route, { name, ...query } = {}, { body, type, headers, as } = {}) {
  const [method, path] = route.replace("{name}", name).split(" ");
  const isJson = body !== undefined && typeof body !== "string" && !(body instanceof Uint8Array);
  const token = as ?? readFileSync("office/admin.token", "utf8").trim();
  const response = await fetch(
    `${as === undefined ? peer.adminUrl : peer.url.replace("ws", "http")}${path}?${new URLSearchParams(query)}`,
    {
      method,
      body: isJson ? JSON.stringify(body) : body,
      headers: {
        ...(token && { authorization: `Bearer ${token}` }),
        ...(body !== undefined && {
          "content-type": type ?? (isJson ? "application/json" : "application/octet-stream"),
        }),
        ...headers,
      },
    },
  );
  const [text, kind] = [await response.text(), response.headers.get("content-type") ?? ""];
  const parsed = /ndjson/.test(kind) ? jsonLines(text) : /json/.test(kind) && text ? JSON.parse(text) : text;
  return { status: response.status, headers: Object.fromEntries(response.headers), body: parsed };
}
