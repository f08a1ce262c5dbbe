/** Reads the file that `--editor-schema` names. */
import { readFileSync } from "node:fs";
import { YarrowError, decodeSavedText } from "@yarrow/core/command";

/** `createPeer` checks that the JSON is a schema. Errors: YARROW_CONFIG_INVALID. */
export function readEditorSchema(file: string): object {
  try {
    return JSON.parse(decodeSavedText(readFileSync(file), { name: "it" })) as object;
  } catch (cause) {
    const message = `cannot read the editor schema ${file}: ${(cause as Error).message}`;
    throw new YarrowError("YARROW_CONFIG_INVALID", message, {
      cause,
      hint: "Save the result of JSON.stringify(editor.schema.spec) in this file.",
    });
  }
}
