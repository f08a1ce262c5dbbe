/** `@yarrow/core/client` is another name for this module. */
export * from "@yarrow/client";
