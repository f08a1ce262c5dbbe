import { YarrowError } from "@yarrow/protocol";

/** The error for an option or an argument that cannot be used. */
export function invalidConfig(message: string, hint?: string): YarrowError {
  return new YarrowError("YARROW_CONFIG_INVALID", message, { hint });
}
