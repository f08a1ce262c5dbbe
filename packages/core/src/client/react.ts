/** `@yarrow/core/client/react` is another name for this module. */
export * from "@yarrow/client/react";
