/** `@yarrow/core/client/outbox` is another name for this module. */
export * from "@yarrow/client/outbox";
