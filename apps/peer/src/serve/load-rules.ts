/** Loads the module that `--validate` names. */
import { pathToFileURL } from "node:url";
import type { WriteRules } from "@yarrow/core";
import { YarrowError, messageOf } from "@yarrow/core/command";

/** `createPeer` checks the rules themselves. Errors: YARROW_CONFIG_INVALID. */
export async function loadRules(file: string): Promise<WriteRules | "none"> {
  if (file === "none") return file;
  try {
    const { default: rules } = (await import(pathToFileURL(file).href)) as { default?: unknown };
    // An empty file is a CommonJS module that exports `{}`, with which the peer would accept every write.
    if (typeof rules !== "object" || rules === null || Object.keys(rules).length === 0)
      throw new Error("its default export is not an object with rules");
    return rules as WriteRules;
  } catch (cause) {
    throw new YarrowError("YARROW_CONFIG_INVALID", `cannot load the rules in ${file}: ${messageOf(cause)}`, {
      cause,
      hint: 'Save a module such as `export default { "orders/": (write) => {} }` as UTF-8, and install its imports beside it.',
    });
  }
}
