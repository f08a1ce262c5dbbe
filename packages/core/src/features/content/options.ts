/** Checks the values of the options of `peer.read` and `peer.write`. `scopes/method-options.ts` checks their names. */
import { YarrowError } from "@yarrow/protocol";
import type { ContentWriteOptions, ReadOptions } from "../../api/content.ts";

const READ_FORMATS = ["markdown", "prosemirror", "json", "text", "delta"];
const WRITE_FORMATS = [...READ_FORMATS, "merge-patch", "replace"];

/** Returns the options. */
export function checkReadOptions(options: ReadOptions): ReadOptions {
  checkFormat(options, READ_FORMATS);
  for (const option of ["root", "version"] as const) checkType(option, options[option], "string");
  return options;
}

export function checkWriteOptions(options: ContentWriteOptions): void {
  checkFormat(options, WRITE_FORMATS);
  for (const option of ["root", "base"] as const) checkType(option, options[option], "string");
  // Null, 0 and "" can only mean false. Ignoring any other value would replace the content.
  for (const option of ["dryRun", "append", "overwrite"] as const)
    if (options[option]) checkType(option, options[option], "boolean");
}

function checkFormat(options: { readonly format?: string } | undefined, formats: readonly string[]): void {
  if (formats.includes(options?.format ?? "")) return;
  const message = `format must be one of ${formats.join(", ")}, not ${String(options?.format)}`;
  throw new YarrowError("YARROW_CONFIG_INVALID", message);
}

function checkType(option: string, value: unknown, type: "string" | "boolean"): void {
  if (value !== undefined && typeof value !== type)
    throw new YarrowError("YARROW_CONFIG_INVALID", `${option} must be a ${type}`);
}
