/** A store that speaks S3 on loopback, as far as a place needs it, and fails as it is told. */
import { createHash } from "node:crypto";
import http from "node:http";
import { onTestFinished } from "vitest";

const PAGE = 3;
const ORDERS = { keys: (key) => key, folders: (key) => key.replace(/\/$/, "") };

/** Lists the last key first, and so puts a listing that starts after an early key at its end. */
export const backwards = (key) => `${[...key].map((letter) => 999 - letter.charCodeAt(0)).join("")}~`;

/**
 * `order`: how it sorts what it lists, "keys" or "folders" (see list-folders.ts), or by a function of each key. `listings`: the kinds
 * that it knows. `ranges`: whether it knows them. `failures`: handlers for the next requests, each of which gets one; the last of them
 * answers all that follow when `isLasting` is set.
 */
export async function startS3Double({ order = "keys", listings = [1, 2], ranges = true } = {}) {
  const objects = new Map();
  const double = { objects, requests: [], failures: [], isLasting: false, endpoint: "" };
  const server = http.createServer((request, response) => {
    const chunks = [];
    request.on("data", (chunk) => chunks.push(chunk));
    request.on("end", () => {
      const url = new URL(request.url, "http://double");
      const asked = { method: request.method, url, headers: request.headers, body: Buffer.concat(chunks) };
      double.requests.push(asked);
      const fail = double.isLasting ? double.failures[0] : double.failures.shift();
      if (fail !== undefined && fail(response, asked) !== "go on") return;
      answer(asked, response);
    });
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  double.endpoint = `http://127.0.0.1:${server.address().port}`;
  return double;

  function answer({ method, url, headers, body }, response) {
    const [, bucket, ...rest] = url.pathname.split("/");
    const key = rest.join("/");
    if (!headers.authorization?.startsWith("AWS4-HMAC-SHA256 Credential="))
      return refuse(response, 403, "AccessDenied");
    if (bucket !== "bucket") return refuse(response, 404, "NoSuchBucket");
    if (key === "") return list(url.searchParams, response);
    if (method === "PUT") {
      const sha256 = createHash("sha256").update(body).digest("hex");
      if (headers["x-amz-content-sha256"] !== sha256) return refuse(response, 400, "XAmzContentSHA256Mismatch");
      // As a bucket with Object Lock does.
      const md5 = createHash("md5").update(body).digest("base64");
      if (headers["content-md5"] !== md5) return refuse(response, 400, "InvalidRequest");
      objects.set(key, { body, sha256: headers["x-amz-meta-sha256"] });
      return response.writeHead(200).end();
    }
    const found = objects.get(key);
    if (method === "DELETE") return (void objects.delete(key), response.writeHead(204).end());
    if (found === undefined) return refuse(response, 404, "NoSuchKey");
    const [, first, last] = /^bytes=(\d*)-(\d*)$/.exec((ranges && headers.range) || "") ?? [];
    const size = found.body.length;
    const named = { "x-amz-meta-sha256": found.sha256 };
    if (first === undefined) return response.writeHead(200, { ...named, "content-length": size }).end(found.body);
    const from = first === "" ? Math.max(0, size - Number(last)) : Number(first);
    const to = first === "" || last === "" ? size : Math.min(size, Number(last) + 1);
    if (from >= size) return refuse(response, 416, "InvalidRange");
    const range = { "content-range": `bytes ${from}-${to - 1}/${size}`, "content-length": to - from };
    response.writeHead(206, { ...named, ...range }).end(found.body.subarray(from, to));
  }

  function list(query, response) {
    const kind = query.get("list-type") === "2" ? 2 : 1;
    if (!listings.includes(kind)) return refuse(response, 501, "NotImplemented");
    const prefix = query.get("prefix") ?? "";
    const after = query.get(
      kind === 1 ? "marker" : query.has("continuation-token") ? "continuation-token" : "start-after",
    );
    const entries = new Map();
    for (const [key, { body }] of objects) {
      if (!key.startsWith(prefix)) continue;
      const [name, ...below] = key.slice(prefix.length).split("/");
      entries.set(prefix + name + (below.length > 0 ? "/" : ""), body.length);
    }
    const storage = ORDERS[order] ?? order;
    const sorted = [...entries.keys()].sort((a, b) => (storage(a) < storage(b) ? -1 : 1));
    const rest = sorted.filter((key) => after === null || storage(key) > storage(after));
    const page = rest.slice(0, PAGE);
    const next = kind === 1 ? "NextMarker" : "NextContinuationToken";
    const xml = page.map((key) =>
      key.endsWith("/")
        ? `<CommonPrefixes><Prefix>${key}</Prefix></CommonPrefixes>`
        : `<Contents><Key>${key}</Key><Size>${entries.get(key)}</Size></Contents>`,
    );
    const more = rest.length > PAGE ? `<IsTruncated>true</IsTruncated><${next}>${page.at(-1)}</${next}>` : "";
    response.end(`<ListBucketResult xmlns="s3"><Prefix>${prefix}</Prefix>${more}${xml.join("")}</ListBucketResult>`);
  }
}

export function refuse(response, status, code, headers = {}, more = "") {
  response.writeHead(status, headers);
  response.end(`<?xml version="1.0"?><Error><Code>${code}</Code><Message>as &lt;told&gt;</Message>${more}</Error>`);
}
