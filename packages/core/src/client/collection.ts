/** `@yarrow/core/client/collection` is another name for this module. */
export * from "@yarrow/client/collection";
