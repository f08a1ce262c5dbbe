/** Refuses the options that a call does not have. A misspelled condition would otherwise let a write through. */
import { YarrowError } from "@yarrow/protocol";

/**
 * `call` names the function in the error. An option that is undefined counts as absent, and so do options that are
 * falsy, as `isDeep && { deep: true }` may be. Errors: YARROW_CONFIG_INVALID.
 */
export function checkOptionNames<Options>(
  call: string,
  options: Options,
  known: readonly NoInfer<keyof NonNullable<Options> & string>[],
): void {
  if (!options) return;
  const refusal = (message: string): YarrowError =>
    new YarrowError("YARROW_CONFIG_INVALID", message, {
      hint: known.length === 0 ? "It has no options." : `Its options are ${known.join(", ")}.`,
    });
  if (typeof options !== "object" || Symbol.iterator in options) {
    const kind = typeof options === "object" ? "list" : typeof options;
    throw refusal(`${call} takes no ${kind} in place of an object of options`);
  }
  // Options may be inherited from an object of defaults.
  for (const option in options) {
    if (options[option] !== undefined && !known.includes(option))
      throw refusal(`${call} has no option ${JSON.stringify(option)}`);
  }
}
