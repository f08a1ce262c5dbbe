/** Webhooks and consumer groups. */
import type { Kernel } from "../../documents/kernel.ts";
import type { PeerConflicts } from "../conflicts/index.ts";
import type { Loader } from "../loading/index.ts";
import { Consumers } from "./consumers.ts";
import type { ConsumersParts } from "./consumers.ts";

export { checkWebhook } from "./consumer-options.ts";
export type { WebhookSettings } from "./consumer-options.ts";
export type { Consumers } from "./consumers.ts";
export { shortHash } from "./event.ts";

interface Uses extends Pick<ConsumersParts, "options" | "pendingDeletions"> {
  readonly conflicts: PeerConflicts;
  readonly loader: Loader | undefined;
}

export function createConsumers(kernel: Kernel, { conflicts, loader, ...uses }: Uses): Consumers {
  return new Consumers({
    ...kernel,
    ...uses,
    isOnlyLoaded: (...state) => loader?.states.isOnlyLoaded(...state) ?? false,
    deletionHandled: (name) => loader?.noteDeletion(name),
    conflicts: (name, hurry) => conflicts.count(name, hurry),
  });
}
