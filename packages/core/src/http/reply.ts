/** Responses that a route builds itself. */
import { jsonObject } from "../base/threads/packed-json.ts";

/** A response that is not JSON or has its own status code. */
export class Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array | AsyncIterable<string | Uint8Array>;

  constructor(status: number, headers: Readonly<Record<string, string>>, body: Reply["body"] = "") {
    this.status = status;
    this.headers = headers;
    this.body = body;
  }
}

/** A JSON object, in which a field that has bytes is taken as JSON already. */
export function objectReply(fields: Readonly<Record<string, unknown>>): Reply {
  return new Reply(200, { "content-type": "application/json" }, jsonObject(fields, "\n"));
}
