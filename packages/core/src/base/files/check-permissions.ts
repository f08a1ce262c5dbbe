/** A start-up check for Node's permission model, whose own error would name only an internal call. */
import { fsyncSync } from "node:fs";
import { YarrowError } from "@yarrow/protocol";

/** Early versions of the model allow `fsync`, so this tries it. Errors: YARROW_NODE_UNSUPPORTED. */
export function checkPermissions(): void {
  if (process.permission === undefined) return;
  try {
    fsyncSync(-1);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "ERR_ACCESS_DENIED") return;
    throw new YarrowError(
      "YARROW_NODE_UNSUPPORTED",
      "--permission is not supported: Node's permission model disables fsync, which a peer needs to store edits durably",
      { cause, hint: "Start Node.js without --permission, or run `yarrow serve` as a separate process." },
    );
  }
}
