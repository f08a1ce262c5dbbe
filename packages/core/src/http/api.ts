/** The entry to the HTTP API. The routes and their schemas load with the first request, because many peers get none. */
import { messageOf } from "../base/errors/error-message.ts";
import { HttpError, errorReply } from "./error-reply.ts";
import type * as Pipeline from "./respond.ts";

let pipeline: typeof Pipeline | undefined;

export function loadApi(): Promise<typeof Pipeline> {
  return import("./respond.ts");
}

/** See `respond.ts`. */
export const respond: typeof Pipeline.respond = async (request, guard, api, done) => {
  try {
    pipeline ??= await loadApi();
  } catch (error) {
    api.log({ level: "error", message: "cannot load the HTTP API", fields: { detail: messageOf(error) } });
    return errorReply(new HttpError(503, "the peer cannot load its HTTP API; see its log"));
  }
  return pipeline.respond(request, guard, api, done);
};
