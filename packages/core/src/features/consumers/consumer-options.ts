/** Validates the options of `peer.consume` and of the webhook. No message contains the secret or the URL. */
import { inspect } from "node:util";
import type { ConsumeOptions, WebhookOptions } from "../../api/consumers.ts";
import { invalidConfig } from "../../base/errors/invalid-config.ts";
import { checkEndpoint } from "../../base/network/signed-request.ts";
import type { SignedEndpoint } from "../../base/network/signed-request.ts";
import { CONSUMER_RESERVATIONS_MAX } from "./consumer-limits.ts";

export type ConsumeSettings = { readonly [option in keyof ConsumeOptions]-?: NonNullable<ConsumeOptions[option]> };

export interface WebhookSettings extends ConsumeSettings, SignedEndpoint {
  readonly group: string | undefined;
}

/** The webhook's name in the status and in the name of its cursor file. */
export const WEBHOOK_GROUP = "webhook";

const OPTIONS = ["prefix", "existing", "debounceMs", "maxWaitMs", "concurrency", "timeoutMs"];
const DAY_MS = 86_400_000;

/** The group of the `store` hook. No application can choose this name. */
export const STORE_GROUP = "@store";
export const STORE_SETTINGS: ConsumeSettings = checkSettings("", { existing: true }, 60_000);

/** Errors: YARROW_CONFIG_INVALID. */
export function checkConsume(group: string, handler: unknown, options: ConsumeOptions): ConsumeSettings {
  checkGroup("the consumer group", group);
  if (group.toLowerCase() === WEBHOOK_GROUP)
    throw invalidConfig(`the group name "${group}" is reserved; choose another`);
  if (typeof handler !== "function") throw invalidConfig(`the handler must be a function, not ${inspect(handler)}`);
  checkKeys("consume", options, OPTIONS);
  return checkSettings("", options, 60_000);
}

/** Errors: YARROW_CONFIG_INVALID. */
export function checkWebhook(options: WebhookOptions): WebhookSettings {
  checkKeys("webhook", options, ["url", "secret", "group", ...OPTIONS]);
  const { url, secret, group } = options;
  const endpoint = checkEndpoint("webhook", url, secret);
  if (group !== undefined) checkGroup("the webhook group", group);
  return { ...checkSettings("webhook.", options, 15_000), ...endpoint, group };
}

function checkKeys(owner: string, options: object, known: readonly string[]): void {
  const listed = `the options are ${known.join(", ")}`;
  if (typeof options !== "object" || options === null) throw invalidConfig(`${owner} needs an object; ${listed}`);
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw invalidConfig(`${unknown} is not an option of ${owner}; ${listed}`);
}

/** A group's name becomes part of a file name. */
function checkGroup(what: string, group: string): void {
  if (typeof group === "string" && /^[\w.-]{1,64}$/.test(group)) return;
  throw invalidConfig(`${what} must be 1 to 64 letters, digits, dots, hyphens or underscores, not ${inspect(group)}`);
}

function checkSettings(path: string, options: ConsumeOptions, defaultTimeoutMs: number): ConsumeSettings {
  const { prefix = "", existing = false, debounceMs = 1_000, concurrency = 8, timeoutMs = defaultTimeoutMs } = options;
  const { maxWaitMs = Math.max(10_000, debounceMs) } = options;
  if (typeof prefix !== "string" || !prefix.isWellFormed()) {
    throw invalidConfig(`${path}prefix must be a well-formed string, not ${inspect(prefix)}`);
  }
  if (typeof existing !== "boolean")
    throw invalidConfig(`${path}existing must be true or false, not ${inspect(existing)}`);
  const checkRange = (name: string, value: number, least: number, most: number): number => {
    if (Number.isInteger(value) && value >= least && value <= most) return value;
    throw invalidConfig(`${path}${name} must be a whole number from ${least} to ${most}, not ${inspect(value)}`);
  };
  return {
    prefix,
    existing,
    debounceMs: checkRange("debounceMs", debounceMs, 0, DAY_MS),
    maxWaitMs: checkRange("maxWaitMs", maxWaitMs, 0, DAY_MS),
    concurrency: checkRange("concurrency", concurrency, 1, CONSUMER_RESERVATIONS_MAX),
    timeoutMs: checkRange("timeoutMs", timeoutMs, 1, DAY_MS),
  };
}
