/** `@yarrow/core/client/extras` is another name for this module. */
export * from "@yarrow/client/extras";
