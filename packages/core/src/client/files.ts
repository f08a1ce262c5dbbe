/** `@yarrow/core/client/files` is another name for this module. */
export * from "@yarrow/client/files";
