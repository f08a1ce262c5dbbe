/** The webhook sender: a consumer handler that POSTs each event, signed according to Standard Webhooks. */
import type { ConsumeHandler } from "../../api/consumers.ts";
import { describeStatus, discardResponse, postSigned } from "../../base/network/signed-request.ts";
import type { SignedEndpoint } from "../../base/network/signed-request.ts";
import type { Authorities } from "../../base/network/trusted-authorities.ts";
import { WEBHOOK_RETRY_AFTER_MS_MAX } from "./consumer-limits.ts";
import { RetryAfterError } from "./retry-policy.ts";

export function createWebhookHandler(endpoint: SignedEndpoint, authorities: Authorities): ConsumeHandler {
  return async ({ id, type, changedAt: timestamp, ...data }, { signal }) => {
    const response = await postSigned(endpoint, { id, type, timestamp, data }, authorities, signal);
    // Only the status counts, so a broken body is not a failure.
    await discardResponse(response);
    if (!response.ok) throw rejectionOf(response);
  };
}

function rejectionOf({ status, headers }: Response): Error {
  const retryAfter = status === 429 || status === 503 ? (headers.get("retry-after") ?? "") : "";
  const pauseMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1_000 : Date.parse(retryAfter) - Date.now();
  if (!(pauseMs > 0)) return new Error(describeStatus(status));
  return new RetryAfterError(describeStatus(status), Math.min(pauseMs, WEBHOOK_RETRY_AFTER_MS_MAX));
}
