/** Webhooks and consumer groups. */
export { checkWebhook } from "./consumer-options.ts";
export type { WebhookSettings } from "./consumer-options.ts";
export { Consumers } from "./consumers.ts";
export { shortHash } from "./event.ts";
